using System.Text.Json.Nodes;

namespace Lepton.Cli.Running;

/// <summary>A command line as a job spec.</summary>
internal static class RunSpec
{
    private const int LongestName = 63;

    /// <summary>
    /// Fields of the spec, and the options of <c>lepton run</c> that fill them: a mistake is named as it was typed.
    /// </summary>
    private static readonly (string Field, string Option)[] s_options =
    [
        ("name", "--name"), ("labels", "--label"), ("queue", "--queue"), ("priority", "--priority"),
        ("timeLimit", "--time-limit"), ("outputs", "--outputs"), ("files", "--files"), ("resources.gpus", "--gpus"),
        ("resources.cpus", "--cpus"), ("resources.memory", "--memory"), ("placement.regions", "--region"),
        ("run.image", "--image"), ("run.workdir", "--workdir"), ("run.env", "--env"), ("array.count", "--array"),
        ("gang.size", "--gang"), ("run.command", "COMMAND"), ("run.script", "COMMAND"),
        ("setup", "--setup"), ("after", "--after"), ("tasks[0].grid", "--grid"), ("tasks[0].run", "COMMAND"),
        ("tasks[0].outputs", "--outputs"), ("inputs", "--input"), ("run.args", "COMMAND"),
        ("run.secrets", "--env"), ("estimate.steps", "--total-steps"), ("placement.optimize", "--optimize"),
        .. ResumeOptions.Table.Select(row => (row.Field, row.Option)),
        .. ResumeOptions.Table.Select(row => ($"tasks[0].{row.Field}", row.Option)),
        ("tasks[0].map.lines", "--lines"), ("tasks[0].map.jsonLines", "--json-lines"),
        ("tasks[0].map.separator", "--separator"), ("tasks[0].map.keepEmptyRows", "--keep-empty-rows"),
        ("tasks[0].map.objects", "--objects"), ("tasks[0].map.workers", "--workers"),
        ("tasks[0].map.batch", "--batch"), ("tasks[0].map.retries", "--retries"),
        ("tasks[0].map.timeout", "--item-timeout"), ("tasks[0].map.count", "--count"),
    ];

    /// <exception cref="UsageException">A label lacks its value, or two options exclude each other.</exception>
    public static JsonObject Of(RunAsked asked)
    {
        if (asked is { Array: not null, Gang: not null })
        {
            throw new UsageException(
                "--array and --gang exclude each other: tasks start one by one, or together.",
                "Leave one of them out.");
        }

        if (asked is { NoFiles: true, Files: not null })
            throw new UsageException("--files and --no-files exclude each other.", "Leave one of them out.");
        var usesEntryPoint = asked.AreArgs || asked.Command.Count == 0;
        if (usesEntryPoint && asked.Image is null)
        {
            throw asked.AreArgs
                ? new UsageException("--args are for an image's entry point.", "Name the image with --image.")
                : new UsageException(
                    "There is no COMMAND to run.",
                    $"For example `lepton {(asked.Map is null ? "run" : "map --count 9")} python train.py`.");
        }

        var run = usesEntryPoint ? new() { ["args"] = List(asked.Command.Select(AsTyped)) } : Program(asked.Command);
        Set(run, "image", asked.Image);
        Set(run, "workdir", asked.Workdir);
        Set(run, "env", Map(asked.Env, AsTyped));
        Set(run, "secrets", Map(asked.Secrets, name => name));
        var resources = new JsonObject();
        Set(resources, "gpus", asked.Gpus);
        Set(resources, "cpus", asked.Cpus);
        Set(resources, "memory", asked.Memory);
        if (asked.WholeNode) resources["wholeNode"] = true;
        var spec = new JsonObject
        {
            ["apiVersion"] = "lepton.dev/v1",
            ["kind"] = asked.Array is not null ? "TaskArray" : asked.Gang is not null ? "Gang" : "Task",
            ["name"] = asked.Name
                ?? NameOf(usesEntryPoint ? [asked.Image!.Split('/')[^1].Split(':', '@')[0]] : asked.Command),
            ["run"] = run,
        };
        if (asked.Array is { } tasks) spec["array"] = new JsonObject { ["count"] = tasks };
        if (asked.Gang is { } members) spec["gang"] = new JsonObject { ["size"] = members };
        Set(spec, "queue", asked.Queue);
        if (asked.Priority is { } priority) spec["priority"] = priority;
        Set(spec, "timeLimit", asked.TimeLimit);
        Set(spec, "labels", Map(asked.Labels, text => text));
        Set(spec, "outputs", List(asked.Outputs));
        Set(spec, "files", asked.Files);
        Set(spec, "resources", resources);
        var placement = new JsonObject();
        Set(placement, "regions", List(asked.Regions));
        Set(placement, "optimize", asked.Optimize);
        Set(spec, "placement", placement);
        if (asked.Steps is { } steps) spec["estimate"] = new JsonObject { ["steps"] = steps };
        ResumeOptions.Add(spec, asked.Resuming);
        Set(spec, "setup", asked.Setup is null ? new JsonObject() : new JsonObject { ["file"] = asked.Setup });
        Set(spec, "after", List(asked.After));
        if (asked.Inputs.Count > 0) RunInputs.Add(spec, asked);
        if (asked.Grid.Count > 0) RunGrid.Add(spec, asked);
        if (asked.Map is { } map) RunGrid.AsStep(spec, "map", map, []);
        return spec;
    }

    /// <summary>The field of <c>run</c> that holds the typed words, if they are no script.</summary>
    public static string WordsField(JsonNode run) => run["args"] is null ? "command" : "args";

    /// <summary>A sentence about a field of the spec as one about the option that was typed.</summary>
    public static string InOptions(string? path, string message)
    {
        if (path is null || !message.StartsWith($"{path}: ", StringComparison.Ordinal)) return message;
        var text = message[(path.Length + 2)..];
        if (path == "resources") return text.Replace("resources.", "--", StringComparison.Ordinal);
        foreach (var (field, option) in s_options)
        {
            if (path.StartsWith(field, StringComparison.Ordinal) && path[field.Length..] is "" or ['.' or '[', ..])
            {
                return $"{option}: {text}";
            }
        }

        return message;
    }

    /// <summary>The API has notes as strings. One about a field has the form <c>path: text</c>.</summary>
    public static string NoteInOptions(string note) => InOptions(note.Split(": ", 2)[0], note);

    /// <summary>After the script that it runs, else after the program.</summary>
    public static string NameOf(IReadOnlyList<string> command)
    {
        var words = WordsOf(command);
        var script = words.Skip(1).FirstOrDefault(w => Path.GetExtension(w).Length > 1 && File.Exists(w));
        var letters = Path.GetFileNameWithoutExtension(script ?? (words.Count > 0 ? words[0] : "")).ToLowerInvariant();
        var name = string.Concat(letters.Select(c => char.IsAsciiLetterOrDigit(c) ? c : '-')).Trim('-');
        if (name.Length > LongestName) name = name[..LongestName].TrimEnd('-');
        return name.Length > 0 ? name : "run";
    }

    /// <summary>
    /// Arguments arrive as they were typed, whatever a spec would read into them. One text with blanks is what a shell
    /// would read, unless a program is called so.
    /// </summary>
    private static JsonObject Program(IReadOnlyList<string> command) => IsForShell(command)
        ? new JsonObject { ["script"] = command[0] }
        : new JsonObject { ["command"] = List(command.Select(AsTyped)) };

    private static bool IsForShell(IReadOnlyList<string> command) =>
        command is [var line] && line.Any(char.IsWhiteSpace) && !File.Exists(line);

    /// <summary>About what a shell would make of a text, which is enough to find names of files in it.</summary>
    private static IReadOnlyList<string> WordsOf(IReadOnlyList<string> command) =>
        IsForShell(command) ? command[0].Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries) : command;

    private static string AsTyped(string text) => text.Replace("${", "$${", StringComparison.Ordinal);

    private static string NoValue(string label) =>
        throw new UsageException($"--label '{label}' has no value.", $"Use `--label {label}=yes`.");

    private static JsonObject Map(IReadOnlyList<string> pairs, Func<string, string> write)
    {
        var map = new JsonObject();
        foreach (var pair in pairs)
        {
            var at = pair.IndexOf('=', StringComparison.Ordinal);
            map[at < 0 ? pair : pair[..at]] = write(at < 0 ? NoValue(pair) : pair[(at + 1)..]);
        }

        return map;
    }

    private static JsonArray List(IEnumerable<string> texts) => new([.. texts.Select(t => JsonValue.Create(t))]);

    private static void Set(JsonObject to, string name, string? value)
    {
        if (value is not null) to[name] = value;
    }

    private static void Set(JsonObject to, string name, JsonNode value)
    {
        if (value is JsonObject { Count: > 0 } or JsonArray { Count: > 0 }) to[name] = value;
    }
}
