namespace Lepton.Agent.Checkpoints;

/// <summary>The checkpoint folder just before the stop signal.</summary>
/// <param name="At">By the clock of files.</param>
/// <param name="SeenAt">By the agent's clock.</param>
/// <param name="Open">The files that a process had open for writing.</param>
internal sealed record AtSignal(
    DateTimeOffset At, DateTimeOffset SeenAt, IReadOnlyList<CheckpointPart> Parts, List<CheckpointPart> Open);

/// <summary>Decides whether a program has ended in the middle of a save without a manifest.</summary>
/// <remarks>
/// A launcher exits by itself although the signal has killed its ranks. So an orderly exit proves a save only if
/// the files show that somebody has answered the signal.
/// </remarks>
/// <param name="signal">Null if the program was not stopped.</param>
/// <param name="isOrderly">The command has exited by itself, with 0 or after the signal.</param>
internal sealed class InterruptedSave(
    CheckpointFolder files, SaveWatch watch, AtSignal? signal, bool isOrderly, int? exitCode)
{
    private const string Half = "it was being written when the program ended";

    /// <summary>An open file that had not changed for so long was not in the middle of a write.</summary>
    private static readonly TimeSpan s_idle = TimeSpan.FromSeconds(1);

    /// <summary>The program has overwritten its last complete save before the upload.</summary>
    public required bool HasLostHeld { get; init; }

    /// <summary>The set that is used if the files are no complete save.</summary>
    public required CheckpointSet Fallback { get; init; }

    /// <summary>The command has exited with 0, or the programs below its shell have.</summary>
    private bool IsClean => exitCode is 0 or 128 + Native.SigTerm;

    /// <summary>Why the files are no complete save; null if they are one.</summary>
    /// <param name="every">The interval of uploads; null if the folder was not watched.</param>
    public string? Why(CheckpointSet set, DateTimeOffset endedAt, TimeSpan? every)
    {
        if (watch.IncompleteSince is null) return null;
        watch.Pause();
        var written = watch.Written.ToList();
        if (written.Find(part => files.IsWhole(part) == false).Name is { } cut) return $"'{cut}' is truncated";
        var answers = signal is null ? [] : set.Parts.Except(signal.Parts).Select(part => part.Name).ToHashSet();
        var open = signal?.Open.IntersectBy(written.Select(part => part.Name), part => part.Name).ToList() ?? [];
        var savedMore = answers.Except(open.Select(part => part.Name)).Any();
        if (files.Members is { } members)
        {
            var doubted = written.Where(part => members.IsOpen(part) && files.IsWhole(part) != true);
            if (isOrderly && savedMore) doubted = doubted.Where(part => signal!.At - part.WrittenAt < s_idle);
            if (members.KnownAt <= watch.ChangedAt || doubted.Any()) return Half;
        }

        if (!(isOrderly && savedMore) && open.Exists(part => !WasFinished(part, answers))) return Half;
        if (isOrderly && (signal is null || answers.Count > 0))
        {
            return !IsClean && watch.Pattern.LacksInNumberedFolder ? Half : null;
        }

        if (isOrderly && IsClean && !watch.IsUnfinished) return null;

        // A program that was killed soon after it had answered the signal may have had more to write.
        var quiet = TimeSpan.FromSeconds(Math.Min(5, every?.TotalSeconds / 20 ?? 0));
        if (answers.Count > 0 && (endedAt - watch.ChangedAt < quiet || watch.IsUnfinished)) return Half;
        var (hasFailed, hasSizes) = (signal is null && exitCode < 128, written.TrueForAll(watch.Pattern.HasFullSize));
        var looksWhole = hasFailed ? hasSizes || watch.HasPaused(endedAt) : hasSizes && watch.Pattern.IsAsUsual;
        if (looksWhole && !watch.IsUnfinished) return null;

        // Mere doubt must not cost the save before too. The folder is then kept as the user's own disk would be.
        var hasNoSave = Fallback.Parts.Sum(one => one.State.SizeBytes) * 4 < written.Sum(one => one.State.SizeBytes);
        var areClosed = (signal is not null && answers.Count == 0) || hasSizes || watch.HasPaused(endedAt);
        if ((HasLostHeld || watch.HasSkippedSave) && areClosed && (hasNoSave || !watch.IsUnfinished)) return null;

        // The time in which a launcher outlives its ranks is no pause of the program.
        var livedUntil = signal is null || answers.Count > 0 ? endedAt : signal.SeenAt;
        return watch.HasSettled(livedUntil, trustsFirst: signal is null || every is null) ? null : Half;
    }

    private bool WasFinished(CheckpointPart open, HashSet<string> answers) => files.IsWhole(open) == true
        || (isOrderly && answers.Contains(open.Name) && (IsClean || signal!.At - open.ChangedAt > s_idle));
}
