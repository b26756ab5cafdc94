using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Explaining;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Placement.Granting;
using Lepton.Scheduling.StateMachines.Agents;
using Lepton.Scheduling.StateMachines.Nodes;

namespace Lepton.Scheduling.Tests.Placement;

/// <summary>
/// What a Kubernetes cluster does with a node, from the agent through the node to the region's ledger.
/// </summary>
public sealed class ClusterNodeTests
{
    private static readonly ClusterLoad s_idle = new(null, Capacity.Zero, 0);

    private static readonly NodeSpec s_shared =
        Gpus.Node([.. Enumerable.Range(0, 3).Select(i => Gpus.H100(i) with { IsWholeOnly = true })]);

    private readonly NodeLedger _ledger = new();
    private readonly AgentMachine _agent =
        new(Some.N1, 1, s_shared, new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(5)));
    private readonly MachineHarness _node;
    private int _tasks;

    public ClusterNodeTests()
    {
        _node = new MachineHarness(() => new NodeMachine(Some.N1, Some.Settings()), Some.Settings())
        {
            Agrees = message => message is NodeChanged change ? _ledger.Apply(change) : null,
        }.Activate();
        Follow(s_idle);
    }

    [Fact]
    public void What_other_pods_take_makes_tasks_wait_and_writes_no_row()
    {
        var (stored, task) = (_node.Stored, Some.Template(8000));

        Follow(s_idle with { Taken = Some.Cpus(60_000) });

        Says(task, PendingReason.InsufficientCapacity, "other pods have taken 60 cpus");
        Assert.Equal(RefusalCode.DoesNotFit, Assert.IsType<Refused>(Offer(task, [])).Code);
        var openings = _ledger.Openings;
        Follow(s_idle);
        Assert.True(_ledger.Openings > openings);
        Assert.Same(stored, _node.Stored);
        Assert.IsType<Granted>(Offer(task, []));
    }

    [Fact]
    public void Devices_of_other_pods_are_never_those_that_tasks_hold()
    {
        var one = Gpus.Template(Gpus.Ask());
        Assert.IsType<Granted>(Offer(one, [Gpus.Grant("GPU-2")]));

        Follow(s_idle with { TakenDevices = 1 });

        Assert.IsType<Granted>(Offer(one, Pick(one)));
        Assert.Empty(Pick(one));
        Says(one, PendingReason.InsufficientCapacity, "0 free of 3; its cluster has taken 1");
        Assert.Contains("has taken 1 of its 3", Assert.IsType<Refused>(Offer(one, [Gpus.Grant("GPU-1")])).Text);
        var openings = _ledger.Openings;
        Follow(s_idle);
        Assert.True(_ledger.Openings > openings);
        Assert.IsType<Granted>(Offer(one, Pick(one)));
    }

    [Fact]
    public void A_closed_node_starts_nothing_says_why_and_is_held_by_nobody()
    {
        var beat = Follow(s_idle with { Closed = "cordoned in Kubernetes" });

        Assert.True(beat.StartsNothing, "a silo of the last release knows only this");
        Says(Some.Template(), PendingReason.NoEligibleNode, "1 Cordoned; n1: cordoned in Kubernetes");
        Assert.Contains("cordoned in Kubernetes", Assert.IsType<Refused>(Offer(Some.Template(), [])).Text);
        Assert.Equal(NodeHold.None, _node.RowAs<NodeRow>().Hold);
        Follow(s_idle);
        Assert.IsType<Granted>(Offer(Some.Template(), []));
    }

    [Fact]
    public void A_shared_node_gives_no_fraction_and_other_regions_know_it()
    {
        var half = Gpus.Ask(share: 500);

        Assert.Empty(Pick(Gpus.Template(half)));
        Says(Gpus.Template(half), PendingReason.Unsatisfiable, "gives whole ones only");
        Assert.IsType<Refused>(Offer(Gpus.Template(half), [Gpus.Grant("GPU-0", 500, 40)]));
        var pool = Assert.Single(DevicePools.Of(_ledger.Nodes));
        Assert.Equal((false, true), (DeviceFit.CouldEverFit(half, pool), DeviceFit.CouldEverFit(Gpus.Ask(), pool)));
    }

    [Theory]
    [InlineData("nvidia.com/gpu", true)]
    [InlineData("google.com/tpu", true)]
    [InlineData("team", false)]
    public void Only_tasks_with_devices_tolerate_the_taints_of_devices(string key, bool isTolerated)
    {
        Follow(s_idle, new Taint(key, "present", TaintEffect.NoSchedule));

        // What the agent learns of its devices leaves the cluster's part of the spec as it is.
        _agent.Respecify(s_shared, new AgentEffects());
        _node.Ask(_agent.NextBeat(new(_node.Now, 0)));

        Assert.Equal(isTolerated, !Pick(Gpus.Template(Gpus.Ask())).IsEmpty);
        Says(Some.Template(), PendingReason.Unsatisfiable, key);
    }

    private static TaskShape ShapeOf(TaskTemplate template) => TaskShape.Of(template, null, Some.Settings().Fleet);

    private AgentBeat Follow(ClusterLoad load, params Taint[] taints)
    {
        _agent.FollowCluster(s_shared.Capacity, s_shared.Labels, [.. taints], load, new AgentEffects());
        var beat = _agent.NextBeat(new(_node.Now, 0));
        _node.Ask(beat);
        return beat;
    }

    private ImmutableArray<DeviceGrant> Pick(TaskTemplate template)
    {
        new DeviceBoards(_ledger, check: true).Pick(ShapeOf(template), out var devices);
        return devices;
    }

    private Reply? Offer(TaskTemplate template, ImmutableArray<DeviceGrant> devices) =>
        _node.Ask(new Offer(Some.Attempt(1, ++_tasks), Some.Run(_tasks, template), Some.Epoch1) { Devices = devices });

    private void Says(TaskTemplate template, PendingReason reason, string words)
    {
        var verdict = OwnRegion.Judge(ShapeOf(template), Some.East, _ledger).Verdict;
        Assert.Contains(words, verdict.Evidence, StringComparison.Ordinal);
        Assert.Equal(reason, verdict.Reason);
    }
}
