using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>What the items of a map are.</summary>
[GenerateSerializer, Alias("MapItems")]
internal enum MapItems
{
    /// <summary>The numbers from 0.</summary>
    Count,

    /// <summary>The lines of a file, as text.</summary>
    Lines,

    /// <summary>The lines of a file, each a JSON value.</summary>
    JsonLines,

    /// <summary>The objects below a prefix.</summary>
    Objects,

    /// <summary>The results of an earlier map of the job.</summary>
    Results,

    /// <summary>The records of CSV files with a header.</summary>
    Csv,

    /// <summary>The rows of Parquet files.</summary>
    Parquet,
}

/// <summary>Makes the tasks of a step workers, which share out a sequence of items.</summary>
[GenerateSerializer, Immutable, Alias("MapSpec")]
internal sealed record MapSpec([property: Id(0)] MapItems Items)
{
    public const int ItemsAtMost = 1_000_000_000;

    /// <summary>A map stops beyond this many failed items, because the row of a retry lists them.</summary>
    public const int FailuresAtMost = 10_000;

    /// <summary>The names under which a file of items, or a prefix, is among the inputs of the step.</summary>
    public const string FileInput = "map.file", ObjectsInput = "map.objects";

    /// <summary>The number of items, if they are <see cref="MapItems.Count"/>.</summary>
    [Id(1)] public int Count { get; init; }

    /// <summary>The earlier step whose results or outputs hold the items.</summary>
    [Id(2)] public string? Step { get; init; }

    /// <summary>A file among the outputs of <see cref="Step"/>, or else among the task's files.</summary>
    [Id(3)] public string? File { get; init; }

    /// <summary>The most items in one request; 0: a request is one item.</summary>
    [Id(4)] public int Batch { get; init; }

    /// <summary>How often an item is tried again after an error.</summary>
    [Id(5)] public int Retries { get; init; }

    /// <summary>The longest time without an answer; null: any.</summary>
    [Id(6)] public TimeSpan? Timeout { get; init; }

    /// <summary>The program opens two named pipes, and keeps its standard input and output.</summary>
    [Id(7)] public bool UsesPipes { get; init; }

    /// <summary>The columns of a table that an item has; null: all.</summary>
    [Id(8)] public ImmutableArray<string>? Columns { get; init; }

    /// <summary>Values that JSON has no type for are tagged with their type.</summary>
    [Id(9)] public bool IsTyped { get; init; }

    /// <summary>A table has none if 0.4.0 accepted its map. It then keeps the row numbers of that version.</summary>
    [Id(10)] public TableOptions? Table { get; init; }

    public bool IsTable => Items is MapItems.Csv or MapItems.Parquet;

    public static bool LooksLikeCsv(string? name) =>
        name?.ToLowerInvariant().Split('.') is [_, .., "csv" or "tsv"] or [_, .., "csv" or "tsv", "gz" or "zst"];
}
