using System.Collections.Immutable;

namespace Lepton.Client.Wire;

/// <summary>What ran on which node within a span of time, and what is reserved now.</summary>
public sealed record FleetTimeline
{
    public required DateTimeOffset From { get; init; }

    public required DateTimeOffset To { get; init; }

    /// <summary>The jobs that the attempts and reservations name.</summary>
    public required ImmutableArray<TimelineJob> Jobs { get; init; }

    public required ImmutableArray<TimelineAttempt> Attempts { get; init; }

    public required ImmutableArray<TimelineReservation> Reservations { get; init; }

    /// <summary>True if a region has more attempts than it reports. Those that ended first are left out.</summary>
    public required bool Truncated { get; init; }

    /// <summary>The regions whose jobs are left out.</summary>
    public ImmutableArray<MissingRegion>? Missing { get; init; }
}

/// <summary>A job in a timeline.</summary>
public sealed record TimelineJob
{
    public required string Id { get; init; }

    public required string Name { get; init; }

    public required string Team { get; init; }

    public required string Queue { get; init; }
}

/// <summary>One run of a task on a node.</summary>
public sealed record TimelineAttempt
{
    public required string Job { get; init; }

    /// <summary>The index of its task.</summary>
    public required int Task { get; init; }

    /// <summary><c>region/name</c></summary>
    public required string Node { get; init; }

    /// <summary>A share of a device counts as a fraction.</summary>
    public required double Devices { get; init; }

    public required DateTimeOffset StartedAt { get; init; }

    /// <summary>Absent while it runs.</summary>
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>How it ended: Completed, Preempted, Migrated, ExitNonZero, ... Absent while it runs.</summary>
    public string? End { get; init; }
}

/// <summary>The capacity that one node keeps for a waiting task or gang.</summary>
public sealed record TimelineReservation
{
    public required string Job { get; init; }

    /// <summary><c>region/name</c></summary>
    public required string Node { get; init; }

    public required double Devices { get; init; }

    /// <summary>Absent if it is unknown or imminent.</summary>
    public DateTimeOffset? ExpectedStart { get; init; }
}
