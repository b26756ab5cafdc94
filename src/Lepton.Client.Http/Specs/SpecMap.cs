namespace Lepton.Client;

/// <summary>Makes the tasks of a step workers, which share out items. Exactly one source of items is set.</summary>
public sealed record SpecMap
{
    /// <summary>The items are the numbers from 0, and this is how many there are.</summary>
    public int? Count { get; init; }

    /// <summary>The items are the lines of this file.</summary>
    public string? Lines { get; init; }

    /// <summary>The items are the JSON values on the lines of this file.</summary>
    public string? JsonLines { get; init; }

    /// <summary>The items are the records of this CSV file, or of all files of this folder or prefix.</summary>
    public string? Csv { get; init; }

    /// <summary>The items are the rows of this Parquet file, or of all files of this folder or prefix.</summary>
    public string? Parquet { get; init; }

    /// <summary>The columns of a table that are read. Default: all.</summary>
    public IReadOnlyList<string>? Columns { get; init; }

    /// <summary>The character between the fields of CSV, or <c>tab</c>. Default: it is detected.</summary>
    public string? Separator { get; init; }

    /// <summary>CSV rows of separators alone are items. Default: they are skipped.</summary>
    public bool? KeepEmptyRows { get; init; }

    /// <summary>Parquet values that JSON has no type for are tagged with their type.</summary>
    public bool? Typed { get; init; }

    /// <summary>The items are the objects below this prefix of a store.</summary>
    public string? Objects { get; init; }

    /// <summary>The items are the results of this earlier map of the job.</summary>
    public string? Results { get; init; }

    public SpecWorkers? Workers { get; init; }

    /// <summary>A request holds up to this many items. Default: a request is one item.</summary>
    public int? Batch { get; init; }

    /// <summary>How often an item is tried again after an error. Default: 0.</summary>
    public int? Retries { get; init; }

    /// <summary>A worker that answers no request for this long is killed. Default: no limit.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary><c>stdio</c>, the default, or <c>pipes</c>.</summary>
    public string? Channel { get; init; }
}

/// <summary>How many workers of a map run. One number sets both bounds.</summary>
/// <param name="Min">This many run like other work.</param>
/// <param name="Max">Up to this many run on spare capacity.</param>
public sealed record SpecWorkers(int Min, int Max)
{
    public static implicit operator SpecWorkers(int count) => new(count, count);
}
