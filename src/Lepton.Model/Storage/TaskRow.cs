using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>One attempt in a task's record.</summary>
[GenerateSerializer, Immutable, Alias("AttemptRecord")]
public sealed record AttemptRecord(
    [property: Id(0)] int Number,
    [property: Id(1)] RegionId Region,
    [property: Id(2)] NodeId? Node,
    [property: Id(3)] DateTimeOffset LeasedAt,
    [property: Id(4)] AttemptEnd? End)
{
    /// <summary>The devices chosen for it in this region; empty: none, or another region chose.</summary>
    [Id(5)] public ImmutableArray<DeviceGrant> Devices { get; init; } = [];

    /// <summary>Run time that was expected when it was placed; what it really took is in <see cref="End"/>.</summary>
    [Id(6)] public TimeSpan? ExpectedRun { get; init; }

    /// <summary>The newest sets of checkpoint files that left its node while it ran, newest last.</summary>
    [Id(7)] public ImmutableArray<KeptCheckpoint> Checkpoints { get; init; } = [];

    /// <summary>The set that it went on from; null: it began anew.</summary>
    [Id(8)] public string? RestoredFrom { get; init; }

    /// <summary>What was said of its start while it waited; null: nothing.</summary>
    [Id(9)] public ForetoldStart? Foretold { get; init; }

    /// <summary>
    /// Members with which its elastic gang began this time; 0: its gang has one size, or it is of none.
    /// </summary>
    [Id(20)] public int Members { get; init; }

    /// <summary>The length of its pauses, as far as its node reported them while it ran.</summary>
    [Id(21)] public TimeSpan Paused { get; init; }

    /// <summary>When another region was last allowed to resume it, or to start it late; null: never.</summary>
    [Id(22)] public DateTimeOffset? ResumedAt { get; init; }

    /// <summary>When the end of its last pause was reported.</summary>
    [Id(440)] internal DateTimeOffset? ThawedAt { get; init; }

    /// <summary>Its job has stopped it because a member of its gang has failed.</summary>
    [Id(441)] internal bool IsStoppedForFailure { get; init; }

    /// <summary>The estimated price for its job's budget, while its region has reported no rate.</summary>
    [Id(23)] internal long UsdMicrosPerHour { get; init; }

    /// <summary>The same if its node is a spot node, which only the region where it runs knows beforehand.</summary>
    [Id(221)] internal long SpotUsdMicrosPerHour { get; init; }

    /// <summary>Its node has said that it is a spot node.</summary>
    [Id(222)] internal bool IsOnSpot { get; init; }

    /// <summary>Null: its region has not reported one, or a report can derive it from the devices.</summary>
    [Id(240)] internal AttemptRate? Rate { get; init; }

    [Id(480)] internal AttemptTiming? Timing { get; init; }

    /// <summary>Whether its start is stored. Other attempts save that write.</summary>
    [Id(241)] internal bool RecordsStart { get; init; }

    [Id(242)] internal DateTimeOffset? StartedAt { get; init; }

    /// <summary>Is equal for the attempts of one start of a gang; 0 for other attempts.</summary>
    [Id(481)] internal long GangStart { get; init; }

    /// <summary><see cref="RestoredFrom"/> is the set of another member of its elastic gang.</summary>
    [Id(482)] internal bool HasForeignSet { get; init; }

    /// <summary>See <see cref="RunSpec.IsSetupOnly"/>.</summary>
    [Id(483)] internal bool IsSetupOnly { get; init; }

    /// <summary>See <see cref="RunSpec.RestoreNote"/>. Only the first member of a gang stores it.</summary>
    [Id(484)] internal string? RestoreNote { get; init; }

    /// <summary>What its node has charged, if it reported that only after the attempt was declared lost.</summary>
    [Id(1040)] internal DateTimeOffset? RanUntil { get; init; }

    internal CheckpointRead Read => (Timing?.Read ?? default).Then(End?.Read);

    /// <summary>The newest set of its own files, which it has saved or was given.</summary>
    internal string? LastCheckpoint => End?.CheckpointRef ?? Checkpoints.OrEmpty().LastOrDefault()?.Reference
        ?? (HasForeignSet ? null : RestoredFrom);

    /// <summary>It began anew despite its checkpoint. For a gang, see <see cref="CheckpointReads"/>.</summary>
    internal bool StartedOver => Timing is { StartedOver: true } || End?.Progress is { StartedOver: true }
        || (GangStart == 0 && Read == CheckpointRead.Unread);

    internal long HourlyUsdMicros => Rate?.UsdMicrosPerHour ?? (IsOnSpot ? SpotUsdMicrosPerHour : UsdMicrosPerHour);

    /// <summary>The time from which the attempt is charged; null: it is not known to have run.</summary>
    internal DateTimeOffset? ChargedFrom => End switch
    {
        null => RecordsStart ? StartedAt : LeasedAt,
        { StartedAt: null, Cause: AttemptEndCause.LeaseExpired or AttemptEndCause.NodeLost } => StartedAt,
        _ => End.StartedAt,
    };

    /// <summary>The time until which the attempt is charged; null: it has not ended.</summary>
    internal DateTimeOffset? ChargedUntil =>
        End?.Cause == AttemptEndCause.LeaseExpired ? RanUntil ?? End.ChargedUntil : End?.ChargedUntil;

    /// <summary>The attempt only built the environment, or tried to.</summary>
    internal bool WasSetup => End?.Cause is AttemptEndCause.SetUp or AttemptEndCause.SetupFailed;
}

/// <summary>The first thing that was said of when a task starts.</summary>
/// <param name="SaidAt">When it was said.</param>
/// <param name="Start">The latest moment at which it was to start.</param>
[GenerateSerializer, Immutable, Alias("ForetoldStart")]
public sealed record ForetoldStart([property: Id(0)] DateTimeOffset SaidAt, [property: Id(1)] DateTimeOffset Start);

/// <summary>
/// A task from its first dispatch on: its attempts and its single terminal outcome. Never dispatched = no row.
/// </summary>
[GenerateSerializer, Immutable, Alias("TaskRow")]
public sealed record TaskRow : Row
{
    [Id(0)] public required TaskId Task { get; init; }

    [Id(1)] public required TenantId Tenant { get; init; }

    [Id(2)] public required string Name { get; init; }

    [Id(3)] public required TaskPhase Phase { get; init; }

    /// <summary>The attempt epoch: number of the newest attempt.</summary>
    [Id(4)] public required int Attempt { get; init; }

    /// <summary>Newest last; limited to <see cref="AttemptsKept"/>.</summary>
    [Id(5)] public required ImmutableArray<AttemptRecord> Attempts { get; init; }

    [Id(6)] public required DateTimeOffset SubmittedAt { get; init; }

    [Id(7)] public DateTimeOffset? EndedAt { get; init; }

    /// <summary>Retries counted against the policy.</summary>
    [Id(8)] public int Retries { get; init; }

    /// <summary>Those of <see cref="Retries"/> that were used before the last progress.</summary>
    [Id(440)] internal int RetriesBeforeProgress { get; init; }

    /// <summary>How often its program has asked for another attempt.</summary>
    [Id(971)] internal int Requeues { get; init; }

    /// <summary>How far the checkpoints of its ended attempts have come; null if they kept none.</summary>
    [Id(441)] internal ProgressMark? Mark { get; init; }

    /// <summary>The time of the progress, its own or its gang's, that it knew at its last failure.</summary>
    [Id(442)] internal DateTimeOffset? RenewedFor { get; init; }

    [Id(9)] public DateTimeOffset NotBefore { get; init; }

    [Id(10)] public bool CancelAsked { get; init; }

    [Id(11)] public string Message { get; init; } = "";

    /// <summary>What to run, kept while the task is live so that an owed offer can be repeated after a crash.</summary>
    [Id(12)] public RunSpec? Run { get; init; }

    [Id(13)] public Epoch RegionEpoch { get; init; }

    [Id(14)] public long Order { get; init; }

    [Id(15)] public string Queue { get; init; } = "default";

    /// <summary>
    /// What its run times are told of: who runs what, as <c>tenant/job/group</c>. Empty in old records.
    /// </summary>
    [Id(16)] public string Class { get; init; } = "";

    /// <summary>The task of an earlier job that ran, and whose outcome this is; null: it runs itself.</summary>
    [Id(17)] public TaskId? TakenFrom { get; init; }

    /// <summary>Its scores at the rungs of early stopping. The first score of a rung stands.</summary>
    [Id(18)] public ImmutableArray<double> Rungs { get; init; }

    /// <summary>Why it is, or was, stopped early; null: it was not.</summary>
    [Id(19)] public string? StoppedEarly { get; init; }

    /// <summary>The memory that it asks since an attempt ran out of it; 0: what its spec says.</summary>
    [Id(20)] public long RaisedMemory { get; init; }

    /// <summary>It has failed because its set-up fails everywhere.</summary>
    [Id(21)] public bool HasFailedSetup { get; init; }

    /// <summary>Of a buddy job, the checkpoints that are in two regions, newest first.</summary>
    [Id(22)] internal ImmutableArray<CheckpointStep> CopiedCheckpoints { get; init; }

    /// <summary>Of a buddy job, the holder that counts <see cref="RegionEpoch"/>: since when it holds.</summary>
    [Id(23)] internal Epoch HeldSince { get; init; }

    /// <summary>What became of the order to publish its outputs; null: there was none yet.</summary>
    [Id(220)] internal Publication? Publication { get; init; }

    /// <summary>What its ended attempts have cost the budget of its job.</summary>
    [Id(230)] internal double SpentUsdMicros { get; init; }

    /// <summary>The run time that the checkpoints of its ended attempts keep, if it has a deadline.</summary>
    [Id(221)] internal TimeSpan KeptRun { get; init; }

    /// <summary>How long after its soft deadline it has ended; null: it has not, or was cancelled.</summary>
    [Id(2080)] internal TimeSpan? LateBy { get; init; }

    /// <summary>The time of the attempts that were dropped from <see cref="Attempts"/>, without waiting.</summary>
    [Id(480)] internal TimeSpent? DroppedTime { get; init; }

    /// <summary>Its work is kept outside its checkpoints: on a volume, or as the results of a map.</summary>
    [Id(481)] internal bool SavesToVolume { get; init; }

    /// <summary>The goodput metric leaves out replicas, and all members of a gang but the first.</summary>
    [Id(482)] internal bool IsUnmetered { get; init; }

    /// <summary>What its attempts have achieved, except one that runs or has ended the task; null: nothing.</summary>
    [Id(310)] internal WorkDone? Done { get; init; }

    /// <summary>See <see cref="TaskSettled.IsPartial"/>.</summary>
    [Id(311)] internal bool IsPartialRun { get; init; }

    /// <summary>The working files of the attempts that the record has dropped, newest first.</summary>
    [Id(2220)] internal ImmutableArray<ArtifactRef> EarlierWorkingFiles { get; init; }

    /// <summary>
    /// The sets that lost nodes have sent late, newest first. A workspace or notebook has gone on without them, so no
    /// later save has their changes or replaces them.
    /// </summary>
    [Id(2221)] internal ImmutableArray<string> LateSaves { get; init; }

    /// <summary>Attempts a record keeps; older ones are dropped, the count goes on.</summary>
    public const int AttemptsKept = 20;

    public AttemptRecord? Current => Attempts.IsDefaultOrEmpty ? null : Attempts[^1];

    /// <summary>It has exited with 0, which is a success only if its gang does not start again.</summary>
    internal bool AwaitsGang => Phase == TaskPhase.Stopping && Current?.End is not null;

    /// <summary>The metrics of the newest attempt that has ended. They include those of earlier attempts.</summary>
    internal ImmutableArray<MetricValue> Metrics =>
        (Current?.End ?? (Attempts.OrEmpty() is [.., var before, _] ? before.End : null))?.Metrics.OrEmpty() ?? [];

    /// <summary>
    /// References of the sets that its attempts left or began from, newest first.
    /// A set that a later attempt has found damaged, or has rejected, is left out.
    /// </summary>
    public IEnumerable<string> CheckpointsNewestFirst()
    {
        var damaged = ImmutableList<string?>.Empty;
        var isCleared = false;
        foreach (var attempt in Attempts.OrEmpty().Reverse())
        {
            isCleared |= attempt.End?.Restore == RestoreVerdict.Cleared;
            if (isCleared && attempt.End?.Restore != RestoreVerdict.Rejected) continue;
            if (attempt.End is { DiscardsCheckpoint: true } && !isCleared) damaged = damaged.Add(attempt.RestoredFrom);
            isCleared = false;
            if (attempt.End?.CheckpointRef is { } last && !damaged.Contains(last)) yield return last;
            foreach (var set in attempt.Checkpoints.OrEmpty().Reverse())
            {
                if (!damaged.Contains(set.Reference)) yield return set.Reference;
            }

            if (attempt.RestoredFrom is { } began && !damaged.Contains(began)) yield return began;
        }

        if (Run?.RestoreFrom is { } from && !damaged.Contains(from)) yield return from;
    }

    /// <summary>
    /// The sets that can be downloaded although no restart uses them, newest first: what attempts have left, and what
    /// they could not load. Each stays until two later attempts have saved, except the <see cref="LateSaves"/>.
    /// </summary>
    internal IEnumerable<string> SetsNotResumed()
    {
        var (sets, saves) = (new List<string?>(), 0);
        foreach (var attempt in Attempts.OrEmpty().Reverse().TakeWhile(_ => saves < KeptCheckpoint.SetsKept))
        {
            sets.Add(attempt.End?.LeftFiles);
            if (attempt.End?.Restore == RestoreVerdict.Rejected) sets.Add(attempt.RestoredFrom);
            if (!attempt.Checkpoints.IsDefaultOrEmpty || attempt.End?.CheckpointWrittenAt is not null) saves++;
        }

        return sets.OfType<string>().Concat(LateSaves.OrEmpty()).Except(CheckpointsNewestFirst());
    }

    public override string Key => KeyOf(Task);

    public override RowIndex Index =>
        new(Phase.ToString(), !Phase.IsTerminal(), Tenant.Value, Queue, EndedAt ?? SubmittedAt, Name);

    public static string KeyOf(TaskId task) => $"task/{task.Job}/{task.Index:D8}";

    public static string PrefixOf(JobId job) => $"task/{job}/";
}
