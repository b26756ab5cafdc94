using System.Collections.Immutable;

namespace Lepton.Client.Wire;

/// <summary>A queue of a region as it stands now.</summary>
public sealed record QueueDetail
{
    public required string Name { get; init; }

    public required string Region { get; init; }

    /// <summary>Its cohort, whose queues lend each other what they do not use; absent: none.</summary>
    public string? Parent { get; init; }

    public required int Weight { get; init; }

    /// <summary>
    /// Part of the region that it holds of the resource it holds most of, divided by its weight. The smallest goes
    /// next.
    /// </summary>
    public required double Share { get; init; }

    /// <summary>The part of <see cref="Share"/> that stands for what it held lately; absent: none does.</summary>
    public double? RecentShare { get; init; }

    /// <summary>Tasks that wait in it.</summary>
    public required int Waiting { get; init; }

    /// <summary>When the oldest job was submitted of which a task waits; absent: none waits.</summary>
    public DateTimeOffset? OldestWaitingSince { get; init; }

    public required ImmutableArray<QueueAmount> Amounts { get; init; }

    /// <summary>The only teams whose tasks run in it; empty: all. Absent if the region is of version 0.1.0.</summary>
    public ImmutableArray<string>? Teams { get; init; }

    /// <summary><c>fifo</c> or <c>shortestFirst</c>.</summary>
    public string? Order { get; init; }

    /// <summary>With <c>shortestFirst</c>, the wait after which a job goes first.</summary>
    public double? MaxWaitSeconds { get; init; }
}

/// <summary>
/// What a queue holds of one kind of resource: <c>cpu</c> in thousandths of a core, <c>memory</c> in bytes, devices in
/// thousandths.
/// </summary>
public sealed record QueueAmount
{
    public required string Kind { get; init; }

    public required long Held { get; init; }

    /// <summary>Its own quota; absent: not limited.</summary>
    public long? Quota { get; init; }

    /// <summary>The quota of the whole fleet, of which <see cref="Quota"/> is a share; absent: there is none.</summary>
    public long? FleetQuota { get; init; }

    /// <summary>The most it could hold, borrowed included; absent: not limited.</summary>
    public long? Most { get; init; }

    /// <summary>What it holds beyond its own quota.</summary>
    public required long Borrowed { get; init; }
}
