using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling;
using Lepton.Simulation.Replaying;

namespace Lepton.Simulation.Histories;

/// <summary>Runs one trial through the regions' own state machines, with default settings.</summary>
/// <remarks>
/// The replay begins some jobs before its window, with the jobs that then ran or waited in the record. Later jobs keep
/// arriving until all jobs of the window have started.
/// </remarks>
internal sealed class HistoryReplay
{
    public static readonly TimeSpan SummaryEvery = TimeSpan.FromMinutes(10);

    /// <summary>The jobs on each side of a window that are replayed with it, and do not count.</summary>
    private const int Margin = JobHistory.WindowJobs / 10;

    /// <summary>Jobs that ran at the beginning arrive so many seconds before it, to get their nodes first.</summary>
    private const double Lead = 60;

    private const int LongestShift = 60;

    private static readonly DateTimeOffset s_origin = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly TimeSpan s_step = TimeSpan.FromHours(6);
    private static readonly ImmutableSortedDictionary<string, string> s_noLabels =
        ImmutableSortedDictionary<string, string>.Empty;

    private readonly JobHistory _history;
    private readonly Trial _trial;
    private readonly Dictionary<string, PastCluster> _clusters;
    private readonly Dictionary<int, double> _holds = [];
    private readonly List<(int Index, double At, double Done)> _arrivals;
    private readonly FleetSetup _setup;

    public HistoryReplay(JobHistory history, Trial trial, CancellationToken cancel)
    {
        (_history, _trial) = (history, trial);
        var clusters = trial.Case.ClustersOf(history).FindAll(one => (trial.Cluster ?? one.Name) == one.Name);
        _clusters = clusters.ToDictionary(cluster => cluster.Name);
        _setup = new([.. clusters.Select(cluster => cluster.Region)], SummaryEvery);
        var range = new JobRange(
            Math.Max(history.Period.First, trial.Window.First - Margin),
            Math.Min(history.Jobs.Length, trial.Window.End + Margin));
        if (trial.Case.Layout == Layout.Held) _holds = UnexplainedWaits.Of(history.Jobs, range, clusters[0], cancel);
        _arrivals = [.. Arrivals(range).OrderBy(arrival => arrival.At)];
        Work = _setup.Work(Configure, clusters.SelectMany(NodesOf), _arrivals.Select(JobOf)) with
        {
            ChargeEvery = TimeSpan.FromHours(1),
        };
    }

    public RecordedWork Work { get; }

    private bool HasWalls => _history.HasWalls && _trial.Case.Layout is (Layout.Apart or Layout.Held);

    /// <summary>A replay of <see cref="Work"/>, which must have a job.</summary>
    public Replay Begin() => new(Work, _setup.Delay(1, TimeSpan.FromHours(1)), 1);

    public TrialResult Run(CancellationToken cancel)
    {
        var window = _trial.Window;
        var counted = _arrivals.Index().Where(arrival => window.Contains(arrival.Item.Index)).ToList();
        var (waits, gpuSeconds) = (new float[window.Count], 0.0);
        Array.Fill(waits, float.NaN);
        var jobs = counted.Count > 0 ? Finish(counted.ConvertAll(one => one.Index), cancel) : [];
        foreach (var (number, (index, at, _)) in counted)
        {
            if (jobs[number].Tasks[0].Started is not [.., var last]) continue;
            waits[index - window.First] = (float)((last.StartedAt - TimeOf(at)).TotalSeconds + HoldOf(index));
            gpuSeconds += jobs[number].Tasks.SelectMany(task => task.Started)
                .Sum(attempt => attempt.Grant!.Devices.Length * (attempt.EndsAt - attempt.StartedAt).TotalSeconds);
        }

        var holds = _trial.Case.Layout == Layout.Held ? window.Indexes.Select(index => (float)HoldOf(index)) : [];
        return new(waits, [.. holds], gpuSeconds);
    }

    /// <summary>Runs until the jobs of these numbers have started, or nothing happens any more.</summary>
    private IReadOnlyList<ReplayedJob> Finish(List<int> numbers, CancellationToken cancel)
    {
        var (replay, open, cordons) = (Begin(), new Queue<int>(numbers), new Queue<Cordon>(Cordons()));
        while (open.TryPeek(out var next))
        {
            if (next < replay.Jobs.Count && replay.Jobs[next].Tasks[0].Started.Count > 0)
            {
                open.Dequeue();
            }
            else if (cordons.TryPeek(out var cordon) && cordon.At <= replay.Now)
            {
                replay.Cordon(cordon.Node, cordons.Dequeue().IsDown);
            }
            else if (cordon is not null)
            {
                replay.AdvanceTo(new[] { cordon.At, replay.Now + s_step }.Min(), cancel);
            }
            else
            {
                var until = replay.Now + s_step;
                replay.RunUntil(until, cancel);
                if (replay.Now < until) break;
            }
        }

        return replay.Jobs;
    }

    private IEnumerable<Cordon> Cordons() =>
        from cluster in _clusters.Values
        from down in cluster.Downtimes
        where down.Until > _arrivals[0].At
        let node = new NodeId(cluster.Region, down.Node)
        from cordon in new Cordon[] { new(TimeOf(down.From), node, true), new(TimeOf(down.Until), node, false) }
        orderby cordon.At
        select cordon;

    /// <summary>When each job arrives in the replay, and how many seconds of its run are over by then.</summary>
    private IEnumerable<(int Index, double At, double Done)> Arrivals(JobRange range)
    {
        var begin = _history.Jobs[range.First].Arrival;
        for (var i = 0; i < range.End; i++)
        {
            var job = _history.Jobs[i];
            if ((i < range.First && job.End <= begin) || !_clusters.ContainsKey(job.Cluster)) continue;
            yield return i >= range.First ? (i, job.Arrival + HoldOf(i) + ShiftOf(job), 0)
                : job.Start < begin ? (i, begin - Lead, begin - Lead - job.Start)
                : (i, begin, 0);
        }
    }

    private double HoldOf(int index) => _holds.GetValueOrDefault(index);

    /// <summary>Jobs that arrived together, such as the tasks of an array, stay together.</summary>
    private int ShiftOf(PastJob job) =>
        _trial.Case.IsShifted ? SeedStream.For((ulong)(job.Arrival - _history.From), "shift").Next(LongestShift) : 0;

    private DateTimeOffset TimeOf(double seconds) => s_origin.AddSeconds(seconds - _history.From);

    private RegionSettings Configure(RegionSettings region) => region with
    {
        Queues =
        [
            .. _history.Accounts.Select(_history.QueueOf).Append(QueueSettings.DefaultName)
                .Select(name => new QueueSettings { Name = name }),
        ],
        UsageHalfLife = TimeSpan.FromDays(7),
        Rebalancing = new() { Mode = RebalancingMode.Off, Within = RebalancingMode.Off },
    };

    private IEnumerable<(NodeId, NodeSpec)> NodesOf(PastCluster cluster) => cluster.Nodes.Select(node =>
    {
        var (id, spec) = FleetSetup.Node(
            new(cluster.Region, node.Name), node.Assumed, node.Gpus, ModelOf(node.Model), 32L << 30);
        return (id, HasWalls ? spec with { Labels = Labels(node.Partitions) } : spec);
    });

    /// <summary>The prefix keeps a recorded model apart from the kinds of resources, such as "gpu".</summary>
    private static string ModelOf(string recorded) => $"model-{recorded}";

    private static ImmutableSortedDictionary<string, string> Labels(IEnumerable<string> partitions) =>
        s_noLabels.SetItems(partitions.Select(name => KeyValuePair.Create($"partition-{name}", "true")));

    private RecordedJob JobOf((int Index, double At, double Done) arrival)
    {
        var job = _history.Jobs[arrival.Index];
        var (shape, run) = (job.Shape, job.Run - arrival.Done);
        var models = _history.KeepsModels && _history.Models.Length > 1 ? shape.Models.Select(ModelOf) : [];
        var template = new TaskTemplate
        {
            Group = "main",
            Command = ["true"],
            Demand = new(shape.Capacity)
            {
                Asks = shape.Gpus > 0 ? [new DeviceAsk { Count = shape.Gpus, Models = [.. models] }] : [],
            },
            GangSize = shape.Members > 1 ? shape.Members : 0,
            TimeLimit = job.Limit is { } limit ? TimeSpan.FromSeconds(Math.Max(limit - arrival.Done, run)) : null,
            NodeSelector = HasWalls && shape.Partition is { } partition ? Labels([partition]) : s_noLabels,
        };
        var spec = new JobSpec
        {
            Kind = shape.Members > 1 ? "Gang" : "Task",
            Name = $"job-{job.Kind}",
            Queue = _history.QueueOf(job.Account),
            Groups = [new TaskGroup("main", 0, shape.Members, template, [], [], [])],
        };

        // The rest of a run says nothing about the length of the next one.
        var recorded = new RecordedRun(TimeSpan.FromSeconds(run), job.Completed && arrival.Done == 0);
        return new(spec, TimeOf(arrival.At), [.. Enumerable.Repeat(recorded, shape.Members)])
        {
            Owner = _clusters[job.Cluster].Region,
        };
    }

    private sealed record Cordon(DateTimeOffset At, NodeId Node, bool IsDown);
}
