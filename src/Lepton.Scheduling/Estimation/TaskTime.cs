using Lepton.Model;

namespace Lepton.Scheduling.Estimation;

/// <summary>Sums up the attempts of a task. Work stays kept until an attempt resumes from before it.</summary>
internal static class TaskTime
{
    /// <summary>The time of all attempts, without the waiting between them.</summary>
    /// <param name="anew">The starts at which its gang did not resume.</param>
    public static TimeSpent Of(TaskRow row, DateTimeOffset now, HashSet<long>? anew = null) =>
        Sum(row, row.Attempts.OrEmpty().Length, now, anew);

    /// <summary>The value of <see cref="TaskRow.DroppedTime"/> once the row has dropped its oldest attempt.</summary>
    public static TimeSpent WithOldest(TaskRow row, DateTimeOffset now) => Sum(row, 1, now);

    /// <summary>The time between the last two checkpoints or ends of a task that has an attempt.</summary>
    /// <remarks>Its kept time is negative if the task has gone back to an older checkpoint.</remarks>
    public static TimeSpent LastInterval(TaskRow row)
    {
        var last = row.Current!.Checkpoints.OrEmpty().Length + (row.Current.End is null ? 0 : 1);
        return AtMark(row, last).Plus(AtMark(row, Math.Max(0, last - 1)), -1);
    }

    /// <summary>Mark 0 is the end of the previous attempt. The current one's checkpoints and its end follow.</summary>
    private static TimeSpent AtMark(TaskRow row, int mark)
    {
        var (current, attempts) = (row.Current!, row.Attempts[..^1]);
        var until = attempts.LastOrDefault()?.End?.EndedAt ?? row.SubmittedAt;
        if (mark > current.Checkpoints.OrEmpty().Length)
        {
            (attempts, until) = (row.Attempts, current.End!.EndedAt);
        }
        else if (mark > 0)
        {
            var set = current.Checkpoints[mark - 1];
            var end = AttemptEnd.Bare(AttemptEndCause.Completed, "", set.SavedAt) with
            {
                StartedAt = KeptRun.StartOf(current), Stalled = set.Stalled,
            };
            (attempts, until) = (attempts.Add(current with { End = end, Paused = set.Paused }), set.SavedAt);
        }

        return Of(row with { Attempts = attempts }, until).FilledTo(until - row.SubmittedAt);
    }

    /// <summary>Sums up the oldest attempts. The later ones still decide how much of their work is kept.</summary>
    private static TimeSpent Sum(TaskRow row, int count, DateTimeOffset now, HashSet<long>? anew = null)
    {
        var attempts = row.Attempts.OrEmpty();
        var sum = row.DroppedTime ?? TimeSpent.None;
        var keptBy = new Dictionary<string, double>(StringComparer.Ordinal);
        for (var i = 0; i < attempts.Length; i++)
        {
            var attempt = attempts[i];
            var until = i + 1 < attempts.Length ? attempts[i + 1].LeasedAt : row.EndedAt ?? now;
            if (attempt.End is null && row.Run is { IsSetupOnly: true })
            {
                attempt = attempt with { End = AttemptEnd.Bare(AttemptEndCause.SetUp, "", until) };
            }

            var time = new AttemptTime(attempt, row.Task.Owner, until);
            if (time.HasStarted && !row.SavesToVolume)
            {
                var startedOver = attempt.StartedOver || anew?.Contains(attempt.GangStart) == true;
                var from = startedOver ? null : attempt.RestoredFrom;
                sum = sum.RolledBackTo(from is null ? 0 : keptBy.GetValueOrDefault(from, sum.Kept));
            }

            if (i >= count) continue;
            if (attempt.RestoredFrom is { } inherited) keptBy.TryAdd(inherited, sum.Kept);
            foreach (var set in attempt.Checkpoints.OrEmpty())
            {
                keptBy[set.Reference] = sum.Kept + time.SavedBy(set.SavedAt, set);
            }

            if (attempt.End?.CheckpointRef is { } final) keptBy[final] = sum.Kept + time.Saved;
            sum = sum.Plus(time.Split(row.SavesToVolume));
        }

        return sum;
    }
}
