using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>
/// A worker's agent to the job: accept these results, and lease me more items. Replies <see cref="ItemLeases"/>, or
/// <see cref="Stale"/> if the attempt's leases do not count. A repeat has the same number and changes nothing.
/// </summary>
[GenerateSerializer, Immutable, Alias("ExchangeItems")]
internal sealed record ExchangeItems(
    [property: Id(0)] AttemptId Attempt, [property: Id(1)] RegionId Region, [property: Id(2)] ItemExchange Exchange)
    : Message
{
    /// <summary>The job's host sets it if it can store files of results.</summary>
    [Id(3)] public bool AllowsSegments { get; init; }
}

/// <param name="Number">Counts the exchanges of an attempt from 1; 0 only asks whether items are left.</param>
[GenerateSerializer, Immutable, Alias("ItemExchange")]
internal sealed record ItemExchange([property: Id(0)] long Number)
{
    [Id(1)] public ItemCount? Items { get; init; }

    /// <summary>Each begins where one of the attempt's leases does.</summary>
    [Id(2)] public ImmutableArray<RangeResults> Finished { get; init; } = [];

    /// <summary>The first failure among the finished items, with its item.</summary>
    [Id(3)] public string? FirstError { get; init; }

    /// <summary>One of the failed items has killed the worker.</summary>
    [Id(4)] public bool IsFatal { get; init; }

    /// <summary>How many leases the attempt wants to hold afterwards.</summary>
    [Id(5)] public int Leases { get; init; }

    /// <summary>The bounds of a new lease. Only the end of the items makes one smaller.</summary>
    [Id(6)] public int LeastItems { get; init; }

    [Id(7)] public int MostItems { get; init; }

    /// <summary>The items of the request at which the worker died.</summary>
    [Id(8)] public ItemRange? Suspect { get; init; }

    /// <summary>Why no worker can read the items.</summary>
    [Id(9)] public string? Fault { get; init; }
}

/// <param name="Held">All leases of the attempt.</param>
/// <param name="IsDrained">No other item waits for a worker.</param>
[GenerateSerializer, Immutable, Alias("ItemLeases")]
internal sealed record ItemLeases(
    [property: Id(0)] ImmutableArray<ItemRange> Held, [property: Id(1)] bool IsDrained) : Reply
{
    /// <summary>An exchange may carry <see cref="RangeResults.Lines"/>.</summary>
    [Id(2)] public bool TakesLines { get; init; }

    /// <summary>The map is drained, and a worker still holds more than one request, which it may return.</summary>
    [Id(3)] public bool MayRefill { get; init; }

    /// <summary>The map is drained, and another worker has not ended.</summary>
    [Id(4)] public bool HasPeers { get; init; }
}

/// <summary>A worker's task to its job: the attempt is over, and its items free. Replies <see cref="Ack"/>.</summary>
[GenerateSerializer, Immutable, Alias("ReleaseItems")]
internal sealed record ReleaseItems([property: Id(0)] AttemptId Attempt) : Message;

/// <summary>To a job: which ranges of a map have results. Replies <see cref="MapRanges"/>.</summary>
/// <param name="From">An item if they are read in order, and else a number of ranges.</param>
[GenerateSerializer, Immutable, Alias("ReadMap")]
internal sealed record ReadMap(
    [property: Id(0)] string Step, [property: Id(1)] bool IsOrdered, [property: Id(2)] int From) : Message
{
    [Id(3)] public int Limit { get; init; } = 100;

    /// <summary>The answer may wait a moment for the next range.</summary>
    [Id(4)] public bool Waits { get; init; }

    /// <summary>False leaves inline results out.</summary>
    [Id(5)] public bool? WantsLines { get; init; }
}

/// <param name="IsOver">No range follows these.</param>
[GenerateSerializer, Immutable, Alias("MapRanges")]
internal sealed record MapRanges([property: Id(0)] MapCounts Counts, [property: Id(1)] bool IsOver) : Reply
{
    /// <summary>The job's host reads them from the store.</summary>
    [Id(2)] public ImmutableArray<RangeResults> Ranges { get; init; } = [];

    /// <summary>How many ranges the job has accepted.</summary>
    [Id(3)] public int Accepted { get; init; }

    /// <summary>Null unless workers have finished items, and hold more.</summary>
    [Id(4)] public double? ItemsPerSecond { get; init; }

    [Id(5)] public DateTimeOffset? EstimatedEnd { get; init; }
}

/// <param name="Total">Null until a worker has counted the items.</param>
[GenerateSerializer, Immutable, Alias("MapCounts")]
internal sealed record MapCounts(
    [property: Id(0)] int? Total, [property: Id(1)] int Succeeded, [property: Id(2)] int Failed)
{
    [Id(3)] public int Leased { get; init; }

    [Id(4)] public string? FirstError { get; init; }

    [Id(5)] public int SkippedRows { get; init; }
}
