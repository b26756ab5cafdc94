using Lepton.Simulation.Histories;

namespace Lepton.Cli.Replaying;

/// <summary>The folder with the HTML report and the region files. It replaces only files of a replay.</summary>
internal sealed class ReportFolder
{
    private const string Mark = "Written by lepton replay.";

    private readonly JobHistory _history;

    /// <summary>Makes the folder before the replay, so that a wrong path costs no time.</summary>
    /// <exception cref="UsageException">It cannot be made, or has another file with one of the names.</exception>
    public ReportFolder(string folder, JobHistory history)
    {
        (_history, Page, Regions) = (history, Path.Combine(folder, "report.html"), Path.Combine(folder, "regions"));
        const string Remedy = "Give another folder to --out.";
        try
        {
            if (history.Clusters.Select(FileOf).Append(Page).FirstOrDefault(IsForeign) is { } file)
            {
                throw new UsageException($"'{file}' exists, and is not from a replay.", Remedy);
            }

            Directory.CreateDirectory(Regions);
            File.Create(Path.Combine(Regions, Path.GetRandomFileName()), 1, FileOptions.DeleteOnClose).Dispose();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new UsageException($"'{folder}' cannot be written: {e.Message}", Remedy);
        }
    }

    public string Page { get; }

    public string Regions { get; }

    public void Write(ReplayReport report, bool hasNames)
    {
        AtomicFile.WriteLines(Page, ReportPage.Lines(report).Prepend($"<!-- {Mark} -->"));
        foreach (var old in Directory.GetFiles(Regions, "*.yaml").Where(file => !IsForeign(file))) File.Delete(old);
        foreach (var cluster in _history.Clusters)
        {
            var lines = AssumedRegions.Lines(_history, cluster, hasNames);
            AtomicFile.WriteLines(FileOf(cluster), lines.Prepend($"# {Mark} The next replay replaces this file."));
        }
    }

    private static bool IsForeign(string file) =>
        File.Exists(file) && File.ReadLines(file).FirstOrDefault()?.Contains(Mark, StringComparison.Ordinal) != true;

    private string FileOf(PastCluster cluster) => Path.Combine(Regions, $"{cluster.Region}.yaml");
}
