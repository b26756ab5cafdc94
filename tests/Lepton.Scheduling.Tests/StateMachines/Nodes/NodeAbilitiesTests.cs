using Lepton.Model;
using Lepton.Scheduling.StateMachines.Nodes;

namespace Lepton.Scheduling.Tests.StateMachines.Nodes;

/// <summary>The node has the last word on abilities, because the region's picture of it may be outdated.</summary>
public sealed class NodeAbilitiesTests
{
    private static readonly NodeSpec Newer = Some.Node() with { Abilities = ["files", "entryPoint"] };
    private static readonly NodeSpec Older = Some.Node() with { Abilities = ["files"] };

    private static readonly Offer Needy =
        new(Some.Attempt(), Some.Run(0, Some.Template() with { UsesEntryPoint = true }), Some.Epoch1);

    private readonly MachineHarness _node = new MachineHarness(() => new NodeMachine(Some.N1, Some.Settings()))
    {
        Agrees = static message => message is ConfirmGrant ? Ack.Done : null,
    }.Activate();

    private long _sequence;

    [Fact]
    public void Refuses_an_offer_until_its_agent_has_the_ability()
    {
        Beat(1, Older);
        var refused = Assert.IsType<Refused>(_node.Ask(Needy));
        Assert.Contains("lacks the ability entryPoint", refused.Text, StringComparison.Ordinal);

        Beat(2, Newer);
        Assert.IsType<Granted>(_node.Ask(Needy));
        Assert.Single(Beat(2, Newer).Assign);
    }

    [Fact]
    public void Gives_a_grant_back_when_an_older_agent_takes_over()
    {
        Beat(1, Newer);
        Assert.IsType<Granted>(_node.Ask(Needy));

        Assert.Empty(Beat(2, Older).Assign);

        var end = _node.Waiting<AttemptEnded>().End;
        Assert.Equal(AttemptEndCause.NotStarted, end.Cause);
        Assert.Contains("lacks the ability entryPoint", end.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Leaves_a_process_running_that_an_older_agent_has_adopted()
    {
        Beat(1, Newer);
        _node.Ask(Needy);
        Beat(1, Newer);

        var running = new AgentAttempt(Needy.Attempt, Some.Epoch1, TaskPhase.Running, _node.Now, null, []);
        Assert.Empty(Beat(2, Older, running).Stop);
        Assert.False(_node.HasWaiting<AttemptEnded>());
    }

    private LeaseReply Beat(long incarnation, NodeSpec spec, params AgentAttempt[] held) =>
        Assert.IsType<LeaseReply>(_node.Ask(new AgentBeat(Some.N1, incarnation, ++_sequence, spec, [.. held], false)));
}
