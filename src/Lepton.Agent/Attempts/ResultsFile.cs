using System.Globalization;
using System.Text.Json;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Agent.Attempts;

/// <summary>Writes the file that <c>${results.GROUP}</c> names: state, parameters and metrics of each task.</summary>
internal static class ResultsFile
{
    public static string Write(string group, RunSpec run, AttemptFolder folder)
    {
        var top = Staging.GroupFolder(group, folder);
        Directory.CreateDirectory(folder.Inputs);
        var path = $"{top}.results.json";
        using var file = File.Create(path);
        using var json = new Utf8JsonWriter(file, new JsonWriterOptions { Indented = true });
        json.WriteStartArray();
        foreach (var task in run.Upstream.OrEmpty().Where(task => task.Group == group))
        {
            if (task.Result is { } result) Write(json, task.IndexInGroup, result, top);
        }

        json.WriteEndArray();
        return path;
    }

    private static void Write(Utf8JsonWriter json, int index, TaskResult result, string top)
    {
        json.WriteStartObject();
        json.WriteNumber("index", index);
        json.WriteString("state", result.Phase.ToString());
        json.WriteBoolean("stoppedEarly", result.StoppedEarly);
        json.WriteBoolean(
            "diverged",
            result.Metrics.OrEmpty().Any(metric => metric.NonFinite is not null && MetricNames.IsLoss(metric.Name)));
        json.WriteStartObject("parameters");
        foreach (var (name, value) in result.Parameters) json.WriteString(name, value);
        json.WriteEndObject();
        json.WriteStartObject("metrics");
        foreach (var metric in result.Metrics.OrEmpty())
        {
            if (metric.NonFinite is { } word) json.WriteString(metric.Name, word);
            else json.WriteNumber(metric.Name, metric.Value);
        }

        json.WriteEndObject();
        var outputs = Path.Combine(top, index.ToString(CultureInfo.InvariantCulture));
        json.WriteString("outputs", result.Phase == TaskPhase.Succeeded ? outputs : null);
        json.WriteEndObject();
    }
}
