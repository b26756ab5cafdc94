using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Lepton.Client.Wire;
using Lepton.Specs;

namespace Lepton.Cli.Comparing;

/// <summary>Reads a job's spec as named settings, such as <c>lr</c> for the argument <c>--lr 0.1</c>.</summary>
internal sealed partial class SpecSettings(JobDetail job)
{
    private const int HashShown = 8;

    /// <summary>These name the job, or give it the tasks whose parameters are shown anyway.</summary>
    private static readonly HashSet<string> s_skipped =
    [
        "apiVersion", "kind", "name", "tasks", "array", "split", "grid", "parameters", "random", "only", "dependsOn",
    ];

    private readonly JsonObject _spec =
        SpecReader.Read(job.Spec, SpecFormat.Detect, SpecContext.None).Document is { } read
            ? JsonNode.Parse(SpecText.ToJson(read))!.AsObject()
            : [];

    /// <summary>The command of a job with one step, as one line; null if it has none or several.</summary>
    public string? Command()
    {
        var run = job.Groups is [var only] ? StepOf(only.Name)?["run"] ?? _spec["run"] : null;
        var program = run?["script"] ?? run?["command"] ?? run?["args"];
        if (program is JsonArray words) return string.Join(' ', words);
        return program is JsonValue && $"{program}".Trim() is var line && !line.Contains('\n') ? line : null;
    }

    /// <summary>The settings of a task. Its step's fields replace the job's, and its parameters replace both.</summary>
    public Dictionary<string, string> Of(string step, IReadOnlyDictionary<string, string> parameters)
    {
        var fields = new Dictionary<string, JsonNode>();
        foreach (var (name, value) in _spec.Concat(StepOf(step) ?? []).Where(field => !s_skipped.Contains(field.Key)))
        {
            Flatten(name, value, fields);
        }

        var settings = new Dictionary<string, string>();
        foreach (var (path, value) in fields)
        {
            if (path is "run.command" or "run.args" or "run.script") AddCommand(value, Filled, settings);
            else if (path == "files.uri") settings["files"] = Hash($"{value}");
            else if (path.Split('.')[0] != "files") settings[Short(path)] = Filled(TextOf(value));
        }

        foreach (var (name, value) in parameters) settings[name] = value;
        return settings;

        string Filled(string text) =>
            GridValue().Replace(text, found => parameters.GetValueOrDefault(found.Groups[1].Value, found.Value));
    }

    private JsonObject? StepOf(string name) =>
        (_spec["tasks"] as JsonArray)?.FirstOrDefault(step => $"{step!["name"]}" == name)?.AsObject();

    private static void Flatten(string path, JsonNode? value, Dictionary<string, JsonNode> fields)
    {
        if (value is not (null or JsonObject)) fields[path] = value;
        foreach (var (name, inner) in value as JsonObject ?? []) Flatten($"{path}.{name}", inner, fields);
    }

    /// <summary>Options and <c>name=value</c> become settings. The other words together are the command.</summary>
    private static void AddCommand(JsonNode command, Func<string, string> filled, Dictionary<string, string> settings)
    {
        var text = command is JsonArray ? "" : $"{command}".Trim();
        if (text.Contains('\n', StringComparison.Ordinal))
        {
            settings["script"] = Hash(text);
            return;
        }

        var words = command is JsonArray list ? [.. list.Select(word => $"{word}")] : text.Split(' ', '\t');
        var (plain, own, option) = (new List<string>(), new Dictionary<string, List<string>>(), (List<string>?)null);
        foreach (var word in words.Where(word => word.Length > 0).Select(filled))
        {
            if (Option().Match(word) is { Success: true } found)
            {
                var (name, value) = (found.Groups["name"].Value, found.Groups["value"]);
                var values = own[name] = own.GetValueOrDefault(name) ?? [];
                if (value.Success) values.Add(value.Value);
                option = value.Success ? null : values;
            }
            else
            {
                (option ?? plain).Add(word);
            }
        }

        settings["command"] = string.Join(' ', plain);
        foreach (var (name, values) in own) settings[name] = values.Count == 0 ? "true" : string.Join(' ', values);
    }

    private static string Short(string path) => path.StartsWith("run.", StringComparison.Ordinal) ? path[4..] : path;

    private static string TextOf(JsonNode value) => value is JsonArray list && list.All(item => item is JsonValue)
        ? string.Join(',', list)
        : value is JsonValue ? $"{value}" : value.ToJsonString();

    private static string Hash(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..HashShown];

    [GeneratedRegex(@"^(--?(?<name>[A-Za-z][\w.-]*)(=(?<value>.*))?|\+*(?<name>[A-Za-z][\w.-]*)=(?<value>.*))$")]
    private static partial Regex Option();

    [GeneratedRegex(@"\$\{grid\.([^}]+)\}")]
    private static partial Regex GridValue();
}
