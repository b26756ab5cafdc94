using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Lepton.Client;

/// <summary>What has happened to a job.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<JobEventKind>))]
public enum JobEventKind
{
    /// <summary>Events may be missing here. Read the jobs whose state matters to you.</summary>
    Gap,

    /// <summary>The job is stored.</summary>
    Submitted,

    /// <summary>An attempt of one of its tasks has been placed. Its program starts once the node is prepared.</summary>
    AttemptStarted,

    /// <summary>An attempt has ended. The task may get another.</summary>
    AttemptEnded,

    /// <summary>The job has ended well.</summary>
    Succeeded,

    /// <summary>The job has failed.</summary>
    Failed,

    /// <summary>The job has ended because it was cancelled.</summary>
    Cancelled,
}

/// <summary>One event of a job.</summary>
public sealed record JobEvent
{
    /// <summary>Names the place after this event, from which a later watch continues.</summary>
    public required string Cursor { get; init; }

    /// <summary>What has happened.</summary>
    public required JobEventKind Kind { get; init; }

    /// <summary>When it has happened.</summary>
    public required DateTimeOffset At { get; init; }

    /// <summary>The region that has recorded it.</summary>
    public string? Region { get; init; }

    /// <summary>The id of the job. A gap has none.</summary>
    public string? Job { get; init; }

    /// <summary>The name of the job, or of the task for an attempt.</summary>
    public string? Name { get; init; }

    /// <summary>The team of the job.</summary>
    public string? Team { get; init; }

    /// <summary>The id of an attempt's task.</summary>
    public string? Task { get; init; }

    /// <summary>The number of an attempt.</summary>
    public int? Attempt { get; init; }

    /// <summary>The node of an attempt. In another region than its job's, it may be unknown at the start.</summary>
    public string? Node { get; init; }

    /// <summary>Why an attempt has ended, such as Completed, ExitNonZero or Preempted.</summary>
    public string? Cause { get; init; }

    /// <summary>The exit code of an attempt's program.</summary>
    public int? ExitCode { get; init; }

    /// <summary>The reason of an end or a gap, in words.</summary>
    public string? Message { get; init; }

    /// <summary>The only regions that show its message. Absent: all do.</summary>
    public ImmutableArray<string>? Residency { get; init; }

    /// <summary>How long after its deadline the job or the task has ended. Absent: it was not late.</summary>
    public double? LateSeconds { get; init; }
}

/// <summary>Which events to watch.</summary>
public sealed record JobEventFilter
{
    /// <summary>One job, from its submit on. Null: all jobs that the caller may see, from now on.</summary>
    public string? Job { get; init; }

    /// <summary>The cursor of the last event that was handled. The watch begins after it.</summary>
    public string? After { get; init; }
}

/// <summary>Which events to read from one region.</summary>
public sealed record JobEventQuery
{
    /// <summary>The most seconds that a call waits.</summary>
    public const int LongestWaitSeconds = 20;

    /// <summary>One job, in the region that serves it. Without a cursor, its events begin with its submit.</summary>
    public string? Job { get; init; }

    /// <summary>The region to read, or with a job the region of the cursor. Null: the region that is called.</summary>
    public string? Region { get; init; }

    /// <summary>The cursor of an earlier page, or of one of its items.</summary>
    public string? Cursor { get; init; }

    /// <summary>Where to begin without a cursor and a job. Null: now.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>How long the server waits while there is no event.</summary>
    public int WaitSeconds { get; init; }
}

/// <summary>Events of one region, oldest first.</summary>
public sealed record JobEventPage
{
    /// <summary>The region whose events these are.</summary>
    public required string Region { get; init; }

    /// <summary>The events. Their cursors count in this region.</summary>
    public required ImmutableArray<JobEvent> Items { get; init; }

    /// <summary>Where the next call continues.</summary>
    public required string Cursor { get; init; }

    /// <summary>All regions of the fleet.</summary>
    public required ImmutableArray<string> Regions { get; init; }

    /// <summary>The server's time when the call began.</summary>
    public required DateTimeOffset At { get; init; }
}
