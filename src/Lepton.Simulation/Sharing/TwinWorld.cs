using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Simulation.Replaying;

namespace Lepton.Simulation.Sharing;

/// <summary>
/// Describes the same nodes, queues and work twice: as unequal regions with fleet quotas, and as one region with
/// nominal quotas. Regions and nodes are named by their numbers, and times are seconds.
/// </summary>
/// <remarks>It is plain data, so that it can be shrunk and kept as a document.</remarks>
internal sealed record TwinWorld(
    int Regions, ImmutableArray<TwinNode> Nodes, ImmutableArray<TwinQueue> Queues, ImmutableArray<TwinJob> Jobs)
{
    /// <summary>The label that names a node's region in the fleet.</summary>
    public const string Site = "site";

    /// <summary>In the order of their times.</summary>
    public ImmutableArray<TwinChange> Changes { get; init; } = [];

    /// <summary>The time that a message takes from one region to another.</summary>
    public int LatencyMs { get; init; }

    public TwinPartition? Partition { get; init; }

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

    public static RegionId Region(int number) => new($"r{number}");

    public SharingWorld Fleet() => World([.. Enumerable.Range(0, Regions).Select(Region)]);

    public SharingWorld OneRegion() => World([Region(0)]);

    private static DateTimeOffset At(int second) => SharingWorld.Start.AddSeconds(second);

    private SharingWorld World(ImmutableArray<RegionId> fleet)
    {
        ImmutableArray<QueueSettings> queues = [.. Queues.Select(queue => queue.Settings())];
        var hasInputs = Jobs.Any(job => job.InputsIn is not null);
        var regions = fleet.Select((region, number) => new RegionSettings
        {
            Region = region,
            Fleet = fleet,
            Queues = SharedOut(queues, number, fleet.Length),
            Stores = hasInputs ? [new("s3://copies/", region, [], false) { IsCache = true }] : [],
        }).ToArray();
        ImmutableArray<(NodeId Id, NodeSpec Spec)> nodes = [.. Nodes.Select((_, number) => Node(number, fleet))];
        var jobs = Jobs.OrderBy(job => job.At).Select(job => job.Recorded(fleet));
        var work = new RecordedWork(regions[0], nodes, [.. jobs])
        {
            Peers = [.. regions.Skip(1)],
            Latency = TimeSpan.FromMilliseconds(fleet.Length == 1 ? 0 : LatencyMs),
            Partition = fleet.Length > 1 && Partition is { } cut
                ? new(Region(cut.Region), At(cut.From), At(cut.Until))
                : null,
        };
        var (present, changes) = (Queues, new List<WorldChange>());
        foreach (var change in Changes)
        {
            present = [.. present.Select(one => one.Name == change.Queue ? one with { Gpus = change.Gpus } : one)];
            changes.Add(new(At(change.At))
            {
                Drained = change.Drained is { } drained ? nodes[drained].Id : null,
                Ready = change.Ready is { } ready ? nodes[ready].Id : null,
                Queues = change.Queue is null ? default : [.. present.Select(queue => queue.Settings())],
            });
        }

        return new(work, Jobs.All(job => job.Seconds.IsEmpty))
        {
            Queues = queues,
            Changes = [.. changes],
            HasInputs = hasInputs,
            HasLongTasks = Jobs.Any(job => job.IsLong()),
        };
    }

    private (NodeId, NodeSpec) Node(int number, ImmutableArray<RegionId> fleet)
    {
        var (region, gpus) = Nodes[number];
        var name = $"{Region(region)}-n{Nodes.Take(number).Count(other => other.Region == region)}";
        var spec = SharingWorld.Node(name, gpus);
        return (
            new(fleet[region % fleet.Length], name),
            spec with { Labels = spec.Labels.Add(Site, Region(region).Value) });
    }
}

internal sealed record TwinNode(int Region, int Gpus);

/// <param name="Gpus">The quota of a queue; null for a cohort.</param>
internal sealed record TwinQueue(string Name, string? Parent = null, int? Gpus = null)
{
    public int? BorrowLimit { get; init; }

    public int? Weight { get; init; }

    public bool FairSharePreemption { get; init; }

    public QueueSettings Settings() => new()
    {
        Name = Name,
        Parent = Parent,
        Weight = Weight ?? 1,
        FairSharePreemption = FairSharePreemption,
        Quotas = Gpus is { } gpus ? [new("gpu", 1000 * gpus, 1000 * BorrowLimit)] : [],
    };
}

/// <summary>A node is drained or ready again, or a queue gets a quota of so many GPUs.</summary>
internal sealed record TwinChange(int At, int? Drained = null, int? Ready = null, string? Queue = null, int Gpus = 0);

internal sealed record TwinPartition(int Region, int From, int Until);
