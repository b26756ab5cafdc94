using System.Collections.Immutable;
using Lepton.Client.Wire;

namespace Lepton.Cli.Tuning;

/// <summary>What <c>lepton tune</c> has read of a region, and what <c>--save</c> writes.</summary>
internal sealed record History
{
    public required string Region { get; init; }

    public required SchedulingSettings Scheduling { get; init; }

    /// <summary>The fields of <c>planning</c> that differ from their defaults, as a region file writes them.</summary>
    public required ImmutableSortedDictionary<string, string> Planning { get; init; }

    public required ImmutableArray<NodeDetail> Nodes { get; init; }

    public required ImmutableArray<HistoryJob> Jobs { get; init; }
}

/// <summary>A job with those of its tasks that ran in the region.</summary>
internal sealed record HistoryJob
{
    public required string Id { get; init; }

    public string? Team { get; init; }

    public required DateTimeOffset SubmittedAt { get; init; }

    public DateTimeOffset? EndedAt { get; init; }

    public required string Spec { get; init; }

    public required ImmutableArray<HistoryTask> Tasks { get; init; }
}

/// <summary>How long a task held its resources.</summary>
internal sealed record HistoryTask
{
    public required string Group { get; init; }

    /// <summary>Of a task that still runs, the time so far.</summary>
    public required double Seconds { get; init; }

    /// <summary>The part of <see cref="Seconds"/> that belongs to attempts which were preempted or moved.</summary>
    public double PreemptedSeconds { get; init; }

    public required bool Completed { get; init; }

    /// <summary>Null in a history of 0.2.0, where the spec decides.</summary>
    public bool? KeptCheckpoint { get; init; }

    /// <summary>The last report of its program; null if it reported no steps.</summary>
    public WorkProgress? Progress { get; init; }

    /// <summary>Null in a history of 0.2.0.</summary>
    public IReadOnlyList<HistoryAttempt>? Attempts { get; init; }
}

/// <summary>When and where an attempt ran.</summary>
internal sealed record HistoryAttempt(DateTimeOffset StartedAt, double Seconds, string? Node, bool Preempted);
