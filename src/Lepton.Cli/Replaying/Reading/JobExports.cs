using Lepton.Cli.Output;
using Lepton.Simulation.Histories;

namespace Lepton.Cli.Replaying;

/// <summary>Collects the jobs of all exports, and counts the lines that are left out.</summary>
internal sealed class JobExports(JobValues values, Printer print, CancellationToken cancel)
{
    private const int ProgressEvery = 20_000;

    /// <summary>A few odd lines must not stop a long export. More of them would distort the result.</summary>
    private const int MostUnreadable = 1000, LinesPerUnreadable = 100;

    /// <summary>The clusters are in the order of the exports.</summary>
    public OrderedDictionary<string, List<PastJob>> Clusters { get; } = [];

    public Dictionary<string, int> LeftOut { get; } = [];

    public void Leave(string reason, int lines = 1)
    {
        if (lines > 0) LeftOut[reason] = LeftOut.GetValueOrDefault(reason) + lines;
    }

    public void Read(HistorySource source) => source.Read(text =>
    {
        var rows = new JobRows(source, text, values);
        var (table, lines, unreadable, first) = (rows.Table, 0, 0, default(UsageException));
        while (unreadable <= MostUnreadable && table.Next() is { } row)
        {
            cancel.ThrowIfCancellationRequested();
            if (++lines % ProgressEvery == 0) print.Status.Show($"reading {source.Name}: {Words.Count(lines, "line")}");
            try
            {
                Add(rows.Read(row));
            }
            catch (FormatException value)
            {
                (first, unreadable) = (first ?? table.Wrong(value), unreadable + 1);
            }
        }

        if (lines == 0) throw table.Wrong("has no jobs");
        if (unreadable > Math.Min(MostUnreadable, lines / LinesPerUnreadable)) throw first!;
        if (first is not null) print.Warn(first.Message);
        Leave(LeftOutReasons.Unreadable, unreadable);
        if (table.Skipped > 0)
        {
            print.Note($"{source.Name}: skipped {Words.Count(table.Skipped, "line")} (empty, title or header)");
        }
    });

    private void Add((PastJob? Job, string? Reason) row)
    {
        if (row.Job is not { } job) Leave(row.Reason!);
        else if (Clusters.TryGetValue(job.Cluster, out var jobs)) jobs.Add(job);
        else Clusters[job.Cluster] = [job];
    }
}
