using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Scheduling.StateMachines.Jobs;

/// <summary>Small questions about records that may carry unset arrays.</summary>
internal static class Reading
{
    /// <summary>What the newest attempt of a record left behind.</summary>
    public static ImmutableArray<ArtifactRef> ArtifactsOfLast(this ImmutableArray<AttemptRecord> attempts) =>
        attempts.IsDefaultOrEmpty ? [] : attempts[^1].End?.Artifacts.OrEmpty() ?? [];

    /// <summary>The record is that of a comparison, which has found two results different.</summary>
    public static bool HasFoundDifferent(this TaskRow row) =>
        row is { Phase: TaskPhase.Succeeded, Current.End.ExitCode: Comparison.Different };

    /// <summary>What the record of an ended task tells its job.</summary>
    public static TaskEnded AsEnded(this TaskRow row) =>
        new(row.Task, row.Phase, row.Phase == TaskPhase.Succeeded ? row.Attempts.ArtifactsOfLast() : [], row.Message)
        {
            Differs = row.HasFoundDifferent(),
            Members = row.Current?.Members ?? 0,
            Metrics = row.Metrics,
            Rungs = row.Rungs,
            LateBy = row.LateBy,
            StoppedEarly = row.WasStoppedEarly(),
            HasFailedSetup = row.HasFailedSetup
                || row is { Phase: TaskPhase.Failed, Current.End.Cause: AttemptEndCause.SetupFailed },
            Peak = row.Attempts.OrEmpty().Aggregate(null, (PeakUsage? most, AttemptRecord a) => Max(most, a)),
        };

    public static bool WasStoppedEarly(this TaskRow row) => row is { Phase: TaskPhase.Succeeded, StoppedEarly: { } };

    /// <summary>How many of the newest attempts in a row have set a node up.</summary>
    public static int SetupsInARow(this TaskRow row) =>
        row.Run is null or { Template: { Setup: null, ReadsStores: false } }
        ? 0
        : row.Attempts.Reverse().Where(a => a.End?.Cause != AttemptEndCause.NotStarted).TakeWhile(a => a.WasSetup)
            .Count(a => a.End!.Cause == AttemptEndCause.SetUp);

    /// <summary>The newest checkpoint that any attempt of a record wrote, or what its last run began from.</summary>
    public static string? NewestCheckpoint(this TaskRow row) => row.CheckpointsNewestFirst().FirstOrDefault();

    private static PeakUsage? Max(PeakUsage? most, AttemptRecord attempt) =>
        attempt.WasSetup ? most : PeakUsage.Max(most, attempt.End?.Peak);
}
