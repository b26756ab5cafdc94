using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling;
using Lepton.Simulation.Replaying;

namespace Lepton.Simulation.Sharing;

/// <summary>
/// Draws a <see cref="SharingWorld"/> of unequal regions and nodes, with two GPU models, elastic gangs, roles, short
/// work first and a coordinator.
/// </summary>
internal sealed class MixedWorld(int seed)
{
    private static readonly string[] s_models = ["H100", "A100"];
    private static readonly RegionId[] s_regions = [new("us-east"), new("eu-west"), new("ap-south")];

    private SeedStream _chance = SeedStream.For((ulong)seed, "mixed");

    public SharingWorld Draw()
    {
        ImmutableArray<RegionId> fleet = [.. s_regions.Take(Any([1, 1, 1, 2, 2, 3]))];
        var isEndless = _chance.Chance(0.3);
        var nodes = fleet.SelectMany(NodesOf).ToImmutableArray();

        // Endless jobs would preempt each other at maxWait for ever.
        var queues = SharingWorld.DrawQueues(0, ref _chance).Select(queue =>
            queue.Quotas.IsEmpty || isEndless || _chance.Chance(0.7) ? queue
            : queue with { Order = QueueOrder.ShortestFirst, MaxWait = SharingWorld.LongestRun }).ToArray();
        var moves = !isEndless && _chance.Chance(0.3);
        var regions = fleet.Select(region => new RegionSettings
        {
            Region = region,
            Fleet = fleet,
            RegionBeatEvery = TimeSpan.FromSeconds(10),
            Queues = Deal(queues, nodes.Where(node => node.Id.Region == region).Sum(node => node.Spec.Devices.Length)),
            Rebalancing = !moves ? new() : new()
            {
                Mode = RebalancingMode.Automatic,
                Within = RebalancingMode.Automatic,
                Every = TimeSpan.FromMinutes(1),
                Threshold = TimeSpan.Zero,
                MinimumRun = TimeSpan.FromSeconds(20),
                NearlyDone = TimeSpan.FromSeconds(10),
            },
        }).ToArray();
        var leaves = Array.FindAll(queues, queue => !queue.Quotas.IsEmpty);
        var jobs = Enumerable.Range(0, 6 + _chance.Next(7))
            .Select(_ => Job(Any(leaves).Name, Any(nodes).Spec, isEndless) with { Owner = Any(fleet) });
        var work = new RecordedWork(regions[0], nodes, [.. jobs.OrderBy(job => job.ArrivedAt)]);
        return new(work with { Peers = [.. regions.Skip(1)], HasCoordinator = moves }, isEndless);
    }

    private T Any<T>(IReadOnlyList<T> all) => all[_chance.Next(all.Count)];

    private IEnumerable<(NodeId Id, NodeSpec Spec)> NodesOf(RegionId region, int number) =>
        Enumerable.Range(0, (number == 0 ? 2 : 1) + _chance.Next(3)).Select(
            n => (new NodeId(region, $"n{n}"), SharingWorld.Node($"n{n}", Any([1, 2, 2, 4, 4]), Any(s_models))));

    private ImmutableArray<QueueSettings> Deal(QueueSettings[] queues, int gpus)
    {
        var leaves = Array.FindAll(queues, queue => !queue.Quotas.IsEmpty);
        var owners = Enumerable.Range(0, gpus)
            .ToLookup(_ => leaves[Math.Min(_chance.Next(leaves.Length), _chance.Next(leaves.Length))].Name);
        return
        [
            .. queues.Select(queue => queue with
            {
                Quotas = [.. queue.Quotas.Select(quota => quota with { Nominal = 1000 * owners[queue.Name].Count() })],
            }),
        ];
    }

    /// <param name="node">A node that can hold each of its tasks.</param>
    private RecordedJob Job(string queue, NodeSpec node, bool isEndless)
    {
        var gpus = _chance.Chance(0.5) ? 1 : 1 + _chance.Next(node.Devices.Length);
        var (kind, members) = (_chance.Next(10), 2 + _chance.Next(2));
        var task = SharingWorld.Template(gpus, SharingWorld.LongestGrace * (1 + _chance.Next(4)) / 4) with
        {
            Preemptible = kind == 0 || !_chance.Chance(0.1),
            TimeLimit = isEndless || _chance.Chance(0.5) ? null : SharingWorld.LongestRun,
            CheckpointEvery = kind == 0 || _chance.Chance(0.4) ? TimeSpan.FromSeconds(10) : null,
        };
        if (_chance.Chance(0.3)) task = Asking(task, new() { Count = gpus, Models = [node.Devices[0].Model] });
        task = kind switch
        {
            0 => task with { GangSize = members + 1, Elastic = new(members - 1, members + 1) },
            1 => WithRoles(task with { GangSize = members }),
            2 => task with { GangSize = members },
            _ => task,
        };
        var count = task.IsGang ? task.GangSize : 1 + _chance.Next(isEndless || gpus > 1 ? 3 : 24);
        var (first, step) = (_chance.Next(100), task.IsGang ? 0 : 1 + _chance.Next(50));
        return SharingWorld.Job(
            SharingWorld.Spec(queue, 50 * _chance.Next(3), count, task),
            SharingWorld.Start + ((SharingWorld.LastSubmit - SharingWorld.Start) * _chance.Next(301) / 300),
            i => isEndless ? null : SharingWorld.LongestRun - TimeSpan.FromSeconds(1 + ((first + (i * step)) % 100)));
    }

    private static TaskTemplate Asking(TaskTemplate task, DeviceAsk ask) =>
        task with { Demand = task.Demand with { Asks = [ask] } };

    private static TaskTemplate WithRoles(TaskTemplate task)
    {
        var workers = GangRole.Of("workers", new(1, task.GangSize - 1), Asking(task, new() { Count = 1 }));
        return task with { Gang = new() { Roles = [GangRole.Of("learner", new(0, 1), task), workers] } };
    }
}
