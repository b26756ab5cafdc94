using Lepton.Cli.Output;
using Lepton.Simulation.Histories;

namespace Lepton.Cli.Replaying;

/// <summary>What a replay of a history takes for granted.</summary>
internal static class ReplayAssumptions
{
    public static IEnumerable<string> Of(JobHistory history)
    {
        if (history.Clusters.Length > 1)
        {
            yield return "In the fleet, each job may run in any cluster and partition, and its data and software are "
                + $"there. Regions exchange summaries every {Words.Span(HistoryReplay.SummaryEvery)}, not each second.";
        }

        if (history.Models.Length > 1 || !history.KeepsModels)
        {
            yield return history.KeepsModels
                ? "Each job keeps its recorded GPU model. --any-model lifts that."
                : "Each job may run on any GPU model, and takes the same time there.";
        }

        var unnamed = history.Clusters.Where(one => one.Nodes.Any(node => node.Model == PastNode.UnknownModel));
        if (string.Join(", ", unnamed.Select(cluster => cluster.Name)) is [_, ..] names)
        {
            yield return $"GPUs without a named model, in {names}, count as one model.";
        }

        yield return "Each job arrives when it became eligible, and runs for its recorded time. People would submit "
            + "differently if their waits changed.";
        yield return (history.Accounts.IsEmpty
            ? "All jobs share one queue."
            : "Accounts are queues with equal shares" + (history.Accounts.Length < JobHistory.MostQueues
                ? "."
                : $"; beyond the {JobHistory.MostQueues} largest, they share one."))
            + " Priorities, limits and reservations of the old scheduler do not apply, and nothing is preempted.";
        yield return "Each task of an array, each part of a heterogeneous job and each run of a requeued job is a job. "
            + "A MIG instance counts as a GPU.";
        yield return history.Clusters.Sum(cluster => cluster.Downtimes.Length) is > 0 and var downtimes
            ? $"Nodes take no new jobs during {Words.Count(downtimes, "recorded downtime")}."
            : "All nodes are up throughout. --events adds their downtime.";
        yield return "The scheduler's timers fire late, so waits within a minute of each other count as equal.";
        if (history.Jobs.Any(job => job.Wait is null))
        {
            yield return "A job without a recorded start counts as started at once for the column BUSY.";
        }

        if (history.Windows.Length > 1)
        {
            yield return "Each window begins with the jobs that then ran or waited in the record. A queue that would "
                + "grow over several windows is not seen.";
        }
    }
}
