using System.Collections.Immutable;
using System.Text.RegularExpressions;
using Lepton.Cli.Output;
using Lepton.Model;
using Lepton.Simulation.Histories;

namespace Lepton.Cli.Replaying;

/// <summary>The files from which a history is made.</summary>
internal sealed record HistorySources(HistorySource[] Jobs, HistorySource[] Nodes, HistorySource[] Events);

/// <summary>A history, the lines that it leaves out by their reason, and what it assumes about its nodes.</summary>
internal sealed record ImportedHistory(JobHistory History, Dictionary<string, int> LeftOut, List<string> Assumptions);

/// <summary>Joins exports of jobs, nodes and events into one history.</summary>
/// <param name="zone">The zone of times that name none.</param>
internal sealed partial class HistoryImport(Printer print, TimeZoneInfo zone, bool keepsModels = true)
{
    public const int MostClusters = 32;

    /// <exception cref="UsageException">The files make no history.</exception>
    public ImportedHistory Read(HistorySources sources, CancellationToken cancel)
    {
        var lists = sources.Nodes.SelectMany(NodeList.Read).ToList();
        var values = new JobValues(zone, lists.SelectMany(list => list.Nodes).Select(node => node.Name));
        var (exports, events) = (new JobExports(values, print, cancel), new ClusterEvents());
        foreach (var source in sources.Jobs) exports.Read(source);
        foreach (var source in sources.Events) events.Read(source, values);
        if (values.UsedZone) print.Note($"Times without a zone are read as {zone.Id}. Set TZ to choose another.");
        print.Status.Show("matching jobs and nodes");
        var (nodes, assumptions) = (NodesByCluster(lists, exports.Clusters), new List<string>());
        var clusters = Clusters(exports, nodes);
        var jobs = clusters.SelectMany(cluster => Shaped(exports, cluster, cancel))
            .OrderBy(job => (job.Arrival, job.Start, job.Number)).ToArray();
        if (!Array.Exists(jobs, job => job.Gpus > 0))
        {
            throw new UsageException("No job with GPUs fits on the nodes of its cluster.", ExportCommands.NodesAdvice);
        }

        var period = HistoryPeriod.Of(jobs);
        exports.Leave(LeftOutReasons.Outside, jobs.Length - period.Count);
        exports.Leave(LeftOutReasons.OnlyCpus, period.Indexes.Count(index => jobs[index].Gpus == 0));
        var (from, until) = (jobs[period.First].Arrival, jobs[period.End - 1].Arrival + 1);
        foreach (var cluster in clusters)
        {
            if (!nodes.ContainsKey(cluster.Name))
            {
                assumptions.Add($"The nodes of {cluster.Name} are inferred from the peak use of each. GPUs that were "
                    + "never in use together are missing. Give --nodes for the real ones.");
            }

            if (events.SizesOf(cluster, from, until) is var sizes && sizes.Exists(size => size != cluster.Gpus))
            {
                assumptions.Add($"{cluster.Name} has {Words.Count(cluster.Gpus, "GPU")} throughout, although its "
                    + $"events name {string.Join(", ", sizes.Distinct().Order())}.");
            }
        }

        ImmutableArray<PastCluster> all =
            [.. clusters.Select(cluster => cluster with { Downtimes = events.DowntimesOf(cluster, from, until) })];
        if (sources.Events.Length > 0 && all.All(cluster => cluster.Downtimes.IsEmpty))
        {
            print.Warn("--events has no downtime of these nodes within the period of the jobs. If it should, check "
                + "its names and its time zone.");
        }

        return new(new(all, jobs, period) { KeepsModels = keepsModels }, exports.LeftOut, assumptions);
    }

    /// <summary>A list without a cluster's name goes to the first cluster whose jobs used most of its nodes.</summary>
    private static Dictionary<string, List<PastNode>> NodesByCluster(
        List<NodeList> lists, OrderedDictionary<string, List<PastJob>> clusters)
    {
        var nodes = new Dictionary<string, List<PastNode>>();
        var hosts = clusters.ToDictionary(one => one.Key, one => one.Value.SelectMany(job => job.Hosts).ToHashSet());
        foreach (var list in lists.OrderBy(list => list.Cluster == ""))
        {
            var cluster = list.Cluster != "" ? list.Cluster : clusters.Keys.Where(name => !nodes.ContainsKey(name))
                .MaxBy(name => list.Nodes.Count(node => hosts[name].Contains(node.Name)));
            if (clusters.Count == 0 || (cluster is not null && nodes.TryAdd(cluster, list.Nodes))) continue;
            throw new UsageException(
                $"'{list.File}' lists nodes, but {cluster ?? "each cluster"} has its nodes already.",
                "Give one list for each cluster. If two clusters have the same name, export their jobs without the "
                + "column Cluster: the name of the file then counts.");
        }

        return nodes;
    }

    private List<PastCluster> Clusters(JobExports exports, Dictionary<string, List<PastNode>> listed)
    {
        var (clusters, idle) = (new List<PastCluster>(), new List<string>());
        foreach (var (name, jobs) in exports.Clusters.OrderBy(one => one.Key, StringComparer.Ordinal))
        {
            if (!jobs.Exists(job => job.Gpus > 0))
            {
                idle.Add(name);
                exports.Leave(LeftOutReasons.NoGpus, jobs.Count);
                continue;
            }

            if (clusters.Count == MostClusters) throw new UsageException($"There are over {MostClusters} clusters.");
            var nodes = listed.GetValueOrDefault(name) ?? InferredNodes.Of(jobs);
            if (nodes.Count == 0 || nodes.Exists(node => node.Gpus > NodeList.MostGpus))
            {
                throw new UsageException($"The nodes of {name} are unknown.", ExportCommands.NodesAdvice);
            }

            if (HistoryPeriod.LooksTruncated(jobs))
            {
                print.Warn($"the first jobs of {name} all start at once. If sacct ran with -T, their waits are wrong. "
                    + $"Use:\n  {ExportCommands.Jobs}");
            }

            clusters.Add(new(name, RegionOf(name, clusters), [.. nodes.OrderBy(n => n.Name, StringComparer.Ordinal)]));
        }

        const string Untracked = "Slurm records GPUs only if AccountingStorageTRES lists gres/gpu.";
        if (clusters.Count == 0)
        {
            var reasons = string.Concat(
                exports.LeftOut.Select(one => $" {Words.Count(one.Value, "line")}: {one.Key}."));
            throw new UsageException($"No job ran with a GPU.{reasons}", $"{Untracked}\n  {ExportCommands.JobsAdvice}");
        }

        if (idle.Count > 0) print.Warn($"left out {string.Join(", ", idle)}, where no job ran with a GPU. {Untracked}");
        return clusters;
    }

    private static IEnumerable<PastJob> Shaped(JobExports exports, PastCluster cluster, CancellationToken cancel)
    {
        var (nodes, shapes) = (cluster.Nodes.ToDictionary(node => node.Name), new Dictionary<PastRequest, JobShape?>());
        foreach (var job in exports.Clusters[cluster.Name])
        {
            cancel.ThrowIfCancellationRequested();
            var (request, hosts) = (job.Request, job.Hosts.Where(nodes.ContainsKey).ToList());
            if (job.Gpus == 0 && hosts.Count == 0)
            {
                exports.Leave(LeftOutReasons.NoGpus);
                continue;
            }

            // Accounting names only some models, so the nodes decide.
            if (hosts.Count > 0)
            {
                var model = nodes[hosts[0]].Model;
                request = request with { Model = hosts.TrueForAll(host => nodes[host].Model == model) ? model : "" };
            }

            if (job.Gpus == 0)
            {
                request = request with
                {
                    Nodes = hosts.Count,
                    MilliCpu = request.MilliCpu / job.Hosts.Length * hosts.Count,
                    MemoryBytes = request.MemoryBytes / job.Hosts.Length * hosts.Count,
                };
            }

            if (!shapes.TryGetValue(request, out var shape)) shapes[request] = shape = JobShape.Of(request, cluster);
            if (shape is null) exports.Leave(LeftOutReasons.TooLarge);
            else yield return job with { Shape = shape };
        }
    }

    /// <summary>A valid name of a region that no other cluster has.</summary>
    private static RegionId RegionOf(string cluster, List<PastCluster> others)
    {
        var name = NotInName().Replace(cluster, "-").Trim('-');
        name = string.Concat((name is [>= 'a', ..] ? name : $"cluster-{name}").Take(36)).TrimEnd('-');
        return Enumerable.Range(1, MostClusters).Select(number => new RegionId(number == 1 ? name : $"{name}-{number}"))
            .First(region => !others.Exists(other => other.Region == region));
    }

    [GeneratedRegex("[^a-z0-9]+")]
    private static partial Regex NotInName();
}
