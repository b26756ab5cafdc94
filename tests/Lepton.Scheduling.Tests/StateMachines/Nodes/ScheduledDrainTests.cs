using Lepton.Model;
using Lepton.Scheduling.StateMachines.Nodes;

namespace Lepton.Scheduling.Tests.StateMachines.Nodes;

public sealed class ScheduledDrainTests
{
    private static readonly DateTimeOffset At = MachineHarness.Start.AddSeconds(2);
    private static readonly HoldNode Wish = new(Some.N1, NodeHold.Draining, 1, "new disk") { At = At };

    private readonly MachineHarness _node;

    public ScheduledDrainTests()
    {
        _node = new MachineHarness(() => new NodeMachine(Some.N1, Some.Settings()), Some.Settings())
        {
            Agrees = static message => message is ConfirmGrant or NodeChanged ? Ack.Done : null,
        }.Activate();
        Beat(1);
    }

    private NodeRow Row => _node.RowAs<NodeRow>();

    [Fact]
    public void The_node_works_until_its_time_and_then_drains()
    {
        _node.Ask(Wish);
        Assert.IsType<Granted>(_node.Ask(new Offer(Some.Attempt(), Some.Run(), Some.Epoch1)));
        Beat(2);
        Assert.Equal((NodeHold.None, NodePhase.Ready), (Row.Hold, Row.Phase));
        Assert.Equal(At, LastNews.ScheduledDrain?.At);

        _node.Pass(TimeSpan.FromSeconds(2));

        Assert.Equal((NodeHold.Draining, NodePhase.Draining, "new disk"), (Row.Hold, Row.Phase, Row.HoldReason));
        Assert.Equal(AttemptEndCause.Preempted, Assert.Single(Row.Grants).StopAsked);
        Assert.True(LastNews is { Phase: NodePhase.Draining, ScheduledDrain: null });
    }

    [Fact]
    public void It_survives_a_restart_and_its_deadline_counts_from_its_time()
    {
        _node.Ask(Wish with { Deadline = TimeSpan.FromHours(1) });

        _node.Restart().Pass(TimeSpan.FromSeconds(3));

        Assert.Equal((NodeHold.Draining, At.AddHours(1)), (Row.Hold, Row.DrainDeadline));
    }

    [Theory]
    [InlineData(NodeHold.None, NodeHold.None)]
    [InlineData(NodeHold.Removed, NodeHold.Removed)]
    [InlineData(NodeHold.Cordoned, NodeHold.Draining)]
    public void Resuming_or_removing_cancels_it_and_a_cordon_does_not(NodeHold next, NodeHold expected)
    {
        _node.Ask(Wish);
        _node.Ask(new HoldNode(Some.N1, next, 2, null));

        _node.Pass(TimeSpan.FromSeconds(3));

        Assert.Equal(expected, Row.Hold);
    }

    [Fact]
    public void The_end_of_an_evacuation_does_not_cancel_it()
    {
        _node.Ask(Wish);
        _node.Ask(new HoldNode(Some.N1, NodeHold.Draining, 2, null) { BeforeEvacuation = new(NodeHold.None, null) });

        _node.Ask(new HoldNode(Some.N1, NodeHold.None, 3, null));

        Assert.Equal((NodeHold.None, At), (Row.Hold, Row.ScheduledDrain?.At));
    }

    [Fact]
    public void A_repeat_changes_nothing_and_a_later_wish_moves_the_time()
    {
        _node.Ask(Wish);

        Assert.IsType<NodeDescription>(_node.Ask(Wish));
        Assert.IsType<Stale>(_node.Ask(Wish with { At = At.AddDays(1) }));
        _node.Ask(Wish with { Number = 2, At = At.AddDays(1) });
        _node.Pass(TimeSpan.FromSeconds(3));
        Assert.Equal((NodeHold.None, At.AddDays(1)), (Row.Hold, Row.ScheduledDrain?.At));
    }

    private NodeChanged LastNews => _node.AllSent.Select(sent => sent.Body).OfType<NodeChanged>().Last();

    private void Beat(long sequence) => _node.Ask(new AgentBeat(Some.N1, 1, sequence, Some.Node(), [], false));
}
