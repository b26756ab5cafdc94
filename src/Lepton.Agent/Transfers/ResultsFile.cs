using System.Globalization;
using System.Text.Json;
using Lepton.Agent.Attempts;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Agent.Transfers;

/// <summary>Writes the file that <c>${results.GROUP}</c> names: state, parameters and metrics of each task.</summary>
internal static class ResultsFile
{
    public static string Write(string group, RunSpec run, AttemptFolder folder)
    {
        var top = Staging.GroupFolder(group, folder);
        var path = $"{top}.results.json";
        using var file = folder.Confine(folder.Inputs).Create(Path.GetRelativePath(folder.Inputs, path));
        using var json = new Utf8JsonWriter(file, new JsonWriterOptions { Indented = true });
        json.WriteStartArray();
        var tasks = run.Upstream.OrEmpty().Where(task => task.Group == group && task.Result is not null).ToList();
        var ranks = Ranks(tasks.ConvertAll(task => task.Result!));
        foreach (var (at, task) in tasks.Index()) Write(json, task.IndexInGroup, task.Result!, ranks[at], top);
        json.WriteEndArray();
        return path;
    }

    /// <summary>Ranks the tasks that have succeeded by the server's rule, for each metric and both goals.</summary>
    private static ILookup<int, Rank> Ranks(List<TaskResult> results)
    {
        var values =
            from task in results.Index()
            where task.Item.Phase == TaskPhase.Succeeded
            let metrics = task.Item.Metrics.OrEmpty()
            let nonFinite = metrics.Where(m => m.NonFinite is not null).Select(m => m.Name).ToList()
            from metric in metrics
            let value = MetricRanks.Of(
                metric.Name, nameof(TaskPhase.Succeeded), metric.Value, nonFinite, task.Item.StoppedEarly)
            where value.Rank != MetricRank.Diverged
            group (Task: task.Index, Place: new SortPlace(value, "")) by metric.Name;
        var ranks =
            from metric in values
            from isMaximized in (bool[])[false, true]
            let sort = new ListSort("metric", metric.Key, isMaximized)
            let order = Comparer<SortPlace>.Create((one, other) => sort.Compare(one, other))
            from ranked in metric.OrderBy(task => task.Place, order).Index()
            select (ranked.Item.Task, Rank: new Rank(isMaximized ? "maximize" : "minimize", metric.Key, ranked.Index));
        return ranks.ToLookup(pair => pair.Task, pair => pair.Rank);
    }

    private static void Write(Utf8JsonWriter json, int index, TaskResult result, IEnumerable<Rank> ranks, string top)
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
        json.WriteStartObject("ranks");
        foreach (var goal in ranks.GroupBy(rank => rank.Goal))
        {
            json.WriteStartObject(goal.Key);
            foreach (var rank in goal) json.WriteNumber(rank.Metric, rank.Position);
            json.WriteEndObject();
        }

        json.WriteEndObject();
        var outputs = Path.Combine(top, index.ToString(CultureInfo.InvariantCulture));
        json.WriteString("outputs", result.Phase == TaskPhase.Succeeded ? outputs : null);
        json.WriteEndObject();
    }

    private readonly record struct Rank(string Goal, string Metric, int Position);
}
