using Lepton.Model;
using Lepton.Scheduling.StateMachines.Nodes;
using Lepton.Scheduling.StateMachines.Regions;

namespace Lepton.Scheduling.Tests.StateMachines.Regions;

/// <summary>The members of a gang stop together, and succeed together.</summary>
public sealed class GangExitTests
{
    private readonly MachineHarness _region = new(() => new RegionMachine(Some.East, Some.Settings()));
    private readonly RunSpec _run;

    public GangExitTests()
    {
        _region.Activate().Answer<ClaimOwnership>(RegionHarness.Seat);
        _region.Ask(Specs.Says(Some.N1, spec: Some.Node()));
        _region.Ask(Specs.Ready(Specs.Job(Specs.Group("main", 0, 2, Some.Template() with { GangSize = 2 }))));
        _region.AnswerDispatches();
        _run = Sent<Dispatch>()[0].Run;
    }

    [Fact]
    public void An_exit_with_0_is_a_success_once_all_members_have_ended()
    {
        Exit(1);
        Assert.Empty(Sent<SettleMember>());

        Exit(0);

        Assert.Equal([new(Some.Attempt(1, 0), false), new(Some.Attempt(1, 1), false)], Sent<SettleMember>());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_member_that_has_exited_with_0_starts_again_with_one_that_was_lost(bool exitsFirst)
    {
        if (exitsFirst) Exit(1);
        _region.Ask(RegionHarness.Waits(0, 1, AttemptEndCause.NodeLost, TimeSpan.Zero));
        Exit(1);
        _region.Pass(TimeSpan.FromMilliseconds(100));

        Assert.Equal([new(Some.Attempt(1, 1), Restarts: true)], Sent<SettleMember>());
        Assert.Equal(2, Sent<Dispatch>().Count);
    }

    [Fact]
    public void A_drain_stops_the_other_members_before_its_own_has_ended()
    {
        var node = new MachineHarness(() => new NodeMachine(Some.N1, Some.Settings()))
        {
            Agrees = static message => message is MemberEvicted ? null : Ack.Done,
        }.Activate();
        var beat = new AgentBeat(Some.N1, 1, 1, Some.Node(), [], false);
        node.Ask(beat);
        node.Ask(new Offer(Some.Attempt(), _run, Some.Epoch1));
        node.Ask(beat with { Sequence = 2 });

        node.Ask(new HoldNode(Some.N1, NodeHold.Draining, 1, null));
        _region.Ask(node.Waiting<MemberEvicted>());

        Assert.Equal(Some.Attempt(1, 1), Assert.Single(Sent<StopMember>()).Attempt);
    }

    private void Exit(int rank) =>
        _region.Ask(new MemberExited(Some.Attempt(1, rank), _run.Gang!, new(Some.Task(rank))));

    private List<T> Sent<T>() => [.. _region.AllSent.Select(sent => sent.Body).OfType<T>().Distinct()];
}
