namespace Lepton.Client;

/// <summary>A table whose rows are the items of a map. Each is a JSON object with its columns.</summary>
public sealed class MapTable
{
    private MapTable(SpecMap source, string[] columns) =>
        Source = source with { Columns = columns.Length == 0 ? null : columns };

    internal SpecMap Source { get; }

    /// <param name="source">A local file, which is uploaded, or the URI of an object or a prefix.</param>
    /// <param name="columns">The columns that are read. Default: all.</param>
    public static MapTable Csv(string source, params string[] columns) => new(new() { Csv = source }, columns);

    /// <inheritdoc cref="Csv"/>
    public static MapTable Parquet(string source, params string[] columns) => new(new() { Parquet = source }, columns);
}
