using System.Collections.Immutable;

namespace Lepton.Client.Wire;

/// <summary>A spec that is submitted at each due time of a cron expression.</summary>
public sealed record ScheduleDetail
{
    /// <summary>It begins with the region that owns the schedule. Every call takes it in place of the name.</summary>
    public required string Id { get; init; }

    public required string Name { get; init; }

    public required string Team { get; init; }

    /// <summary>The person or key that made it, and so its jobs. Absent if that was before version 0.4.0.</summary>
    public string? User { get; init; }

    /// <summary>Active, Paused or Removed.</summary>
    public required string State { get; init; }

    public required string Cron { get; init; }

    public required string TimeZone { get; init; }

    /// <summary>skip, wait, replace or allow.</summary>
    public required string Overlap { get; init; }

    /// <summary>latest, all or skip.</summary>
    public required string Missed { get; init; }

    /// <summary>region or buddy.</summary>
    public required string Durability { get; init; }

    /// <summary>The next five due times, in the schedule's time zone. Only an active schedule has them.</summary>
    public required ImmutableArray<DateTimeOffset> NextTimes { get; init; }

    /// <summary>The latest runs, newest first. A list of schedules has one run of each.</summary>
    public required ImmutableArray<ScheduleRun> Runs { get; init; }

    /// <summary>Why a time that is due has no job yet.</summary>
    public string? Message { get; init; }

    /// <summary>refused, missed or blocked while its due times get no job. The message has the cause.</summary>
    public string? Failure { get; init; }

    public required DateTimeOffset ChangedAt { get; init; }

    public required string ChangedBy { get; init; }

    /// <summary>The spec in canonical YAML. A list of schedules leaves it out.</summary>
    public string? Spec { get; init; }

    /// <summary>What the submitter of the spec should know.</summary>
    public ImmutableArray<string>? Notes { get; init; }
}

/// <summary>What became of a due time, or of a request to run a schedule now.</summary>
public sealed record ScheduleRun
{
    public required DateTimeOffset DueAt { get; init; }

    /// <summary>Submitted, Skipped, Missed or Refused.</summary>
    public required string Outcome { get; init; }

    public string? Job { get; init; }

    /// <summary>The state of the job. It is absent if the job has expired, or its region does not answer.</summary>
    public string? JobState { get; init; }

    public string? Message { get; init; }
}
