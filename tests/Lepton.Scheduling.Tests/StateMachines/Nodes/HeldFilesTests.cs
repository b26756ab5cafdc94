using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Agents;
using Lepton.Scheduling.StateMachines.Nodes;
using Lepton.Scheduling.Tests.StateMachines.Pools;

namespace Lepton.Scheduling.Tests.StateMachines.Nodes;

/// <summary>A machine stays while it has the only copy of working files.</summary>
public sealed class HeldFilesTests
{
    private static readonly HeldTotals s_stuck = new("disk", 1, 1024, "the store is full");
    private static readonly HeldTotals s_none = new("disk", 0, 0, null);
    private static readonly HeldPlace s_place = new(Some.N1, "disk", Some.Attempt());

    private readonly MachineHarness _node =
        new MachineHarness(() => new NodeMachine(Some.N1, Some.Settings())).Activate();

    private long _beats;

    private NodeRow Row => ((NodeDescription)_node.Ask(new DescribeNode(Some.N1))!).Row;

    [Theory]
    [InlineData(nameof(MachineEnd.Idle))]
    [InlineData(nameof(MachineEnd.Budget))]
    [InlineData(nameof(MachineEnd.Unhealthy))]
    [InlineData(nameof(MachineEnd.Evacuated))]
    public void A_node_is_not_empty_before_its_files_have_moved_even_if_it_is_silent(string why)
    {
        var order = new RetireNode(Some.N1, Enum.Parse<MachineEnd>(why));
        Beat(s_stuck);

        var stays = Assert.IsType<NodeHoldsFiles>(_node.Ask(order));
        Assert.Equal(order.Why != MachineEnd.Idle, stays.IsRetired);
        Assert.EndsWith("They cannot move to the store: the store is full.", stays.Why, StringComparison.Ordinal);
        Assert.IsType<NodeHoldsFiles>(_node.Restart().Pass(TimeSpan.FromHours(1)).Ask(order));
        Assert.Equal((false, true), (s_place.By(Row).IsLost, s_place.By(Row).IsSilent));

        Beat(s_none);
        Assert.True(Assert.IsType<NodeRetired>(_node.Ask(order)).IsEmpty);
    }

    [Fact]
    public void Files_are_lost_with_a_machine_that_has_vanished_was_removed_or_has_a_new_disk()
    {
        Beat(s_stuck);
        Assert.False(s_place.By(Row).IsLost);
        Assert.True((s_place with { Disk = "earlier" }).By(Row).IsLost);
        Assert.True(s_place.By(null).IsLost);

        Assert.IsType<NodeRetired>(_node.Ask(new RetireNode(Some.N1, MachineEnd.Vanished)));

        _node.Restart();
        Assert.True(s_place.By(Row).IsLost);
    }

    [Fact]
    public void A_person_can_give_up_the_files_of_a_retired_node()
    {
        Beat(s_stuck);
        _node.Ask(new RetireNode(Some.N1, MachineEnd.Budget));

        _node.Ask(new HoldNode(Some.N1, NodeHold.Removed, Row.HoldNumber + 1, null));

        Assert.IsType<NodeRetired>(_node.Ask(new RetireNode(Some.N1, MachineEnd.Budget)));
    }

    [Fact]
    public void An_agent_uses_a_spot_notice_for_its_files_before_it_says_farewell()
    {
        var (second, fx) = (TimeSpan.FromSeconds(1), new AgentEffects());
        var (agent, now) = (new AgentMachine(Some.N1, 1, Some.Node(), new(second, second)), new Moment(_node.Now, 1));
        agent.Holds(s_stuck with { Why = null }, fx);
        agent.SpotNotice(TimeSpan.FromMinutes(2), now, fx);

        Exchange();
        Assert.Equal((false, NodePhase.Draining), (agent.MayLeave, Row.Phase));

        agent.Holds(s_none, fx);
        Exchange();
        Assert.Equal((true, NodePhase.Lost), (agent.MayLeave, Row.Phase));

        void Exchange()
        {
            var beat = agent.NextBeat(now);
            agent.BeatAnswered(beat.Sequence, _node.Ask(beat)!, now, fx);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_pool_keeps_such_a_machine_says_so_once_and_ends_it_afterwards(bool isRetired)
    {
        var rig = Staying(isRetired);

        Assert.Single(rig.Running);
        Assert.Single(rig.Pools.Told, told => told.Kind == "PoolMachineStays");

        rig.Instead = _ => null;
        Assert.Empty(rig.Pass(400).Running);
    }

    [Fact]
    public void A_pool_stops_waiting_for_the_files_of_a_machine_that_its_provider_has_ended()
    {
        var rig = Staying(isRetired: true);
        var node = new NodeId(Some.East, rig.Running.GetAt(0).Key);

        rig.Running.Clear();
        var later = Some.Epoch1.Next();
        rig.Region.Ask(new NodeChanged(node, later, 2, NodePhase.Lost, Some.Node(), true, [], [], rig.Region.Now));

        Assert.Contains(rig.Pass(400).Pools.AllSent, sent => sent.Body is RevokeMachine);
    }

    private static PoolRig Staying(bool isRetired)
    {
        var rig = new PoolRig
        {
            Instead = message => message is RetireNode { Why: not MachineEnd.Vanished }
                ? new NodeHoldsFiles(isRetired, "It has files.")
                : null,
        };
        var task = rig.Submit(1, PoolRig.Gpus(8));
        rig.Join();
        rig.Finish(task);
        return rig.Pass(1000);
    }

    private void Beat(HeldTotals held) =>
        _node.Ask(new AgentBeat(Some.N1, 1, ++_beats, Some.Node(), [], false) { Held = held });
}
