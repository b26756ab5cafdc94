using Lepton.Model;
using Lepton.Scheduling.Estimation;
using Lepton.Scheduling.Queueing;

namespace Lepton.Scheduling.StateMachines.Regions.State;

/// <summary>A task or gang with a deadline, and what its checkpoints keep.</summary>
/// <param name="Index">Its first task.</param>
internal sealed record SpotUnit(FreshGroup Group, int Index, TimeSpan Kept = default)
{
    /// <summary>The run time from its checkpoint to its end, by the steps that its program reports.</summary>
    public TimeSpan? Reported { get; init; }

    /// <summary>Where its checkpoint lies, and the size for all members.</summary>
    public (RegionId? Region, long Bytes) Checkpoint { get; init; }

    /// <summary>How long it has run beyond its newest checkpoint.</summary>
    public TimeSpan Unsaved { get; init; }

    /// <summary>The waiting task or gang with most work left, which decides for all that wait of its group.</summary>
    /// <remarks>Often only the first member of a gang saves, so a member without a checkpoint says nothing.</remarks>
    public static SpotUnit Waiting(FreshGroup group, List<WaitingTask> again)
    {
        var size = Math.Max(1, group.Group.Template.GangSize);
        var hasFresh = group.Count >= size || again.Count == 0;
        return hasFresh
            ? new(group, group.Group.First)
            : again.GroupBy(task => (task.Task.Index - group.Group.First) / size).Select(Of).MinBy(unit => unit.Kept)!;

        SpotUnit Of(IEnumerable<WaitingTask> members) => new(
            group,
            members.First().Task.Index,
            members.Select(one => KeptOf(group, one.Task.Index, one.Done)).Where(kept => kept > TimeSpan.Zero)
                .DefaultIfEmpty().Min())
        {
            Reported = members.Select(one => TimeLeft(group, one.Done?.Progress, one.Done?.Progress?.Step)).Max(),
            Checkpoint = (
                members.Select(one => CheckpointProfile.RegionOf(one.RestoreFrom)).FirstOrDefault(at => at is not null),
                members.Sum(one => one.Checkpoint?.Bytes ?? 0)),
        };
    }

    /// <param name="members">In the order of their indexes.</param>
    public static SpotUnit Running(FreshGroup group, List<PlacedTask> members, DateTimeOffset now)
    {
        var first = members[0];
        var saver = members.Where(one => one.Saves.SavedAt is not null).MinBy(one => one.Saves.SavedAt) ?? first;
        var (before, started) = (KeptOf(group, saver.Task.Index, saver.Done), saver.StartedAt ?? now);
        var saved = saver.Saves.SavedAt > started ? saver.Saves.SavedAt.Value : started;
        var report = first.Reports.Progress;
        return new(group, first.Task.Index, before + KeptRun.Of(saved - started, hasResumed: before > TimeSpan.Zero))
        {
            Reported = TimeLeft(group, report, KeptRun.StepAt(saved, report) + StepsUntil(saved, report))
                ?? TimeLeft(group, first.Done?.Progress, first.Done?.Progress?.Step) - (saved - started),
            Checkpoint = (first.Region, members.Sum(one => one.Saves.Checkpoint?.Bytes ?? 0)),
            Unsaved = now > saved ? now - saved : TimeSpan.Zero,
        };
    }

    private static TimeSpan KeptOf(FreshGroup group, int index, WorkDone? done) =>
        group.Owner.Spot?.KeptOf(index) ?? done?.Kept ?? TimeSpan.Zero;

    /// <summary>The steps from a report to a later save.</summary>
    private static long StepsUntil(DateTimeOffset saved, StepProgress? report) =>
        (long)(Math.Max(0, (saved - report?.At)?.TotalSeconds ?? 0) * (report?.StepsPerSecond ?? 0));

    private static TimeSpan? TimeLeft(FreshGroup group, StepProgress? report, long? step) =>
        ((report?.Total ?? group.Group.Template.Speed?.Steps) - step) / report?.StepsPerSecond
            is >= 0 and < int.MaxValue and var seconds
            ? TimeSpan.FromSeconds(seconds)
            : null;
}
