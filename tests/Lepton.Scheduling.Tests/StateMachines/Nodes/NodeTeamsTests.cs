using Lepton.Model;
using Lepton.Scheduling.StateMachines.Nodes;

namespace Lepton.Scheduling.Tests.StateMachines.Nodes;

/// <summary>The node has the last word on teams, because the region's picture of it may be outdated.</summary>
public sealed class NodeTeamsTests
{
    private readonly MachineHarness _node = new MachineHarness(() => new NodeMachine(Some.N1, Some.Settings()))
    {
        Agrees = static message => message is ConfirmGrant ? Ack.Done : null,
    }.Activate();

    [Fact]
    public void Refuses_a_team_that_is_not_named()
    {
        Beat(Some.Node() with { Teams = [new TenantId("vision")] });

        Assert.IsType<Refused>(Offer(0, "nlp"));
        Assert.IsType<Granted>(Offer(1, "vision"));
    }

    [Theory]
    [InlineData(TeamIsolation.Exclusive, false)]
    [InlineData(TeamIsolation.Users, true)]
    [InlineData(TeamIsolation.None, true)]
    public void Takes_a_second_team_unless_it_is_exclusive(TeamIsolation isolation, bool isTaken)
    {
        Beat(Some.Node() with { TeamIsolation = isolation });
        Assert.IsType<Granted>(Offer(0, "vision"));

        Assert.IsType<Granted>(Offer(1, "vision"));
        Assert.Equal(isTaken, Offer(2, "nlp") is Granted);
    }

    private void Beat(NodeSpec spec) => _node.Ask(new AgentBeat(Some.N1, 1, 1, spec, [], false));

    private Reply? Offer(int index, string team) =>
        _node.Ask(new Offer(Some.Attempt(1, index), Some.Run(index) with { Tenant = new TenantId(team) }, Some.Epoch1));
}
