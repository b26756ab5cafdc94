namespace Lepton.Specs;

/// <summary>The items of a step, and the workers that share them out.</summary>
internal sealed record MapDocument
{
    public int? Count { get; init; }

    public string? Lines { get; init; }

    public string? JsonLines { get; init; }

    public string? Csv { get; init; }

    public string? Parquet { get; init; }

    public ValueList<string>? Columns { get; init; }

    public string? Separator { get; init; }

    public bool? KeepEmptyRows { get; init; }

    public bool? Typed { get; init; }

    public string? Objects { get; init; }

    public string? Results { get; init; }

    public WorkersDocument? Workers { get; init; }

    public int? Batch { get; init; }

    public int? Retries { get; init; }

    public TimeSpan? Timeout { get; init; }

    public MapChannel? Channel { get; init; }
}

internal sealed record WorkersDocument
{
    public int? Min { get; init; }

    public int? Max { get; init; }
}

/// <summary>Where a worker reads requests and writes answers.</summary>
internal enum MapChannel
{
    Stdio,
    Pipes,
}
