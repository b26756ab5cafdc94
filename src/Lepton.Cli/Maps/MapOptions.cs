using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Lepton.Cli.Commands;
using Lepton.Cli.Running;

namespace Lepton.Cli.Maps;

/// <summary>The options of <c>lepton map</c> that fill the field <c>map</c> of its step.</summary>
internal sealed class MapOptions
{
    private readonly Option<int?> _count =
        Arguments.Number("--count", "The items are this many numbers, from 0.", 0);

    private readonly Option<string?> _lines =
        Text("--lines", "The items are the lines of a file, of a URI, or of stdin (-).", "FILE");

    private readonly Option<string?> _jsonLines = Text("--json-lines", "As --lines, but each line is JSON.", "FILE");

    private readonly Option<string?> _csv =
        Text("--csv", "The items are the records of a CSV file, or of a folder, prefix or pattern.", "FILE");

    private readonly Option<string?> _parquet = Text("--parquet", "As --csv, but for Parquet.", "FILE");

    private readonly Option<string?> _columns = Text("--columns", "Read only these columns of a table.", "A,B");

    private readonly Option<string?> _separator =
        Text("--separator", "The character between the fields of CSV, or tab. Default: detected.", "CHAR");

    private readonly Option<bool> _keepEmptyRows =
        new("--keep-empty-rows") { Description = "CSV rows of separators alone are items too." };

    private readonly Option<string?> _objects =
        Text("--objects", "The items are the objects below this prefix of a store.", "PREFIX");

    private readonly Option<string?> _workers = Text("--workers", "Number of workers. Default: 1:8.", "N|MIN:MAX");

    private readonly Option<int?> _batch =
        Arguments.Number("--batch", "Put up to this many items into one request.", 1);

    private readonly Option<int?> _retries =
        Arguments.Number("--retries", "How often a failed item is tried again. Default: 0.", 0);

    private readonly Option<string?> _timeout =
        Text("--item-timeout", "Kill a worker that answers nothing for this long.", "TIME");

    public IEnumerable<Option> All =>
    [
        _count, _lines, _jsonLines, _csv, _parquet, _columns, _separator, _keepEmptyRows, _objects, _workers, _batch,
        _retries, _timeout,
    ];

    /// <summary>Adds the field, and the local file or folder that it names.</summary>
    /// <exception cref="UsageException">There is not exactly one source of items, or it cannot be read.</exception>
    public async Task<RunAsked> AddTo(RunAsked asked, ParseResult parsed, CommandContext context)
    {
        var (count, objects) = (parsed.GetValue(_count), parsed.GetValue(_objects));
        (string Field, string? File)[] files =
        [
            ("lines", parsed.GetValue(_lines)), ("jsonLines", parsed.GetValue(_jsonLines)),
            ("csv", parsed.GetValue(_csv)), ("parquet", parsed.GetValue(_parquet)),
        ];
        object?[] sources = [count, objects, .. files.Select(source => source.File)];
        if (sources.Count(source => source is not null) != 1)
        {
            throw new UsageException(
                "A map needs one source of items.",
                "Give one of --count, --lines, --json-lines, --csv, --parquet and --objects.");
        }

        if (Directory.Exists(objects))
        {
            throw new UsageException(
                "--objects takes a prefix of a store, such as s3://corpus/books/, and no local folder.",
                "Pass the paths of its files: ls FOLDER/* | lepton map --lines - -- COMMAND");
        }

        var map = new JsonObject();
        if (count is not null) map["count"] = count;
        if (objects is not null) map["objects"] = objects;
        if (parsed.GetValue(_workers) is { } workers) map["workers"] = Workers(workers);
        if (parsed.GetValue(_batch) is { } batch) map["batch"] = batch;
        if (parsed.GetValue(_retries) is { } retries) map["retries"] = retries;
        if (parsed.GetValue(_timeout) is { } timeout) map["timeout"] = timeout;
        if (parsed.GetValue(_separator) is { } separator) map["separator"] = separator == "\t" ? "tab" : separator;
        if (parsed.GetValue(_keepEmptyRows)) map["keepEmptyRows"] = true;
        if (parsed.GetValue(_columns)?.Split(',', StringSplitOptions.TrimEntries) is { } columns)
        {
            map["columns"] = new JsonArray([.. columns.Select(name => JsonValue.Create(name))]);
        }

        asked = asked with { Map = map };
        if (Array.Find(files, source => source.File is not null) is not (var field, { } file)) return asked;
        var isUri = Regex.IsMatch(file, "^[A-Za-z][A-Za-z0-9]+:") && !Path.Exists(file);

        // A folder of tables travels among the task's files.
        if (field is "csv" or "parquet" && !isUri && !File.Exists(file) && (Path.Exists(file) || file.Contains('*')))
        {
            map[field] = NameIn(asked.Files ?? ".", file) ?? NameIn(".", file) ?? throw new UsageException(
                $"--{field} '{file}' lies outside the folder that is sent.",
                "Move it there, send a folder that holds it with --files, or put it in a bucket.");
            return asked with { HasTableFiles = true };
        }

        var items = isUri ? null : await ItemUpload.Of(context, file);
        if (items is not null && field == "lines" && Regex.IsMatch(file, @"(?i)\.[ct]sv(\.gz|\.zst)?$"))
        {
            context.Print.Warn("each line is an item, also the header. For the records of CSV, use --csv");
        }

        map[field] = items?.Uri ?? file;
        return asked with { Items = items };
    }

    private static string? NameIn(string folder, string path)
    {
        var name = Path.GetRelativePath(folder, path).Replace(Path.DirectorySeparatorChar, '/');
        return name.Split('/')[0] == ".." || Path.IsPathRooted(name) ? null : name;
    }

    private static JsonObject Workers(string text) => text.Split(':').Select(Number).ToList() switch
    {
        [{ } both] => new() { ["min"] = both, ["max"] = both },
        [{ } min, { } max] => new() { ["min"] = min, ["max"] = max },
        _ => throw new UsageException(
            $"--workers '{text}' is not N or MIN:MAX.", "For example --workers 4 or --workers 1:16."),
    };

    private static int? Number(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static Option<string?> Text(string name, string description, string value) =>
        new(name) { Description = description, HelpName = value };
}
