using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Estimation;

namespace Lepton.Grains.Queries;

/// <summary>
/// Counts a job's tasks by state. A delegated task has a lease in its row while it waits in the other region's queue,
/// so the live picture decides for those.
/// </summary>
internal static class JobCounter
{
    private const int OverlaysAtATime = 500;

    /// <param name="rows">The rows that the tally has not met.</param>
    public static async Task<JobCounts> Count(
        JobTally tally, IEnumerable<TaskRow> rows, Func<ImmutableArray<TaskId>, Task<Reply>> ask)
    {
        var delegated = new List<TaskRow>();
        foreach (var row in rows)
        {
            if (row.Phase == TaskPhase.Leased && row.Current?.Region != row.Task.Owner) delegated.Add(row);
            else tally.Meet(row);
        }

        var answers = true;
        foreach (var chunk in delegated.Chunk(OverlaysAtATime))
        {
            // A region that does not answer is asked once. Its tasks count as their rows say.
            var overlays = answers ? await ask([.. chunk.Select(row => row.Task)]) as Overlays : null;
            answers = overlays is not null;
            var queued = (overlays?.Items ?? []).Where(overlay => overlay.Reason == PendingReason.BehindInQueue)
                .Select(overlay => overlay.Task).ToHashSet();
            foreach (var row in chunk)
            {
                tally.Meet(queued.Contains(row.Task) ? row with { Phase = TaskPhase.Pending } : row);
            }
        }

        return tally.Counts();
    }
}
