using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

[GenerateSerializer, Alias("SchedulePhase")]
internal enum SchedulePhase
{
    Active,
    Paused,
    Removed,
}

[GenerateSerializer, Alias("ScheduledRunPhase")]
internal enum ScheduledRunPhase
{
    Submitting,
    Submitted,
    Skipped,
    Missed,
    Refused,
}

/// <summary>What became of a due time, or of a request to run now.</summary>
[GenerateSerializer, Immutable, Alias("ScheduledRun")]
internal sealed record ScheduledRun(
    [property: Id(0)] DateTimeOffset DueAt,
    [property: Id(1)] ScheduledRunPhase Phase,
    [property: Id(2)] JobId? Job = null,
    [property: Id(3)] string? Message = null);

/// <param name="Reason">One of the three constants.</param>
/// <param name="Unnotified">The webhooks that have not heard of it yet.</param>
[GenerateSerializer, Immutable, Alias("ScheduleFailure")]
internal sealed record ScheduleFailure(
    [property: Id(0)] string Reason,
    [property: Id(1)] string Message,
    [property: Id(2)] DateTimeOffset Since,
    [property: Id(3)] ImmutableArray<string> Unnotified)
{
    public const string Refused = "refused", Missed = "missed", Blocked = "blocked";
}

/// <summary>A spec that is submitted at each of its due times.</summary>
[GenerateSerializer, Immutable, Alias("ScheduleRow")]
internal sealed record ScheduleRow : Row
{
    public const string Kind = "schedule";
    public const string Prefix = Kind + "/";

    [Id(0)] public required JobId Id { get; init; }

    [Id(1)] public required JobSpec Spec { get; init; }

    [Id(2)] public SchedulePhase Phase { get; init; }

    /// <summary>The number of changes that users have made.</summary>
    [Id(3)] public long Version { get; init; }

    [Id(4)] public DateTimeOffset ChangedAt { get; init; }

    [Id(5)] public string ChangedBy { get; init; } = "";

    /// <summary>Every due time up to this one is decided. It only grows, also when a clock goes back.</summary>
    [Id(6)] public DateTimeOffset DecidedUntil { get; init; }

    /// <summary>The run whose submit is repeated until it is accepted or refused.</summary>
    [Id(7)] public ScheduledRun? Submitting { get; init; }

    /// <summary>The latest runs, newest first.</summary>
    [Id(8)] public ImmutableArray<ScheduledRun> Runs { get; init; } = [];

    /// <summary>The latest jobs that are not known to have ended, newest first.</summary>
    [Id(9)] public ImmutableArray<JobId> OpenJobs { get; init; } = [];

    /// <summary>Why no job can be submitted; null: there is no such problem.</summary>
    [Id(10)] public string? Problem { get; init; }

    /// <summary>Why its latest due times have no job; null: it works.</summary>
    [Id(860)] public ScheduleFailure? Failure { get; init; }

    /// <summary>A person's pause ends a failure. A schedule that has paused itself counts as failing.</summary>
    public string? FailureReason =>
        Phase != SchedulePhase.Active || Problem is null ? Failure?.Reason : ScheduleFailure.Blocked;

    public ScheduleRule Rule => Spec.Schedule!;

    public override string Key => KeyOf(Id);

    public override RowIndex Index =>
        new(Phase.ToString(), Phase != SchedulePhase.Removed, Spec.Tenant.Value, Spec.Queue, ChangedAt, Spec.Name);

    public static string KeyOf(JobId id) => $"{Prefix}{id}";
}
