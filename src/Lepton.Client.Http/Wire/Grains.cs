using System.Collections.Immutable;
using System.Text.Json;

namespace Lepton.Client.Wire;

/// <summary>The state of a grain as it is stored and as it is in memory. To read it wakes nothing.</summary>
public sealed record GrainDetail
{
    /// <summary>Region, Node, Task, Job or Seat.</summary>
    public required string Kind { get; init; }

    public required string Key { get; init; }

    /// <summary>The region that has it. A task that another region runs has a record there too.</summary>
    public required string Region { get; init; }

    /// <summary>Where it is active; absent: it is not, and has no memory.</summary>
    public string? Silo { get; init; }

    public DateTimeOffset? ActiveSince { get; init; }

    /// <summary>Version of the stored record; absent: nothing is stored.</summary>
    public long? ETag { get; init; }

    /// <summary>The stored row; absent: nothing is stored.</summary>
    public JsonElement? Stored { get; init; }

    /// <summary>The row in memory; absent: the grain is not active, or has no row yet.</summary>
    public JsonElement? Memory { get; init; }

    /// <summary>Messages that are stored with it until they are answered, and to whom.</summary>
    public required ImmutableArray<string> Owes { get; init; }

    /// <summary>The holds of an active region; absent for other grains.</summary>
    public ImmutableArray<GrainHold>? Holds { get; init; }

    /// <summary>Present in an inspection.</summary>
    public ImmutableArray<GrainFact>? Facts { get; init; }

    /// <summary>What the grain decides on, and its recent messages. Present when <see cref="Facts"/> is.</summary>
    public ImmutableArray<GrainTable>? Tables { get; init; }

    /// <summary>Present in an inspection of a job, task, node, region or coordinator.</summary>
    public GrainGraph? Graph { get; init; }
}

/// <summary>Nodes or quota that a region keeps for a task or gang until it starts.</summary>
public sealed record GrainHold
{
    /// <summary>The task, or the first member of the gang.</summary>
    public required string Task { get; init; }

    /// <summary>The amounts, the nodes and the quota, in words.</summary>
    public required string Capacity { get; init; }

    public required string Why { get; init; }

    /// <summary>The estimated start, before which other tasks may backfill; absent: it is held now.</summary>
    public DateTimeOffset? From { get; init; }

    /// <summary>When it expires; absent: it lasts while the task waits in its turn.</summary>
    public DateTimeOffset? Until { get; init; }
}
