using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>Consecutive items of a map.</summary>
/// <param name="IsSuspect">A worker died while it had these items, so each is tried alone.</param>
[GenerateSerializer, Immutable, Alias("ItemRange")]
internal readonly record struct ItemRange(
    [property: Id(0)] int First, [property: Id(1)] int Count, [property: Id(2)] bool IsSuspect = false)
{
    public int End => First + Count;
}

/// <summary>The number of a map's items and a hash of them, on which all workers must agree.</summary>
[GenerateSerializer, Immutable, Alias("ItemCount")]
internal sealed record ItemCount([property: Id(0)] int Total, [property: Id(1)] string Digest)
{
    /// <summary>The empty rows of a CSV table that are no items. A map that 0.4.0 has stored lacks them.</summary>
    [Id(2)] public int SkippedRows { get; init; }
}

/// <summary>The newest known attempt of one worker.</summary>
/// <param name="Task">The worker's index in its job.</param>
[GenerateSerializer, Immutable, Alias("MapWorkerState")]
internal sealed record MapWorkerState([property: Id(0)] int Task, [property: Id(1)] int Attempt)
{
    /// <summary>The number of its newest exchange.</summary>
    [Id(2)] public long Exchanges { get; init; }

    /// <summary>The attempt is over, and gets no more items.</summary>
    [Id(3)] public bool IsFenced { get; init; }

    [Id(4)] public ImmutableArray<ItemRange> Leases { get; init; } = [];
}

[GenerateSerializer, Immutable, Alias("ItemsDone")]
internal readonly record struct ItemsDone([property: Id(0)] DateTimeOffset At, [property: Id(1)] int Count);

/// <summary>The progress of one map. Each item is behind the cursor, returned, leased or in a result row.</summary>
[GenerateSerializer, Immutable, Alias("MapState")]
internal sealed record MapState([property: Id(0)] string Step)
{
    /// <summary>Null until a worker has counted the items.</summary>
    [Id(1)] public ItemCount? Items { get; init; }

    /// <summary>The first item that was never leased.</summary>
    [Id(2)] public int Cursor { get; init; }

    /// <summary>Items before the cursor that wait for a worker again, in order.</summary>
    [Id(3)] public ImmutableArray<ItemRange> Returned { get; init; } = [];

    [Id(4)] public ImmutableArray<MapWorkerState> Workers { get; init; } = [];

    /// <summary>The number of accepted ranges.</summary>
    [Id(5)] public int Ranges { get; init; }

    [Id(6)] public int Succeeded { get; init; }

    [Id(7)] public int Failed { get; init; }

    /// <summary>How many of the failed items have killed their workers.</summary>
    [Id(8)] public int Fatal { get; init; }

    /// <summary>The first accepted failure, with its item.</summary>
    [Id(9)] public string? FirstError { get; init; }

    /// <summary>Why the map ended before all items were done; null: it did not.</summary>
    [Id(10)] public string? Aborted { get; init; }

    /// <summary>How many items were finished at up to two earlier times, oldest first.</summary>
    [Id(11)] public ImmutableArray<ItemsDone> Samples { get; init; }

    /// <summary>Null until the results are published, or that has failed.</summary>
    [Id(12)] public Publication? Publication { get; init; }

    public bool IsOver => Aborted is not null || Succeeded + Failed == Items?.Total;

    /// <summary>Why a map that is over has failed; null: it has not.</summary>
    public string? Failure => !IsOver ? null
        : Aborted ?? (Failed == 0 ? null : $"{Failed} of {Counted.Of(Items!.Total, "item")} failed; {FirstError}");

    public static MapState In(ImmutableArray<MapState> maps, TaskGroup step) =>
        maps.OrEmpty().FirstOrDefault(map => map.Step == step.Name)
        ?? new(step.Name) { Items = step.Template.Map is { Items: MapItems.Count } map ? new(map.Count, "") : null };
}
