using Lepton.Cli.Output;
using Lepton.Simulation.Replaying;
using Lepton.Simulation.Tuning;

namespace Lepton.Cli.Tuning;

/// <summary>Refuses a history from which no settings can be learned.</summary>
internal static class HistoryCheck
{
    private static readonly double s_longestRun = TimeSpan.FromDays(3650).TotalSeconds;

    /// <exception cref="UsageException">It is too short, too long or malformed.</exception>
    public static (RecordedWork Work, TunedSettings Current) Replayable(
        History history, Printer print, CancellationToken cancel)
    {
        var (work, current, unread) = Map(history, cancel);
        if (unread > 0) print.Warn($"left out {Words.Count(unread, "job")} whose spec this version cannot read");
        if (!Tuner.CanSplit(work))
        {
            throw new UsageException(
                $"Too little history: {Words.Count(work.Jobs.Length, "job")} ran in {history.Region}. "
                + $"Tuning needs {Tuner.LeastJobs} to search on and {Tuner.LeastJobs} later ones to test on.",
                "Wait for more work, or raise --since or retention.jobs.");
        }

        return work.Nodes.IsEmpty
            ? throw new UsageException($"{history.Region} has no nodes to replay its jobs on.", "Let nodes join first.")
            : (work, current);
    }

    /// <summary>A saved history may have been edited.</summary>
    private static (RecordedWork Work, TunedSettings Current, int Unread) Map(History history, CancellationToken cancel)
    {
        try
        {
            var tasks = history.Jobs.SelectMany(job => job.Tasks).ToList();
            if (tasks.Count > HistoryReader.MostTasks) throw Wrong($"it has {Words.Count(tasks.Count, "task")}.");
            if (tasks.SelectMany(SecondsOf).Any(seconds => seconds < 0 || seconds > s_longestRun))
            {
                throw Wrong("a task's seconds are negative or more than ten years.");
            }

            if (history.Nodes.DistinctBy(node => node.Id).Count() < history.Nodes.Length)
            {
                throw Wrong("two nodes have the same id.");
            }

            var (work, unread) = HistoryMap.WorkOf(history, cancel);
            return (work, HistoryMap.SettingsOf(history), unread);
        }
        catch (Exception e) when (e is ArgumentException or FormatException or OverflowException)
        {
            throw Wrong(e.Message);
        }

        static double?[] SecondsOf(HistoryTask task) =>
            [task.Seconds, task.Progress?.StartupSeconds, .. (task.Attempts ?? []).Select(one => one?.Seconds ?? -1)];

        static UsageException Wrong(string why) => new($"The history cannot be replayed: {why}", HistoryFile.Remedy);
    }
}
