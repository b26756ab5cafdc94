using System.Collections.Immutable;
using Lepton.Scheduling;

namespace Lepton.Simulation.Sharing;

/// <summary>Draws a <see cref="TwinWorld"/> with borrowers, priorities, gangs, replicas and bound jobs.</summary>
internal sealed class TwinDraw
{
    private static readonly int s_step = (int)SharingSimulation.Step.TotalSeconds;
    private static readonly int s_lastSubmit = (int)(SharingWorld.LastSubmit - SharingWorld.Start).TotalSeconds;

    private SeedStream _chance;

    private TwinDraw(int seed, string stream) => _chance = SeedStream.For((ulong)seed, stream);

    /// <summary>The plain world of a seed, by chance with long tasks, inputs, latency and a partition.</summary>
    public static TwinWorld Of(int seed) => new TwinDraw(seed, "twin conditions").Harden(Plain(seed));

    /// <summary>Messages arrive at once, no job has inputs, and tasks are short or endless.</summary>
    public static TwinWorld Plain(int seed) => new TwinDraw(seed, "twins").World();

    private TwinWorld World()
    {
        var regions = Any([2, 2, 2, 2, 3, 3, 3, 4, 4, 5, 6, 7, 8]);
        ImmutableArray<TwinNode> nodes =
        [
            .. from region in Enumerable.Range(0, regions)
               from _ in Enumerable.Range(0, region == 0 ? 2 + _chance.Next(2) : 1 + _chance.Next(regions > 4 ? 1 : 2))
               select new TwinNode(region, Any([1, 2, 2, 4])),
        ];
        var gpus = nodes.Sum(node => node.Gpus);
        var world = new TwinWorld(
            regions, nodes, Queues(Any([gpus, gpus, gpus + 3, (gpus + 1) / 2, (gpus + 1) * 3 / 4])), []);
        var isEndless = _chance.Chance(0.3);
        return world with
        {
            Jobs = [.. Enumerable.Range(0, 6 + _chance.Next(10)).Select(_ => Job(world, isEndless))],
            Changes = [.. Changes(world, isEndless).OrderBy(change => change.At)],
        };
    }

    private TwinWorld Harden(TwinWorld world)
    {
        var (hasLongTasks, hasInputs) = (_chance.Chance(0.6), _chance.Chance(0.25));
        var more = (int)(SharingWorld.LongestLongRun - SharingWorld.LongestRun).TotalSeconds;
        var from = 20 + _chance.Next(s_lastSubmit - 60);
        world = world with
        {
            LatencyMs = Any([0, 0, 10, 40, 150]),
            Partition = _chance.Chance(0.25) ? new(_chance.Next(world.Regions), from, from + Any([3, 12, 40])) : null,
            Jobs =
            [
                .. world.Jobs.Select(job => job with
                {
                    Seconds = hasLongTasks && _chance.Chance(0.7) ? [.. job.Seconds.Select(one => one + more)]
                        : job.Seconds,
                    InputsIn = hasInputs && _chance.Chance(0.4) ? job.Site ?? Any(RegionsFor(job, world)) : null,
                }),
            ],
        };

        return _chance.Next(3) switch
        {
            0 => world,
            1 => Bound(world),
            _ => Bound(Contended(world)),
        };
    }

    /// <summary>No job can leave its region, so only the coordinator can free quota for it in the others.</summary>
    private TwinWorld Bound(TwinWorld world) => world with
    {
        Jobs =
        [
            .. from job in world.Jobs
               select job with { Site = job.Site ?? job.InputsIn ?? Any(RegionsFor(job, world)) },
        ],
    };

    /// <summary>Most jobs are in one queue that cannot borrow, and later ones have higher priorities.</summary>
    private TwinWorld Contended(TwinWorld world)
    {
        var queue = world.Queues.MaxBy(one => one.Gpus)!;
        return world with
        {
            Queues = world.Queues.Replace(queue, queue with { BorrowLimit = 0 }),
            Jobs =
            [
                .. from job in world.Jobs
                   select job with
                   {
                       Queue = _chance.Chance(0.7) ? queue.Name : job.Queue,
                       Priority = 100 * job.At / s_lastSubmit,
                   },
            ],
        };
    }

    private static List<int> RegionsFor(TwinJob job, TwinWorld world) =>
    [
        .. Enumerable.Range(0, world.Regions)
            .Where(region => Places(world, region, job.Gpus) >= (job.IsGang ? job.Tasks : 1)),
    ];

    private static int Places(TwinWorld world, int region, int gpus) =>
        world.Nodes.Where(node => node.Region == region).Sum(node => node.Gpus / gpus);

    private T Any<T>(IReadOnlyList<T> all) => all[_chance.Next(all.Count)];

    private ImmutableArray<TwinQueue> Queues(int gpus) =>
    [
        .. SharingWorld.DrawQueues(gpus, ref _chance).Select(queue => queue.Quotas is [var quota]
            ? new TwinQueue(queue.Name, queue.Parent, (int)(quota.Nominal / 1000))
            {
                BorrowLimit = (int?)(quota.BorrowLimit / 1000),
                Weight = queue.Weight == 1 ? null : queue.Weight,
            }
            : new(queue.Name, queue.Parent) { FairSharePreemption = queue.FairSharePreemption }),
    ];

    private IEnumerable<TwinChange> Changes(TwinWorld world, bool isEndless)
    {
        if (_chance.Chance(0.3))
        {
            var (node, from) = (_chance.Next(world.Nodes.Length), 1 + _chance.Next(4));
            yield return new(s_step * from, Drained: node);
            if (!isEndless || _chance.Chance(0.5)) yield return new(s_step * (from + 1 + _chance.Next(2)), Ready: node);
        }

        var queues = world.Queues.Where(queue => queue.Gpus is not null).ToArray();
        foreach (var step in Enumerable.Range(1 + _chance.Next(3), Any([0, 0, 0, 1, 2, 3])))
        {
            var number = _chance.Next(queues.Length);
            var gpus = Math.Max(0, queues[number].Gpus!.Value + Any([-3, -2, -1, 2]));
            queues[number] = queues[number] with { Gpus = gpus };
            yield return new(s_step * step, Queue: queues[number].Name, Gpus: gpus);
        }
    }

    /// <summary>Each task and gang fits the nodes of some region.</summary>
    private TwinJob Job(TwinWorld world, bool isEndless)
    {
        var (node, kind) = (Any(world.Nodes), _chance.Next(20));
        var gpus = _chance.Chance(0.5) ? 1 : 1 + _chance.Next(node.Gpus);
        var (most, isReplica, isBound) = (Places(world, node.Region, gpus), kind == 0, _chance.Chance(0.2));
        var grace = (int)SharingWorld.LongestGrace.TotalSeconds * (1 + _chance.Next(4)) / 4;
        var members = kind is > 0 and < 5 && most > 1 ? 2 + _chance.Next(Math.Min(most, 4) - 1) : 0;
        var isFirm = isReplica || _chance.Chance(0.1);
        var hasTimeLimit = !isEndless && !isReplica && !_chance.Chance(0.5);
        var count = members > 0 ? members : isReplica ? 1 : 1 + _chance.Next(isEndless || gpus > 1 ? 4 : 40);
        var (first, step) = (_chance.Next(100), members > 0 ? 0 : 1 + _chance.Next(50));
        var (queue, priority) = (Any(world.Queues.RemoveAll(one => one.Gpus is null)).Name, 50 * _chance.Next(3));
        var limit = (int)SharingWorld.LongestRun.TotalSeconds - 1;
        return new(_chance.Next(s_lastSubmit + 1), _chance.Next(world.Regions), queue, priority, count, gpus, grace)
        {
            Seconds = [.. Enumerable.Range(0, isEndless ? 0 : count).Select(i => limit - ((first + (i * step)) % 100))],
            IsGang = members > 0,
            IsReplica = isReplica,
            IsFirm = isFirm,
            HasTimeLimit = hasTimeLimit,
            Site = isBound ? node.Region : null,
        };
    }
}
