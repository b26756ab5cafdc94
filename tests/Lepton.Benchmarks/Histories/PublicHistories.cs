using Lepton.Cli;
using Lepton.Cli.Output;
using Lepton.Cli.Replaying;
using Lepton.Simulation.Histories;

namespace Lepton.Benchmarks.Histories;

/// <summary>Reads the histories of real clusters as <c>lepton replay</c> does, and cuts and copies them.</summary>
internal static class PublicHistories
{
    public const double Day = 86_400;

    /// <summary>The copies of a job arrive so many seconds apart, so that each gets a pass of its own.</summary>
    private const double CopyGap = 61;

    public static Printer Silent { get; } = new(
        new Terminal(Stream.Null, Stream.Null, Stream.Null, false, 80, _ => null),
        null,
        OutputKind.Table,
        quiet: true,
        colours: false,
        TimeProvider.System);

    /// <summary>Reads the jobs of some clusters and days from <c>NAME.csv.gz</c> and <c>NAME-nodes.csv</c>.</summary>
    public static JobHistory Read(string folder, string name, string[] names, double firstDay, double days)
    {
        var all = Import(new([Source($"{name}.csv.gz")], [Source($"{name}-nodes.csv")], []));
        var (from, to) = (firstDay * Day, (firstDay + days) * Day);
        var clusters = all.Clusters.Where(cluster => names.Contains(cluster.Name)).ToList();
        var jobs = all.Jobs.Where(job => names.Contains(job.Cluster) && job.Arrival >= from && job.Arrival < to);
        return clusters.Count == names.Length && jobs.Any()
            ? Of(clusters, jobs)
            : throw new UsageException(
                $"The history has no jobs or nodes of {string.Join(", ", names)} from day {firstDay} on.");

        HistorySource Source(string file) => HistorySource.OfFile(Path.Combine(folder, file));
    }

    /// <summary>The same jobs on more or fewer nodes.</summary>
    public static JobHistory WithNodes(this JobHistory history, double factor) => Of(
        history.Clusters.Select(cluster => cluster with
        {
            Nodes =
            [
                .. Enumerable.Range(0, (int)Math.Round(cluster.Nodes.Length * factor))
                    .Select(number => cluster.Nodes[0] with { Name = $"{cluster.Name}-{number:D5}" }),
            ],
        }),
        history.Jobs);

    /// <summary>So many times the nodes and the jobs, which keeps the load.</summary>
    public static JobHistory Times(this JobHistory history, int copies) =>
        history.WithNodes(copies).Repeated(copies, CopyGap);

    /// <summary>So many copies of each job, so many seconds apart.</summary>
    public static JobHistory Repeated(this JobHistory history, int copies, double gap) => Of(
        history.Clusters,
        from job in history.Jobs
        from copy in Enumerable.Range(0, copies)
        select job with { Arrival = job.Arrival + (copy * gap) });

    private static JobHistory Import(HistorySources sources)
    {
        try
        {
            return new HistoryImport(Silent, TimeZoneInfo.Utc).Read(sources, CancellationToken.None).History;
        }
        catch (Cli.UsageException wrong)
        {
            throw new UsageException(wrong.Message);
        }
    }

    /// <summary>The history has no accounts, so that each region has one queue.</summary>
    private static JobHistory Of(IEnumerable<PastCluster> clusters, IEnumerable<PastJob> jobs)
    {
        PastJob[] all = [.. jobs.OrderBy(job => job.Arrival).Select(job => job with { Account = "" })];
        return new([.. clusters], all, new(0, all.Length));
    }
}
