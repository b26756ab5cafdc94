using System.Collections.Immutable;
using Lepton.Model;
using Orleans;
using Orleans.Concurrency;

namespace Lepton.Contracts;

/// <summary>
/// Shows the state of any machine of the region, as it is stored and as it is in memory. Wakes none. Stateless; key 0.
/// </summary>
public interface IInspectorGrain : IGrainWithIntegerKey
{
    /// <exception cref="ArgumentException">The key is none of its kind.</exception>
    Task<Inspection> Inspect(ActorKind kind, string key);
}

/// <summary>What a machine has in memory. Asked only of grains that are active.</summary>
public interface IOpenGrain : IGrainWithStringKey
{
    [AlwaysInterleave]
    Task<MemoryState> Peek();
}

/// <summary>A machine's state at one moment.</summary>
/// <param name="At">Whose state it is.</param>
/// <param name="ETag">Version of the stored record; 0: nothing is stored.</param>
/// <param name="Silo">Where it is active; null: it is not.</param>
[GenerateSerializer, Immutable, Alias("Inspection")]
public sealed record Inspection(
    [property: Id(0)] Address At,
    [property: Id(1)] long ETag,
    [property: Id(2)] StoredMachine? Stored,
    [property: Id(3)] string? Silo,
    [property: Id(4)] MemoryState? Memory);

/// <summary>The row as the activation has it; null: it has none yet.</summary>
[GenerateSerializer, Immutable, Alias("MemoryState")]
public sealed record MemoryState([property: Id(0)] Row? Row, [property: Id(1)] DateTimeOffset ActiveSince)
{
    /// <summary>The holds of a region; unset for other grains.</summary>
    [Id(2)] internal ImmutableArray<InspectedHold> Holds { get; init; }
}

[GenerateSerializer, Immutable, Alias("InspectedHold")]
internal sealed record InspectedHold(
    [property: Id(0)] TaskId Owner,
    [property: Id(1)] string What,
    [property: Id(2)] string Why,
    [property: Id(3)] DateTimeOffset? From,
    [property: Id(4)] DateTimeOffset? Until);
