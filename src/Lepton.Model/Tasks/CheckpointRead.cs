using Orleans;

namespace Lepton.Model;

/// <summary>Whether a program has read the checkpoint that it was given.</summary>
[GenerateSerializer, Alias("CheckpointRead")]
internal enum CheckpointRead
{
    /// <summary>It has read files, but that does not show a resume. This verdict replaces any other.</summary>
    Doubtful = -1,

    /// <summary>It was given none, or its agent does not report reads.</summary>
    None,
    NotYet,

    /// <summary>The agent may have missed a read.</summary>
    Unknown,

    /// <summary>It has saved without reading.</summary>
    Unread,
    Read,
}

/// <summary>Decides from the reads of its members whether a task or gang has resumed.</summary>
internal static class CheckpointReads
{
    /// <summary>The value of an attempt only grows, until it is doubtful.</summary>
    public static CheckpointRead Then(this CheckpointRead known, CheckpointRead? news) =>
        news is { } next && next.Replaces(known) ? next : known;

    public static bool Replaces(this CheckpointRead news, CheckpointRead known) =>
        known != CheckpointRead.Doubtful && (news > known || news == CheckpointRead.Doubtful);

    /// <summary>One member may read for all. Returns null if that is unknown.</summary>
    public static bool? HasRead(IEnumerable<CheckpointRead> members)
    {
        var reads = members.ToHashSet();
        if (reads.Contains(CheckpointRead.Read)) return true;
        reads.Remove(CheckpointRead.NotYet);
        return reads.SetEquals([CheckpointRead.Unread]) ? false : null;
    }

    /// <summary>Judges the start of a task or gang to which this attempt belongs. Returns null if unknown.</summary>
    public static bool? HasResumed(IReadOnlyList<TaskRow> members, AttemptRecord attempt)
    {
        List<AttemptRecord> start = attempt.GangStart == 0
            ? [attempt]
            : [.. members.SelectMany(row => row.Attempts).Where(one => one.GangStart == attempt.GangStart)];
        return start.Exists(one => one.StartedOver) ? false : HasRead(start.Select(one => one.Read));
    }

    /// <summary>The checkpoints that are kept beside the newest, as the program may have ignored them.</summary>
    public static IEnumerable<string> UnreadSets(TaskRow row) =>
        Restarts(row, one => one.StartedOver
                || one.Read is CheckpointRead.Unread or CheckpointRead.NotYet or CheckpointRead.Doubtful)
            .Select(one => one?.RestoredFrom).OfType<string>().Distinct().Take(KeptCheckpoint.SetsKept);

    /// <summary>The attempts that began anew, ordered by the work in the checkpoint that each was given.</summary>
    /// <remarks>The most work comes first. Null stands for the work since the last of them.</remarks>
    public static IEnumerable<AttemptRecord?> Restarts(TaskRow row, Func<AttemptRecord, bool> beganAnew)
    {
        var restarts = new List<(AttemptRecord? Attempt, double Seconds)>();

        // The work in the checkpoint of an earlier job is unknown, so it counts as the most.
        var seconds = row.Attempts.OrEmpty() is [{ RestoredFrom: not null }, ..] ? double.PositiveInfinity : 0;
        foreach (var attempt in row.Attempts.OrEmpty())
        {
            if (beganAnew(attempt))
            {
                restarts.Add((attempt, seconds));
                seconds = 0;
            }

            var ran = attempt.End?.RunTime ?? attempt.End?.EndedAt - attempt.Timing?.StartedAt;
            seconds += attempt.WasSetup ? 0 : ran?.TotalSeconds ?? 0;
        }

        restarts.Add((null, seconds));
        return restarts.OrderByDescending(one => one.Seconds).Select(one => one.Attempt);
    }
}
