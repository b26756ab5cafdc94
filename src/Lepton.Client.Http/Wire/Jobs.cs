using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Lepton.Client.Wire;

/// <summary>Answer to a submit: durable from now on.</summary>
public sealed record SubmitAccepted
{
    public required string Job { get; init; }

    public required string Name { get; init; }

    public required int Tasks { get; init; }

    /// <summary>True when this key had been accepted before: the first answer, nothing new was made.</summary>
    public required bool Replayed { get; init; }

    /// <summary>Where the job may be, in words; null: anywhere.</summary>
    public string? Residency { get; init; }

    /// <summary>The job that this one runs again; null: none.</summary>
    public string? RetryOf { get; init; }

    /// <summary>Tasks that succeeded there and do not run again.</summary>
    public int? TakenOver { get; init; }

    /// <summary>The tasks of a retry that resume from a checkpoint.</summary>
    public int? Resumed { get; init; }

    /// <summary>Absent unless the job has a deadline and estimates, and pools could run it on demand.</summary>
    public CostQuote? Quote { get; init; }

    /// <summary>What may mean something else than its author thinks, each a sentence that begins with the field; null: nothing.</summary>
    public ImmutableArray<string>? Notes { get; init; }
}

/// <summary>What a spec would become. Nothing is stored.</summary>
public sealed record SpecCheck
{
    public required string Kind { get; init; }

    public required string Name { get; init; }

    public required int Tasks { get; init; }

    public required ImmutableArray<SpecGroup> Groups { get; init; }

    /// <summary>The spec in canonical YAML.</summary>
    public required string Spec { get; init; }

    /// <summary>The only regions in which the job may be; null: anywhere.</summary>
    public ImmutableArray<string>? Residency { get; init; }

    /// <summary>What may mean something else than its author thinks, each a sentence that begins with the field; null: nothing.</summary>
    public ImmutableArray<string>? Notes { get; init; }

    /// <summary>The next five due times of a schedule, in its time zone.</summary>
    public ImmutableArray<DateTimeOffset>? NextTimes { get; init; }
}

/// <summary>A named task of a job and into how many tasks it is split.</summary>
public sealed record SpecGroup
{
    public required string Name { get; init; }

    public required int Tasks { get; init; }

    public required ImmutableArray<string> DependsOn { get; init; }

    public required TaskDemand Demand { get; init; }
}

/// <summary>A job in a list.</summary>
public record JobSummary
{
    /// <summary>Owner region and key: <c>us-east.01J...</c></summary>
    public required string Id { get; init; }

    public required string Name { get; init; }

    /// <summary>Active, Cancelling, Succeeded, Failed, Cancelled.</summary>
    public required string State { get; init; }

    public required int Tasks { get; init; }

    public required int Priority { get; init; }

    public required DateTimeOffset SubmittedAt { get; init; }

    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>Present: its region does not answer, and this was known of it then.</summary>
    public DateTimeOffset? LastHeardAt { get; init; }

    /// <summary>The person or key that made it. Absent if it was submitted before version 0.4.0.</summary>
    public string? User { get; init; }

    /// <summary>The sum over its unfinished groups. Absent: it has ended, or nothing is known.</summary>
    public WorkProgress? Progress { get; init; }

    /// <summary>True if it is active, but none of its tasks is placed. Otherwise absent.</summary>
    public bool? Waiting { get; init; }

    /// <summary>The estimated start of a job that is waiting. Absent: there is no estimate.</summary>
    public StartRange? Start { get; init; }

    /// <summary>The regions in which its tasks are placed now. Absent: none.</summary>
    public ImmutableArray<string>? Regions { get; init; }

    /// <summary>What its placed tasks hold, or else what its largest task or gang requests. Absent: none.</summary>
    public JobDevices? Devices { get; init; }

    /// <summary>Absent: it is not held.</summary>
    public JobHoldDetail? Hold { get; init; }
}

/// <summary>The devices of a job.</summary>
public sealed record JobDevices
{
    /// <summary>A share of a device counts as a fraction.</summary>
    public required double Count { get; init; }

    /// <summary>Empty if any model will do, or if the models are not known yet.</summary>
    public required ImmutableArray<string> Models { get; init; }
}

/// <summary>A job with its progress and the spec it was made from.</summary>
public sealed record JobDetail : JobSummary
{
    /// <summary>Absent unless the job has a deadline and estimates, and pools could run it on demand.</summary>
    [JsonPropertyOrder(2)]
    public CostQuote? Quote { get; init; }

    /// <summary>Why the job may miss its deadline, in words. Absent: nothing says so.</summary>
    [JsonPropertyOrder(2)]
    public string? DeadlineRisk { get; init; }

    /// <summary>How late its latest task was, or is so far. Absent: none has run on past its deadline.</summary>
    [JsonPropertyOrder(2)]
    public double? LateSeconds { get; init; }

    [JsonPropertyOrder(1)]
    public required string Kind { get; init; }

    [JsonPropertyOrder(1)]
    public required string Owner { get; init; }

    [JsonPropertyOrder(1)]
    public required string Queue { get; init; }

    [JsonPropertyOrder(1)]
    public required ImmutableSortedDictionary<string, string> Labels { get; init; }

    [JsonPropertyOrder(1)]
    public required ImmutableArray<JobGroup> Groups { get; init; }

    [JsonPropertyOrder(1)]
    public string? Message { get; init; }

    /// <summary>The job that this one runs again; null: none.</summary>
    [JsonPropertyOrder(1)]
    public string? RetryOf { get; init; }

    /// <summary>Canonical YAML; submits again as it is.</summary>
    [JsonPropertyOrder(1)]
    public required string Spec { get; init; }

    /// <summary>Retention leaves the job, its outputs, checkpoints and logs alone. Absent: it does not.</summary>
    public bool? Kept { get; init; }

    /// <summary>When retention removes the job and its outputs. Absent: no rule will.</summary>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>The parts of it that were deleted, oldest first. Absent: none.</summary>
    public ImmutableArray<JobDeletion>? Deleted { get; init; }

    /// <summary>The other jobs that it still waits for. Absent: none.</summary>
    public ImmutableArray<string>? WaitsFor { get; init; }

    /// <summary>The newest 20 failures of its gangs, oldest first. Absent: none.</summary>
    public ImmutableArray<JobIncident>? Incidents { get; init; }

    /// <summary>The webhooks that its spec names. Absent: none.</summary>
    public ImmutableArray<JobWebhook>? Webhooks { get; init; }

    /// <summary>The prefixes under which its tasks publish outputs, with <c>${index}</c>. Absent: none.</summary>
    public ImmutableArray<string>? OutputsTo { get; init; }

    /// <summary><c>buddy</c> for a job that a second region takes over. Absent: it is lost with its owner.</summary>
    public string? Durability { get; init; }

    /// <summary>The region that stands in for its owner. Absent: the owner holds it.</summary>
    public string? HeldBy { get; init; }

    /// <summary>The team that submitted it.</summary>
    public string? Team { get; init; }
}

/// <summary>Progress of one named task of a job. What is in no count is pending or in flight.</summary>
public sealed record JobGroup
{
    public required string Name { get; init; }

    /// <summary>The roles of its gang. Absent if the spec names none.</summary>
    public ImmutableArray<JobRole>? Roles { get; init; }

    public required int Total { get; init; }

    public required int Succeeded { get; init; }

    public required int Failed { get; init; }

    public required int Cancelled { get; init; }

    /// <summary>Copies of which another one counts. Absent: none.</summary>
    public int? Superseded { get; init; }

    /// <summary>False while it waits for groups it depends on.</summary>
    public required bool Ready { get; init; }

    /// <summary>How many of its tasks run at a time. Absent: the job sets no size.</summary>
    public ElasticState? Elastic { get; init; }

    /// <summary>The items that its tasks share out. Absent: it is no map.</summary>
    public MapProgress? Map { get; init; }

    /// <summary>Those of the succeeded tasks that were stopped early. Absent: none.</summary>
    public int? StoppedEarly { get; init; }

    /// <summary>Absent: no ended task of it was measured.</summary>
    public GroupUsage? Usage { get; init; }
}

/// <summary>The size of an elastic task.</summary>
public sealed record ElasticState
{
    /// <summary>This many run like any other work.</summary>
    public required int Min { get; init; }

    /// <summary>Up to this many run while no other work waits for capacity.</summary>
    public required int Max { get; init; }

    /// <summary>How many are placed or running. Absent if the job has ended or its region is unreachable.</summary>
    public int? Size { get; init; }

    /// <summary>Why there are not more. Absent: there are as many as may be, or nothing more to start.</summary>
    public string? Why { get; init; }
}

/// <summary>The result of a move: the target has a reservation, and the work checkpoints and stops.</summary>
public sealed record MoveAccepted
{
    public required string Id { get; init; }

    public required string From { get; init; }

    public required string To { get; init; }

    /// <summary>Indexes of what moves: the task, or all members of its gang.</summary>
    public required ImmutableArray<int> Tasks { get; init; }

    /// <summary>Seconds that it has to save what it has done.</summary>
    public required double GraceSeconds { get; init; }
}

/// <summary>How many tasks of a job are where, and how long it may still take.</summary>
public sealed record JobProgress
{
    public required string Job { get; init; }

    /// <summary>Active, Cancelling, Succeeded, Failed, Cancelled.</summary>
    public required string State { get; init; }

    public required int Tasks { get; init; }

    public required int Waiting { get; init; }

    /// <summary>Placed, and not over.</summary>
    public required int Running { get; init; }

    public required int Succeeded { get; init; }

    public required int Failed { get; init; }

    public required int Cancelled { get; init; }

    /// <summary>Copies of which another one counts. Absent: none.</summary>
    public int? Superseded { get; init; }

    /// <summary>Of all these, those that have run more than once.</summary>
    public required int Retried { get; init; }

    /// <summary>An estimate at the current parallelism. Absent if the job has ended or there is none.</summary>
    public double? SecondsLeft { get; init; }
}

/// <summary>Answer to a cancel: the wish is durable, the tasks end later.</summary>
public sealed record CancelAccepted
{
    public required string Id { get; init; }

    public required string Kind { get; init; }

    public required bool Force { get; init; }

    /// <summary>How many tasks are asked to end, where they were chosen by state.</summary>
    public int? Tasks { get; init; }
}
