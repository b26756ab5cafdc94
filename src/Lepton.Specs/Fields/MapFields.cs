using Lepton.Model;

namespace Lepton.Specs;

/// <summary>The fields of a map.</summary>
internal static class MapFields
{
    /// <summary>One row holds the leases of each worker, and is written for every range.</summary>
    public const int WorkersAtMost = 1_000;

    private const int BatchAtMost = 100_000, ColumnsAtMost = 1_000;

    private static readonly TextShape Source = new(
        "a file", SpecLimits.ShortChars, (text, scope) => MapSteps.IsUri(text) ? InputUris.Check(text, scope) : null);

    private static readonly TextShape Column = new("a column", SpecLimits.ShortChars);

    private static readonly TextShape Separator = new(
        "a separator",
        SpecLimits.ShortChars,
        (text, _) => MapSteps.SeparatorOf(text) is null
            ? new("is no separator.", "Give one character other than a quote, or the word tab.")
            : null);

    private static readonly ObjectShape<WorkersDocument> Workers = new ObjectShape<WorkersDocument>(() => new())
    {
        Short = new(
            node => node.IsScalar ? ShortForm.MapOf(node, ("min", node), ("max", node)) : null,
            ["integer"],
            "For example {min: 1, max: 8}."),
    }
        .Field("min", new IntShape(0, WorkersAtMost), d => d.Min, (d, v) => d with { Min = v },
            "This many workers run with normal priority. Default 1.")
        .Field("max", new IntShape(1, WorkersAtMost), d => d.Max, (d, v) => d with { Max = v },
            "Up to this many workers run while no other work waits for the capacity. Default 8.");

    public static readonly ObjectShape<MapDocument> Shape = new ObjectShape<MapDocument>(() => new())
        .Field("count", new IntShape(0, MapSpec.ItemsAtMost), d => d.Count, (d, v) => d with { Count = v },
            "The items are the numbers from 0, and this is how many there are.")
        .Field("lines", Source, d => d.Lines, (d, v) => d with { Lines = v },
            "The items are the lines of a file: a path among the task's files, `${outputs.STEP}/NAME`, or a URI.")
        .Field("jsonLines", Source, d => d.JsonLines, (d, v) => d with { JsonLines = v },
            "As `lines`, but each line is a JSON value.")
        .Field("csv", Source, d => d.Csv, (d, v) => d with { Csv = v },
            "The items are the records of a CSV file with a header, or of the files of a folder, prefix or pattern.")
        .Field("parquet", Source, d => d.Parquet, (d, v) => d with { Parquet = v },
            "The items are the rows of a Parquet file, or of the files of a folder, prefix or pattern.")
        .Field("columns", new ListShape<string>(Column, 1, ColumnsAtMost, "columns") { Unique = true },
            d => d.Columns, (d, v) => d with { Columns = v }, "The columns of a table that are read. Default: all.")
        .Field("separator", Separator, d => d.Separator, (d, v) => d with { Separator = v },
            "The character between the fields of CSV, or the word tab. Default: it is detected.")
        .Field("keepEmptyRows", Rules.Flag, d => d.KeepEmptyRows, (d, v) => d with { KeepEmptyRows = v },
            "CSV rows of separators alone are items. Default: they are skipped and counted.")
        .Field("typed", Rules.Flag, d => d.Typed, (d, v) => d with { Typed = v },
            "Parquet values that JSON has no type for are tagged with their type. Default: they are strings.")
        .Field("objects", InputUris.Shape, d => d.Objects, (d, v) => d with { Objects = v },
            "The items are the objects below this prefix of a store.")
        .Field("results", Rules.Name, d => d.Results, (d, v) => d with { Results = v },
            "The items are the results of this earlier map of the job.")
        .Field("workers", Workers, d => d.Workers, (d, v) => d with { Workers = v }, "How many workers run.")
        .Field("batch", new IntShape(1, BatchAtMost), d => d.Batch, (d, v) => d with { Batch = v },
            "A request holds up to this many items. Default: a request is one item.")
        .Field("retries", new IntShape(0, SpecLimits.Retries), d => d.Retries, (d, v) => d with { Retries = v },
            "How often an item is tried again after an error. Default 0.")
        .Field("timeout", Rules.Duration, d => d.Timeout, (d, v) => d with { Timeout = v },
            "A worker that answers no request for this long is killed. Default: no limit.")
        .Field("channel", new EnumShape<MapChannel>(("stdio", MapChannel.Stdio), ("pipes", MapChannel.Pipes)),
            d => d.Channel, (d, v) => d with { Channel = v },
            "`stdio`: standard input and output. `pipes`: the program opens two named pipes. Default `stdio`.");
}
