using Lepton.Model;

namespace Lepton.Scheduling.Estimation;

/// <summary>Splits the wall time of a gang, which counts once. A single task is a gang of one.</summary>
internal static class GangTime
{
    /// <param name="members">The rows that exist, in the order of ranks.</param>
    /// <param name="from">When the gang began to wait.</param>
    /// <param name="until">Its end, or the present.</param>
    public static TimeSpent Of(IReadOnlyList<TaskRow> members, DateTimeOffset from, DateTimeOffset until)
    {
        if (members.Count == 0) return TimeSpent.None.FilledTo(until - from);
        var anew = members[0].Attempts.OrEmpty()
            .Where(one => one.GangStart != 0 && CheckpointReads.HasResumed(members, one) == false)
            .Select(one => one.GangStart).ToHashSet();
        var all = members.Select(row => (Row: row, Time: TaskTime.Of(row, until, anew))).ToList();

        // Members that never save get their state from the others. An elastic gang resumes from its first member.
        var isElastic = members[0].Current is { Members: > 0 };
        var savers = all.Where(member => !isElastic && member.Row.Attempts.OrEmpty().Any(HasSet))
            .DefaultIfEmpty(all[0]).ToList();

        // Sets with times are restored as one save, in which the other members may have only logs.
        var isOneFolder = !SetSpan.Of(savers[0].Row).IsDefault;
        var (lead, time) = isOneFolder ? savers[0] : savers.MaxBy(member => member.Time.Redone);

        // The gang computes until its last member ends.
        if (lead is { Phase: TaskPhase.Succeeded, EndedAt: { } ended } && !isElastic)
        {
            var rest = Math.Max(0, (members.Max(row => row.EndedAt ?? until) - ended).TotalSeconds);
            var hasFailed = members.Any(row => row.EndedAt is not null && row.Phase != TaskPhase.Succeeded);
            time = time.Plus(hasFailed ? new TimeSpent { Redone = rest } : new TimeSpent { Kept = rest });
        }

        // Another member may be the only one that reports steps, or that has noticed a stall.
        var stalled = Math.Min(all.Max(member => member.Time.Stalled) - time.Stalled, time.Computed);
        time = Deduct(time, stalled, Math.Max(0, stalled - time.Redone)) with { Stalled = time.Stalled + stalled };
        var startup = time.Startup > 0 ? 0 : Math.Min(all.Max(member => member.Time.Startup), time.Computed);
        time = Deduct(time, startup, Math.Min(startup, time.Kept));
        return time.Plus(new TimeSpent { Starting = startup, Startup = startup }).FilledTo(until - from);
    }

    /// <summary>A success uploads whatever the folder holds, which need not be a save.</summary>
    private static bool HasSet(AttemptRecord attempt) =>
        (attempt.End?.Cause == AttemptEndCause.Completed ? attempt.RestoredFrom : attempt.LastCheckpoint) is not null;

    private static TimeSpent Deduct(TimeSpent time, double seconds, double fromKept) => time with
    {
        Kept = Math.Max(0, time.Kept - fromKept),
        Redone = Math.Max(0, time.Redone - (seconds - fromKept)),
    };
}
