using Lepton.Model;
using Lepton.Scheduling.StateMachines.Nodes;
using Lepton.Scheduling.Tests.StateMachines.Regions;

namespace Lepton.Scheduling.Tests.StateMachines;

/// <summary>Agents and regions from before the previous release are refused.</summary>
public sealed class VersionFloorTests
{
    private const string Old = "0.5.0+1d10d91d", Steps = "one release at a time: first to 0.6.0, then to this release";

    private static readonly Offer s_offer = new(Some.Attempt(), Some.Run(0, Some.Template()), Some.Epoch1);

    private readonly MachineHarness _node = new MachineHarness(() => new NodeMachine(Some.N1, Some.Settings()))
    {
        Agrees = static message => message is ConfirmGrant ? Ack.Done : null,
    }.Activate();

    private long _sequence;

    [Theory]
    [InlineData("0.1.0", true)]
    [InlineData("0.5.9-rc.1", true)]
    [InlineData(Old, true)]
    [InlineData("0.6.0+0d1e07de", false)]
    [InlineData("0.10.0", false)]
    [InlineData("unknown", false)]
    public void An_agent_is_judged_by_its_release(string version, bool isRefused) =>
        Assert.IsType(isRefused ? typeof(Refused) : typeof(LeaseReply), Beat(1, version));

    [Fact]
    public void The_agent_and_the_region_learn_the_steps_and_the_node_takes_no_work()
    {
        var why = Assert.IsType<Refused>(Beat(1, Old)).Text;

        Assert.Matches($"us-east/n1 is of release 0.5.0.*{Steps}", why);
        var told = _node.Waiting<NodeChanged>();
        Assert.Equal((NodePhase.Lost, why), (told.Phase, Assert.Single(told.Conditions).Message));
        Assert.IsType<Refused>(_node.Ask(s_offer));

        var region = RegionHarness.Confirmed();
        region.Ask(told);
        var shown = Assert.Single(Assert.IsType<RegionView>(region.Ask(AskRegion.Now)).Nodes);
        Assert.Equal(why, Assert.Single(shown.Conditions).Message);
    }

    [Fact]
    public void A_stored_node_of_an_old_agent_works_as_soon_as_a_new_one_reports()
    {
        Beat(1, Old);
        _node.Restart();
        Assert.Equal(Old, _node.RowAs<NodeRow>().Spec!.AgentVersion);
        Assert.IsType<Refused>(Beat(1, Old));

        Assert.IsType<LeaseReply>(Beat(2, "0.6.0"));

        Assert.Empty(_node.RowAs<NodeRow>().Conditions);
        Assert.IsType<Granted>(_node.Ask(s_offer));
    }

    [Fact]
    public void An_old_agent_neither_replaces_a_running_one_nor_renews_its_lease()
    {
        Beat(1, "0.6.0");
        Beat(2, Old);
        Assert.IsType<LeaseReply>(Beat(1, "0.6.0"));
        Assert.True(_node.RowAs<NodeRow>().Conditions.IsDefaultOrEmpty);

        for (var beats = 0; beats < 8; beats++)
        {
            _node.Pass(Some.Settings().NodeLease / 2);
            Beat(2, Old);
        }

        var row = _node.RowAs<NodeRow>();
        Assert.Equal((NodePhase.Lost, NodeConditionKind.Version), (row.Phase, Assert.Single(row.Conditions).Kind));
    }

    [Fact]
    public void An_old_region_gets_no_work_until_it_is_upgraded()
    {
        var (region, west) = (RegionHarness.Confirmed(), RegionHarness.Summary(Some.West));
        region.Ask(Specs.Ready(Specs.Job(Specs.Group("main", 0, 1))));

        var reply = region.Ask(new RegionBeat(west with { Abilities = west.Abilities.Remove(Ability.Update) }));
        Assert.Matches($"eu-west is older than 0.6.0.*{Steps}", Assert.IsType<Refused>(reply).Text);
        Assert.Empty(region.Dispatches());

        region.Ask(new RegionBeat(west));
        Assert.Equal(Some.West, Assert.Single(region.Dispatches()).Region);
    }

    private Reply? Beat(long incarnation, string version) => _node.Ask(
        new AgentBeat(Some.N1, incarnation, ++_sequence, Some.Node() with { AgentVersion = version }, [], false));
}
