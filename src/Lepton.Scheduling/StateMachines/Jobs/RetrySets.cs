using Lepton.Model;

namespace Lepton.Scheduling.StateMachines.Jobs;

/// <summary>Finds a retry's checkpoints for tasks that have succeeded, or have ignored a better checkpoint.</summary>
internal sealed class RetrySets
{
    /// <summary>The rows of each task or gang, by its first index.</summary>
    private readonly SortedDictionary<int, List<TaskRow>> _runs = [];

    public void Meet(TaskRow row, TaskGroup group)
    {
        if (row.Current is null || (!group.Template.IsGang && row.NewestCheckpoint() is null)) return;
        var first = group.GangOf(row.Task.Index).First;
        if (!_runs.TryAdd(first, [row])) _runs[first].Add(row);
    }

    /// <summary>Goes back to a checkpoint that was not read, if it holds more work than the newest.</summary>
    public void PreferUnread(SortedDictionary<int, string> checkpoints)
    {
        foreach (var run in _runs.Values.Where(run => !HasSucceeded(run)))
        {
            // A counter that restarts does not prove that the state did, so the program must not have read it.
            var best = CheckpointReads.Restarts(
                run[0], one => one.Read != CheckpointRead.Read && CheckpointReads.HasResumed(run, one) == false);
            if (best.First() is { } start) Use(run, start, checkpoints, a => a.HasForeignSet ? null : a.RestoredFrom);
        }
    }

    /// <summary>Lets tasks that have succeeded continue, unless their input comes from a step that continues.</summary>
    public void AddFinal(JobSpec spec, bool hasJobSucceeded, SortedDictionary<int, string> checkpoints)
    {
        var changing = new HashSet<string>(StringComparer.Ordinal);
        foreach (var group in spec.Groups)
        {
            var hasNewInput = group.DependsOn.OrEmpty().Any(changing.Contains);

            // A retry after a failure needs all declared outputs again, and a final checkpoint does not carry them.
            var continues = !hasNewInput && (hasJobSucceeded || group.Template.Outputs.IsDefaultOrEmpty);
            foreach (var (_, run) in _runs.Where(run => continues && group.Contains(run.Key)))
            {
                if (HasSucceeded(run)) Use(run, run[0].Current!, checkpoints, last => last.LastCheckpoint);
            }

            if (hasNewInput || checkpoints.Keys.Any(group.Contains)) changing.Add(group.Name);
        }
    }

    /// <summary>An elastic gang succeeds without the members that have left it.</summary>
    private static bool HasSucceeded(List<TaskRow> run) =>
        run.TrueForAll(row => row.Phase == TaskPhase.Succeeded || row.Current!.GangStart != run[0].Current!.GangStart);

    private static void Use(
        List<TaskRow> run, AttemptRecord start, SortedDictionary<int, string> checkpoints,
        Func<AttemptRecord, string?> setOf)
    {
        foreach (var row in run)
        {
            var own = run.Count == 1 ? start : row.Attempts.LastOrDefault(one => one.GangStart == start.GangStart);
            if (own is not null && setOf(own) is { } set) checkpoints[row.Task.Index] = set;
            else checkpoints.Remove(row.Task.Index);
        }
    }
}
