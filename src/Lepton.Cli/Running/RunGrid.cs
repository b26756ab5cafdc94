using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Lepton.Cli.Running;

/// <summary>Turns the spec of <c>lepton run</c> into a job with one task for each combination of a grid.</summary>
internal static class RunGrid
{
    /// <exception cref="UsageException">An axis has no values, or the tasks are also an array or a gang.</exception>
    public static void Add(JsonObject spec, RunAsked asked)
    {
        if (asked is not { Array: null, Gang: null })
        {
            throw new UsageException("--grid does not go with --array or --gang.", "Add an axis: --grid seed=1,2,3.");
        }

        var grid = new JsonObject();
        foreach (var axis in asked.Grid)
        {
            if (axis.Split('=', 2) is not [{ Length: > 0 } name, { Length: > 0 } values] || grid.ContainsKey(name))
            {
                throw new UsageException(
                    $"--grid '{axis}' is not a new name with its values.", "For example --grid lr=0.1,0.01.");
            }

            grid[name] = new JsonArray([.. values.Split(',').Select(value => JsonValue.Create(value.Trim()))]);
        }

        AsStep(spec, "grid", grid, [.. grid.Select(axis => axis.Key)]);
    }

    /// <summary>Makes the spec a job of one step, which has this field and runs the program.</summary>
    public static void AsStep(JsonObject spec, string field, JsonNode value, IReadOnlyList<string> axes)
    {
        var run = spec["run"]!.AsObject();
        var task = new JsonObject { ["name"] = spec["name"]!.DeepClone(), [field] = value };
        task["run"] = Program(run, axes);
        foreach (var name in (string[])["outputs", "checkpoint", "preemption", "progressPattern"])
        {
            if (spec.Remove(name, out var own)) task[name] = own;
        }

        if (run.Count == 0) spec.Remove("run");
        spec["kind"] = "Job";
        spec["tasks"] = new JsonArray(task);
    }

    /// <summary>A shell line reads the values from variables, so that a value never becomes a command.</summary>
    private static JsonObject Program(JsonObject run, IReadOnlyList<string> names)
    {
        if (run.Remove("script", out var line))
        {
            return new JsonObject { ["script"] = Filled(line!, names, name => $"${{LEPTON_GRID_{Variable(name)}}}") };
        }

        var field = RunSpec.WordsField(run);
        run.Remove(field, out var command);
        var words = command!.AsArray().Select(word => Filled(word!, names, name => $"${{grid.{name}}}"));
        return new JsonObject { [field] = new JsonArray([.. words]) };
    }

    /// <summary>Braces behind a dollar are the program's own.</summary>
    public static JsonNode Filled(JsonNode text, IReadOnlyList<string> names, Func<string, string> placeholder) =>
        Regex.Replace(
            text.GetValue<string>(),
            @"(?<!\$)\{([\w.-]+)\}",
            found => names.Contains(found.Groups[1].Value) ? placeholder(found.Groups[1].Value) : found.Value);

    public static string Variable(string name) => name.Replace('.', '_').Replace('-', '_').ToUpperInvariant();
}
