using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Simulation.Replaying;

namespace Lepton.Benchmarks.Completion;

/// <summary>Replays a trace under one policy. The job specs say nothing about length or speed.</summary>
/// <param name="Policy">One of <see cref="Policies"/>.</param>
internal sealed record TraceReplay(string Policy)
{
    public static readonly string[] Policies = ["fifo", "shortest", "elastic"];

    private const long GiB = 1L << 30;

    private static readonly TimeSpan s_summaryEvery = TimeSpan.FromSeconds(15);

    private static readonly RebalancingSettings s_looseLimits = new()
    {
        Margin = 1,
        Threshold = TimeSpan.FromMinutes(5),
        MovesPerJob = 20,
        MinimumRun = TimeSpan.FromMinutes(2),
        NearlyDone = TimeSpan.FromMinutes(5),
    };

    public TimeSpan CheckpointEvery { get; init; } = TimeSpan.FromSeconds(60);

    public long CheckpointBytes { get; init; } = 2_000_000_000;

    public bool ReportsTotals { get; init; } = true;

    public bool HasExactTimers { get; init; }

    public ulong Seed { get; init; } = 1;

    /// <summary>Whether each group of nodes is a region. Jobs are then submitted to the regions in turn.</summary>
    public bool HasRegionPerModel { get; init; }

    public bool HasCoordinator { get; init; }

    /// <summary>Whether running work may leave its region, which a coordinator implies.</summary>
    public bool IsAutomatic { get; init; }

    /// <summary>Plans may move work sooner, more often and for a smaller gain than by default.</summary>
    public bool HasLooseLimits { get; init; }

    /// <summary>Null if the jobs read no data.</summary>
    public TraceInputs? Inputs { get; init; }

    /// <summary>The share of jobs that is submitted to the first region; null: all regions get the same.</summary>
    public double? Skew { get; init; }

    /// <returns>The first member of each job, in the order of the trace.</returns>
    public List<ReplayedTask> Run(Trace trace, CancellationToken cancel) => Run(trace, out _, cancel);

    public List<ReplayedTask> Run(Trace trace, out long messages, CancellationToken cancel)
    {
        ImmutableArray<RegionId> fleet = [.. trace.Cluster.Select(RegionOf).Distinct()];
        var jobs = trace.Jobs.Select((job, i) => JobOf(job) with { Owner = fleet[OwnerOf(i, fleet.Length)] });
        Inputs?.NextDay();
        jobs = jobs.Select((job, i) => Inputs?.AddTo(job, i, fleet) ?? job);
        var setup = new FleetSetup(fleet, s_summaryEvery) { MegabitPerSecond = 1000 * (Inputs?.Gigabit ?? 1) };
        var work = setup.Work(Configure, trace.Cluster.SelectMany(NodesOf), jobs) with
        {
            HasCoordinator = HasCoordinator,
            Data = Inputs?.Data,
        };
        var delay = setup.Delay(0.5, HasRegionPerModel ? s_summaryEvery : TimeSpan.FromMinutes(10));
        if (HasExactTimers) delay = delay with { Minimum = default, Fraction = 0 };
        var replay = new Replay(work, delay, Seed);
        replay.RunUntil(DateTimeOffset.MaxValue, cancel);
        if (trace.Jobs.Where((_, i) => !replay.Jobs[i].IsOver).FirstOrDefault() is { } stuck)
        {
            throw new InvalidDataException(
                $"{trace.Name}: {stuck.Name} of second {stuck.Arrival} never gets {stuck.Width} GPUs with {Policy}.");
        }

        messages = replay.Fleet.Messages;
        return [.. replay.Jobs.Select(job => job.Tasks[0])];
    }

    private int OwnerOf(int job, int regions)
    {
        if (Skew is not { } skew || regions == 1) return job % regions;
        int Others(int jobs) => (int)((jobs * (1 - skew)) + 1e-9);
        return Others(job + 1) == Others(job) ? 0 : 1 + (Others(job) % (regions - 1));
    }

    private RegionId RegionOf(NodeGroup group) => new(HasRegionPerModel ? group.Name : "trace");

    private RegionSettings Configure(RegionSettings region)
    {
        var order = Policy == "fifo" ? QueueOrder.Fifo : QueueOrder.ShortestFirst;
        var mode = HasCoordinator || IsAutomatic ? RebalancingMode.Automatic : RebalancingMode.Off;
        return region with
        {
            Stores = Inputs is null ? default : [new("s3://copies/", region.Region, [], false) { IsCache = true }],
            Queues = [new QueueSettings { Name = QueueSettings.DefaultName, Order = order }],
            Rebalancing = (HasLooseLimits ? s_looseLimits : new()) with { Mode = mode, Within = RebalancingMode.Off },
        };
    }

    private IEnumerable<(NodeId, NodeSpec)> NodesOf(NodeGroup group) => Enumerable.Range(0, group.Nodes)
        .Select(node => new NodeId(RegionOf(group), $"{group.Name}-{node:D2}"))
        .Select(id => FleetSetup.Node(id, new(64_000, 512 * GiB), group.GpusPerNode, group.Model, 16 * GiB));

    private RecordedJob JobOf(TraceJob job)
    {
        var isElastic = Policy == "elastic" && job.Widest > 1;
        var members = isElastic ? job.Widest!.Value : job.Width;
        var template = new TaskTemplate
        {
            Group = "train",
            Command = ["true"],
            Demand = new Demand(new(1000, GiB)) { Asks = [new DeviceAsk { Count = 1 }] },
            GangSize = members > 1 ? members : 0,
            Elastic = isElastic ? new ElasticRange(1, members) : null,
            Speed = isElastic ? new SpeedSpec { HasGlobalBatch = true } : null,
            CheckpointEvery = CheckpointEvery,
            Grace = TimeSpan.FromSeconds(1),
        };
        var program = job.Program with
        {
            ReportAfter = TimeSpan.FromSeconds(30),
            Total = ReportsTotals ? (long)job.Program.Steps : null,
            Noise = 0.1,
            CheckpointBytes = CheckpointBytes,
        };
        return new RecordedJob(
            new JobSpec { Kind = "Gang", Name = job.Name, Groups = [new("train", 0, members, template, [], [], [])] },
            DateTimeOffset.UnixEpoch.AddSeconds(job.Arrival),
            [.. Enumerable.Repeat(new RecordedRun { Completed = true, Program = program }, members)]);
    }
}
