using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Simulation.Tuning;

namespace Lepton.Simulation.Histories;

/// <summary>The jobs from index <paramref name="First"/> up to, but without, <paramref name="End"/>.</summary>
internal readonly record struct JobRange(int First, int End)
{
    public int Count => End - First;

    public IEnumerable<int> Indexes => Enumerable.Range(First, Count);

    public bool Contains(int index) => index >= First && index < End;
}

/// <summary>The clusters and jobs of another scheduler.</summary>
internal sealed class JobHistory
{
    /// <summary>A replay keeps all its jobs in memory, so a longer history is replayed in windows.</summary>
    public const int WindowJobs = 6000;

    /// <summary>So many accounts get a queue of their own. The others share the default queue.</summary>
    public const int MostQueues = 15;

    private readonly Dictionary<string, string> _queues;

    /// <param name="jobs">In the order of their arrival, each with its shape.</param>
    /// <param name="period">The jobs that count, of which at least one has GPUs. The others only take capacity.</param>
    public JobHistory(ImmutableArray<PastCluster> clusters, PastJob[] jobs, JobRange period)
    {
        (Clusters, Jobs, Period) = (clusters, jobs, period);
        var accounts = Counted(period).AggregateBy(job => job.Account, 0.0, (sum, job) => sum + job.GpuSeconds)
            .OrderByDescending(account => account.Value).ThenBy(account => account.Key, StringComparer.Ordinal)
            .Select(account => account.Key).ToList();
        Accounts = accounts.Count > 1 ? [.. accounts.Take(MostQueues)] : [];
        _queues = Accounts.Index().ToDictionary(account => account.Item, account => $"account-{account.Index + 1}");
        Models = [.. clusters.SelectMany(cluster => cluster.Nodes).Select(node => node.Model).Distinct()];
        HasWalls = Counted(period).Any(job => job.Shape.Partition is not null);
        LargeGpus = (int?)LargeTasks.LeastOf(Counted(period).Select(job => (double)job.Gpus));
        var count = (period.Count + WindowJobs - 1) / WindowJobs;
        Windows = [.. Enumerable.Range(0, count).Select(i => new JobRange(Border(i), Border(i + 1)))];

        int Border(int window) => period.First + (int)((long)period.Count * window / count);
    }

    public ImmutableArray<PastCluster> Clusters { get; }

    public PastJob[] Jobs { get; }

    public JobRange Period { get; }

    /// <summary>False if every job may run on every GPU model.</summary>
    public bool KeepsModels { get; init; } = true;

    /// <summary>The accounts with a queue of their own, by falling GPU hours.</summary>
    public ImmutableArray<string> Accounts { get; }

    public ImmutableArray<string> Models { get; }

    /// <summary>Whether partitions kept jobs from some nodes of their cluster.</summary>
    public bool HasWalls { get; }

    /// <summary>The GPUs from which a job is large; null if no job is.</summary>
    public int? LargeGpus { get; }

    public ImmutableArray<JobRange> Windows { get; }

    public double From => Jobs[Period.First].Arrival;

    public double Until => Jobs[Period.End - 1].Arrival + 1;

    /// <summary>The jobs whose waits count: those with GPUs.</summary>
    public IEnumerable<PastJob> Counted(JobRange range) =>
        new ArraySegment<PastJob>(Jobs, range.First, range.Count).Where(job => job.Gpus > 0);

    public string QueueOf(string account) => _queues.GetValueOrDefault(account, QueueSettings.DefaultName);

    /// <summary>The mean GPUs that the recorded jobs of a cluster held, in equal parts of the period.</summary>
    public double[] GpusInUse(string cluster, int parts)
    {
        var (gpus, length) = (new double[parts], (Until - From) / parts);
        foreach (var job in Jobs.Where(job => job.Cluster == cluster))
        {
            var (start, end) = (Math.Max(0, (job.Start - From) / length), Math.Min(parts, (job.End - From) / length));
            for (var part = (int)Math.Min(start, parts); part < end; part++)
            {
                gpus[part] += job.Gpus * (Math.Min(end, part + 1) - Math.Max(start, part));
            }
        }

        return gpus;
    }
}
