using System.Collections.Immutable;

namespace Lepton.Client.Wire;

/// <summary>How many items of a map are done.</summary>
public sealed record MapProgress
{
    /// <summary>Absent until a worker has counted the items.</summary>
    public int? Total { get; init; }

    public required int Succeeded { get; init; }

    public required int Failed { get; init; }

    /// <summary>The items that workers hold now.</summary>
    public required int Running { get; init; }

    /// <summary>The first failure, with its item. Absent: none.</summary>
    public string? FirstError { get; init; }

    /// <summary>The empty rows of a CSV table, which are no items. Absent: none.</summary>
    public int? SkippedRows { get; init; }
}

/// <summary>Consecutive items of a map that have their results.</summary>
public sealed record MapRange
{
    public required int First { get; init; }

    public required int Count { get; init; }

    /// <summary>How many of them have failed.</summary>
    public required int Failed { get; init; }
}

/// <summary>The next ranges of a map that have their results.</summary>
public sealed record MapPage
{
    public required string Step { get; init; }

    public required MapProgress Progress { get; init; }

    public required ImmutableArray<MapRange> Ranges { get; init; }

    /// <summary>The cursor from which the following page is read.</summary>
    public required int Next { get; init; }

    /// <summary>No range follows these. A map that was stopped ends with items left.</summary>
    public required bool Ended { get; init; }
}
