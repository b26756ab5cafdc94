namespace Lepton.Client;

/// <summary>A table whose rows are the items of a map. Each is a JSON object with its columns.</summary>
public sealed class MapTable
{
    private MapTable(SpecMap source, params string[] columns) =>
        Source = columns.Length == 0 ? source : source with { Columns = columns };

    internal SpecMap Source { get; }

    /// <param name="source">A local file, which is uploaded, or the URI of an object, a prefix or a pattern.</param>
    /// <param name="columns">The columns that are read. Default: all.</param>
    public static MapTable Csv(string source, params string[] columns) => new(new() { Csv = source }, columns);

    /// <inheritdoc cref="Csv"/>
    public static MapTable Parquet(string source, params string[] columns) => new(new() { Parquet = source }, columns);

    /// <summary>Returns this CSV table with a separator that is given, and not detected.</summary>
    public MapTable WithSeparator(char separator) =>
        new(Source with { Separator = separator == '\t' ? "tab" : $"{separator}" });

    /// <summary>Returns this CSV table with its rows of separators alone as items.</summary>
    public MapTable WithEmptyRows() => new(Source with { KeepEmptyRows = true });
}
