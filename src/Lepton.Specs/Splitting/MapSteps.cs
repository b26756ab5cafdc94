using System.Collections.Immutable;
using System.Text.Json;
using System.Text.RegularExpressions;
using Lepton.Model;

namespace Lepton.Specs;

/// <summary>Turns the <c>map</c> of a step into its workers and inputs, and checks it.</summary>
internal static partial class MapSteps
{
    private const int UsualWorkers = 8;

    public static bool IsUri(string source) => Scheme().IsMatch(source);

    public static char? SeparatorOf(string? text) =>
        text is "tab" or @"\t" ? '\t' : text is [not ('"' or '\r' or '\n') and var one] ? one : null;

    /// <summary>The workers are an elastic array. A file that is an artifact is the input of each.</summary>
    public static PlannedTask Plan(PlannedTask task, MapDocument map, SplitScope scope)
    {
        Check(task, map, task.Path.Field("map"), scope);
        var min = map.Workers?.Min ?? 1;
        var max = Math.Min(map.Workers?.Max ?? Math.Max(min, UsualWorkers), Math.Max(1, Requests(map)));
        var elastic = max == 1 && min > 0 ? null : new ElasticDocument { Min = Math.Min(min, max), Max = max };
        var file = FileOf(map);
        return task with
        {
            Pieces = max,
            Work = task.Work with { Elastic = elastic },
            Inputs = file is not null && InputUris.IsArtifact(file) ? [new() { Uri = file.ToLowerInvariant() }] : null,
        };
    }

    /// <summary>The inputs that the submit pins for a map.</summary>
    public static ImmutableArray<PinnedInput> InputsOf(MapDocument? map) =>
        map?.Objects is { } prefix ? [new(MapSpec.ObjectsInput, prefix)]
        : map is not null && FileOf(map) is { } file && StoredUri(file) is { } uri
            ? [new(IsReadInRanges(map) ? MapSpec.ObjectsInput : MapSpec.FileInput, uri)]
        : [];

    public static MapSpec? Model(MapDocument? map)
    {
        if (map is null) return null;
        var items = map switch
        {
            { Lines: not null } => MapItems.Lines,
            { JsonLines: not null } => MapItems.JsonLines,
            { Csv: not null } => MapItems.Csv,
            { Parquet: not null } => MapItems.Parquet,
            { Objects: not null } => MapItems.Objects,
            { Results: not null } => MapItems.Results,
            _ => MapItems.Count,
        };
        var (step, file) = FileOf(map) is { } source && !IsUri(source) ? PlaceOf(source) : (map.Results, null);
        return new MapSpec(items)
        {
            Count = map.Count ?? 0,
            Step = step,
            File = file,
            Columns = map.Columns?.ToImmutableArray(),
            IsTyped = map.Typed == true,
            Table = TableOf(map) is not { } table ? null : new()
            {
                Pattern = SplitPattern(table).Pattern,
                Separator = SeparatorOf(map.Separator),
                KeepsEmptyRows = map.KeepEmptyRows == true,
            },
            Batch = map.Batch ?? 0,
            Retries = map.Retries ?? 0,
            Timeout = map.Timeout,
            UsesPipes = map.Channel == MapChannel.Pipes,
        };
    }

    /// <summary>The earlier maps whose results a step reads; null: none.</summary>
    public static ImmutableArray<string>? ReadBy(PlannedTask task, IReadOnlyList<PlannedTask> all)
    {
        if (task.DependsOn.Count == 0) return null;
        var read = task.Programs.SelectMany(program => PlaceholderCheck.ResultsRead(program.Work.Run))
            .Append(task.Sweep?.Map?.Results).ToHashSet();
        ImmutableArray<string> maps =
            [.. all.Where(other => other.Sweep?.Map is not null && read.Contains(other.Name)).Select(map => map.Name)];
        return maps.IsEmpty ? null : maps;
    }

    /// <summary>Checks the earlier step that holds the items.</summary>
    public static void CheckStep(PlannedTask task, IReadOnlyList<PlannedTask> all, SplitScope scope)
    {
        if (Model(task.Sweep?.Map) is not { Step: { } name } map) return;
        var (path, shown) = (task.Path.Field("map"), Words.Shown(name));
        if (all.FirstOrDefault(other => other.Name == name) is not { } step || !task.DependsOn.Contains(name))
        {
            scope.Add(path, $"reads {shown}, on which the step does not depend.", $"Use `dependsOn: [{shown}]`.");
        }
        else if (map.Items == MapItems.Results && step.Sweep?.Map is null)
        {
            scope.Add(path, $"{shown} is no map.", $"Name one of its outputs: `lines: ${{outputs.{shown}}}/NAME`.");
        }
        else if (map.Items != MapItems.Results && step.Sweep?.Map is not null)
        {
            scope.Add(path, $"{shown} is a map, which has results and no outputs.", $"Use `results: {shown}`.");
        }
        else if (map.File is not null && step.Work.Outputs is not { Count: > 0 })
        {
            scope.Add(path, $"task {shown} keeps no outputs.", $"List its files under outputs of {shown}.");
        }
    }

    private static string? FileOf(MapDocument map) =>
        map.Lines ?? map.JsonLines ?? (TableOf(map) is { } table ? SplitPattern(table).Place : null);

    /// <summary>A pattern begins at the first name with a star. A web server lists nothing, so it has none.</summary>
    private static (string Place, string? Pattern) SplitPattern(string table)
    {
        var star = ObjectUri.Parse(table) is { Kind: StoreKind.Https } ? -1 : table.IndexOf('*');
        if (star < 0) return (IsUri(table) ? table : table.TrimEnd('/'), null);
        var start = table.AsSpan(0, star).LastIndexOfAny(OutputUri.Parse(table) is null ? "/" : "/:") + 1;
        var folder = table[..start];
        if (IsUri(table)) return (folder, table[start..]);
        return (PlaceOf(folder).File == "" ? $"{folder}." : folder.TrimEnd('/'), table[start..]);
    }

    private static string? TableOf(MapDocument map) => map.Csv ?? map.Parquet;

    /// <summary>A web server may ignore ranges, so its file is fetched whole.</summary>
    private static bool IsReadInRanges(MapDocument map) =>
        map.Parquet is { } uri && ObjectUri.Parse(uri) is { Kind: not StoreKind.Https };

    private static int Requests(MapDocument map) =>
        map.Count is { } count ? (count + (map.Batch ?? 1) - 1) / (map.Batch ?? 1) : int.MaxValue;

    private static string? StoredUri(string file) =>
        ObjectUri.Parse(file)?.ToString() ?? OutputUri.Parse(file)?.ToString();

    private static (string? Step, string? File) PlaceOf(string source) => Output().Match(source) is { Success: true } at
        ? (at.Groups[1].Value, at.Groups[2].Value)
        : (null, source.StartsWith("./", StringComparison.Ordinal) ? source[2..] : source);

    private static void Check(PlannedTask task, MapDocument map, SpecPath path, SplitScope scope)
    {
        object?[] sources = [map.Count, map.Lines, map.JsonLines, map.Csv, map.Parquet, map.Objects, map.Results];
        if (sources.Count(source => source is not null) != 1)
        {
            const string Sources = "Give one of count, lines, jsonLines, csv, parquet, objects and results.";
            scope.Add(path, "needs one source of items.", Sources);
        }

        var field = JsonNamingPolicy.CamelCase.ConvertName($"{Model(map)!.Items}");
        if (FileOf(map) is { } file) CheckFile(task, file, TableOf(map) is not null, path.Field(field), scope);
        if (map is { Typed: true, Parquet: null }) scope.Add(path.Field("typed"), "needs parquet.", "Remove it.");
        if (map.Csv is null && (map.Separator is not null || map.KeepEmptyRows == true))
        {
            scope.Add(path.Field(map.Separator is null ? "keepEmptyRows" : "separator"), "needs csv.", "Remove it.");
        }

        if (map.Columns is not null && TableOf(map) is null)
        {
            scope.Add(path.Field("columns"), "needs csv or parquet.", "Remove it.");
        }

        if (map.Objects is { } prefix && ObjectUri.Parse(prefix) is not { IsPrefix: true })
        {
            scope.Add(path.Field("objects"), "is no prefix of a store.", "For example s3://corpus/books/.");
        }

        if (map.Workers?.Min > map.Workers?.Max)
        {
            scope.Add(path.Field("workers").Field("min"), "is more than max.", "Lower it, or raise max.");
        }

        var (work, step) = (task.Work, task.Sweep!);
        if (work.Run is { UsesEntryPoint: true } && map.Channel != MapChannel.Pipes)
        {
            scope.Add(path, "needs a command for the channel stdio.", "Give run.command, or use `channel: pipes`.");
        }

        const string ByItems = "Put what varies into the items.", AsResults = "Return it as the result of an item.";
        (string Name, object? Value, string Hint)[] others =
        [
            ("split", step.Split, ByItems), ("grid", step.Grid, ByItems), ("parameters", step.Parameters, ByItems),
            ("random", step.Random, ByItems), ("earlyStopping", step.EarlyStopping, "Remove it."),
            ("minSucceeded", step.MinSucceeded, "Remove it."), ("gang", work.Gang, "Remove it."),
            ("redundancy", work.Redundancy, "Remove it."), ("elastic", work.Elastic, "Use map.workers."),
            ("progress", work.Progress, "Use map.timeout."), ("outputs", work.Outputs, AsResults),
            ("progressPattern", work.ProgressPattern, "Remove it: a map counts its items."),
            ("checkpoint", work.Checkpoint, "Remove it: a map keeps its finished items."),
        ];
        foreach (var (name, _, hint) in others.Where(other => other.Value is not null))
        {
            scope.Add(task.Path.Field(name), "does not go with map.", hint);
        }

        if (work.Run?.Handler is not null) scope.Add(path, "needs a program to answer it.", "Give run.command.");
    }

    private static void CheckFile(PlannedTask task, string file, bool isTable, SpecPath path, SplitScope scope)
    {
        const string Hint = "Name a file among the task's files, an output of an earlier step, or an object.";
        if (IsUri(file))
        {
            if (InputUris.IsFile(file)) scope.Add(path, "is a file of a node, which may change.", Hint);
            if (InputUris.IsFile(file) || isTable || !file.EndsWith('/')) return;
            scope.Add(path, "is a prefix.", "Use `objects`, or name one object.");
        }
        else if (PlaceOf(file) is var (step, name) && name!.Split('/').Any(part => part is "" or ".."))
        {
            scope.Add(path, "is no relative path of a file.", Hint);
        }
        else if (step is null && task.Work.Files is null)
        {
            scope.Add(path, "names a file, and the task has no files.", "Add `files: .` to send the spec's folder.");
        }
    }

    [GeneratedRegex("^[A-Za-z][A-Za-z0-9]*:")]
    private static partial Regex Scheme();

    [GeneratedRegex(@"^\$\{outputs\.([^}]+)\}/(.*)$")]
    private static partial Regex Output();
}
