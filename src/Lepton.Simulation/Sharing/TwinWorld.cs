using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling;
using Lepton.Simulation.Replaying;

namespace Lepton.Simulation.Sharing;

/// <summary>
/// Draws the same nodes, queues and work twice: as unequal regions with fleet quotas, and as one region with nominal
/// quotas. The work has borrowers, priorities, gangs, replicas and jobs that are bound to one site.
/// </summary>
internal sealed class TwinWorld
{
    /// <summary>The label that names a node's region in the fleet.</summary>
    public const string Site = "site";

    private readonly ImmutableArray<RegionId> _regions;
    private readonly ImmutableArray<(NodeId Id, NodeSpec Spec)> _nodes;
    private readonly ImmutableArray<QueueSettings> _queues;
    private readonly List<RecordedJob> _jobs = [];
    private readonly List<WorldChange> _changes = [];
    private readonly bool _isEndless;
    private SeedStream _chance;

    public TwinWorld(int seed)
    {
        _chance = SeedStream.For((ulong)seed, "twins");
        var regions = Any([2, 2, 2, 2, 3, 3, 3, 4, 4, 5, 6, 7, 8]);
        _regions = [.. Enumerable.Range(0, regions).Select(n => new RegionId($"r{n}"))];
        _nodes = [.. _regions.SelectMany(NodesOf)];
        var gpus = _nodes.Sum(node => node.Spec.Devices.Length);
        _queues = SharingWorld.DrawQueues(Any([gpus, gpus, gpus + 3, (gpus + 1) / 2, (gpus + 1) * 3 / 4]), ref _chance);
        _isEndless = _chance.Chance(0.3);
        for (var left = 6 + _chance.Next(10); left > 0; left--) _jobs.Add(Job());
        if (_chance.Chance(0.3))
        {
            var (node, from) = (Any(_nodes).Id, 1 + _chance.Next(4));
            _changes.Add(new(Step(from)) { Drained = node });
            var returns = !_isEndless || _chance.Chance(0.5);
            if (returns) _changes.Add(new(Step(from + 1 + _chance.Next(2))) { Ready = node });
        }

        var queues = _queues;
        foreach (var step in Enumerable.Range(1 + _chance.Next(3), Any([0, 0, 0, 1, 2, 3])))
        {
            var queue = Any(queues.RemoveAll(one => one.Quotas.IsEmpty));
            var nominal = Math.Max(0, queue.Quotas[0].Nominal + (1000 * Any([-3, -2, -1, 2])));
            queues = queues.Replace(queue, queue with { Quotas = [queue.Quotas[0] with { Nominal = nominal }] });
            _changes.Add(new(Step(step)) { Queues = queues });
        }
    }

    public SharingWorld Fleet => World(_regions, node => node, job => job);

    public SharingWorld OneRegion => World(
        [_regions[0]],
        node => new(_regions[0], node.Name),
        job => job with
        {
            Owner = _regions[0],
            Spec = job.Spec with
            {
                Groups = [.. job.Spec.Groups.Select(one => one with { Template = one.Template with { Regions = [] } })],
            },
        });

    /// <summary>The queues as one region of a fleet reads them, in which each quota is for the whole fleet.</summary>
    public static ImmutableArray<QueueSettings> SharedOut(
        ImmutableArray<QueueSettings> queues, int region, int regions) => regions == 1 ? queues :
    [
        .. queues.Select(queue => queue with
        {
            Quotas =
            [
                .. queue.Quotas.Select(quota => quota with
                {
                    Nominal = ((quota.Nominal / 1000) + regions - 1 - region) / regions * 1000,
                    Fleet = quota.Nominal,
                    FollowsDemand = true,
                }),
            ],
        }),
    ];

    private static DateTimeOffset Step(int number) => SharingWorld.Start + (SharingSimulation.Step * number);

    private SharingWorld World(
        ImmutableArray<RegionId> fleet, Func<NodeId, NodeId> place, Func<RecordedJob, RecordedJob> submit)
    {
        var regions = fleet.Select((region, number) => new RegionSettings
        {
            Region = region,
            Fleet = fleet,
            Queues = SharedOut(_queues, number, fleet.Length),
        }).ToArray();
        var work = new RecordedWork(
            regions[0],
            [.. _nodes.Select(node => (place(node.Id), node.Spec))],
            [.. _jobs.Select(submit).OrderBy(job => job.ArrivedAt)]);
        var changes = _changes.OrderBy(change => change.At).Select(change => change with
        {
            Drained = change.Drained is { } drained ? place(drained) : null,
            Ready = change.Ready is { } ready ? place(ready) : null,
        });
        return new(work with { Peers = [.. regions.Skip(1)] }, _isEndless) { Queues = _queues, Changes = [.. changes] };
    }

    private T Any<T>(IReadOnlyList<T> all) => all[_chance.Next(all.Count)];

    private IEnumerable<(NodeId Id, NodeSpec Spec)> NodesOf(RegionId region, int number)
    {
        var count = number == 0 ? 2 + _chance.Next(2) : 1 + _chance.Next(_regions.Length > 4 ? 1 : 2);
        foreach (var name in Enumerable.Range(0, count).Select(n => $"{region}-n{n}"))
        {
            var spec = SharingWorld.Node(name, Any([1, 2, 2, 4]));
            var labels = spec.Labels.Add(Site, region.Value);
            yield return (new(region, name), spec with { Labels = labels, Abilities = [Ability.Service] });
        }
    }

    /// <summary>Each task and gang fits the nodes of some region.</summary>
    private RecordedJob Job()
    {
        var (node, kind) = (Any(_nodes), _chance.Next(20));
        var gpus = _chance.Chance(0.5) ? 1 : 1 + _chance.Next(node.Spec.Devices.Length);
        var most = _nodes.Where(one => one.Id.Region == node.Id.Region).Sum(one => one.Spec.Devices.Length / gpus);
        var (isReplica, isBound) = (kind == 0, _chance.Chance(0.2));
        var task = SharingWorld.Template(gpus, SharingWorld.LongestGrace * (1 + _chance.Next(4)) / 4);
        task = task with
        {
            GangSize = kind is > 0 and < 5 && most > 1 ? 2 + _chance.Next(Math.Min(most, 4) - 1) : 0,
            Preemptible = !isReplica && !_chance.Chance(0.1),
            TimeLimit = _isEndless || isReplica || _chance.Chance(0.5) ? null : SharingWorld.LongestRun,
            Replica = isReplica ? new("web", null, SharingWorld.LongestRun) : null,
            Regions = isBound ? [node.Id.Region] : [],
            NodeSelector = isBound ? task.NodeSelector.Add(Site, node.Id.Region.Value) : task.NodeSelector,
        };
        var count = task.IsGang ? task.GangSize : isReplica ? 1 : 1 + _chance.Next(_isEndless || gpus > 1 ? 4 : 40);
        var (first, step) = (_chance.Next(100), task.IsGang ? 0 : 1 + _chance.Next(50));
        var queue = Any(_queues.RemoveAll(one => one.Quotas.IsEmpty));
        var job = SharingWorld.Job(
            SharingWorld.Spec(queue.Name, 50 * _chance.Next(3), count, task),
            SharingWorld.Start + ((SharingWorld.LastSubmit - SharingWorld.Start) * _chance.Next(301) / 300),
            i => _isEndless ? null : SharingWorld.LongestRun - TimeSpan.FromSeconds(1 + ((first + (i * step)) % 100)));
        return job with { Owner = Any(_regions) };
    }
}
