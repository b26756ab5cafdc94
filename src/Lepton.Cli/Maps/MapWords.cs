using System.Globalization;
using Lepton.Cli.Output;
using Lepton.Client.Wire;

namespace Lepton.Cli.Maps;

/// <summary>Describes a job that has maps by its items, as the counts of its workers say little.</summary>
internal static class MapWords
{
    private const int Width = 80;

    public static bool HasMap(this JobDetail job) => job.Groups.Any(group => group.Map is not null);

    public static bool HasSucceeded(this MapProgress map) => map.Succeeded == map.Total;

    public static bool IsFinished(this MapProgress map) => map.Succeeded + map.Failed == map.Total;

    /// <summary><c>400 of 1,000 items done</c>, or <c>398 of 1,000 items, 2 failed</c>.</summary>
    public static string Counts(MapProgress map) => map.Total is not { } total
        ? "items not counted"
        : $"{Number(map.Succeeded)} of {Items(total)}{(map.Failed > 0 ? $", {Number(map.Failed)} failed" : " done")}"
            + (map.SkippedRows is { } rows ? $", {Words.Count(rows, "empty row")} skipped" : "");

    /// <summary>The state and the counts, then why the job has failed and how to continue it.</summary>
    public static string Progress(JobDetail job)
    {
        List<string> lines = job.Groups is [{ Map: { } only }]
            ? [$"{job.Id} {job.State}, {Counts(only)}"]
            : [$"{job.Id} {job.State}", .. job.Groups.Select(group => $"  {group.Name}: {Counts(group)}")];
        var maps = job.Groups.Select(group => group.Map).OfType<MapProgress>().ToList();
        var isOver = TaskStates.IsJobOver(job.State);
        var error = maps.Select(map => map.FirstError).FirstOrDefault(first => first is not null);
        if (isOver && job.Message is { } message) lines.AddRange(Indented(message));
        if (error is not null && !(isOver && job.Message?.Contains(error, StringComparison.Ordinal) == true))
        {
            lines.AddRange(Indented($"first error: {error}"));
        }

        if (isOver && maps.Exists(map => map.Failed > 0 || (map.Succeeded > 0 && !map.HasSucceeded())))
        {
            lines.Add($"  To run the rest: lepton retry {job.Id} --failed");
        }

        return string.Join('\n', lines);
    }

    /// <summary>The sum of the maps that a job works on; null: it works on other steps, or has no map.</summary>
    public static MapProgress? Current(JobDetail job) => job.Groups is [{ Map: { } only }]
        ? only
        : Sum([.. job.Groups.Where(g => g.Ready).Select(g => g.Map).OfType<MapProgress>().Where(m => !m.IsFinished())]);

    /// <summary>Null for no maps.</summary>
    public static MapProgress? Sum(IReadOnlyCollection<MapProgress> maps) => maps.Count == 0 ? null : new()
    {
        Total = maps.All(map => map.Total is null) ? null : Sum(maps, map => map.Total ?? 0),
        Succeeded = Sum(maps, map => map.Succeeded),
        Failed = Sum(maps, map => map.Failed),
        Running = Sum(maps, map => map.Running),
    };

    /// <summary>One line for each step: what a retry of this job runs, and what it takes over.</summary>
    public static IEnumerable<string> Again(JobDetail earlier, bool onlyFailed) =>
        from step in earlier.Groups
        let taken = onlyFailed ? step.Map?.Succeeded ?? step.Succeeded : 0
        let total = step.Map is null ? step.Total : step.Map.Total
        let all = total is null ? "all items" : step.Map is null ? Words.Count(step.Total, "task") : Items(total.Value)
        select $"  {(earlier.Groups.Length > 1 ? $"{step.Name}: " : "")}" + (taken > 0
            ? $"{Number(total - taken)} of {all} run again, {Number(taken)} taken over"
            : $"{all} again");

    public static Grid Table(IEnumerable<JobGroup> groups)
    {
        var grid = new Grid("MAP", "ITEMS", "SUCCEEDED", "FAILED", "RUNNING", "OPEN");
        foreach (var group in groups)
        {
            if (group.Map is not { } map) continue;
            int?[] counts =
                [map.Total, map.Succeeded, map.Failed, map.Running, map.Total - map.Succeeded - map.Failed];
            grid.Add([group.Name, .. counts.Select(count => count is null ? "-" : $"{count}")]);
        }

        return grid;
    }

    private static string Counts(JobGroup group) => group.Map is { } map
        ? Counts(map)
        : $"{group.Succeeded} of {Words.Count(group.Total, "task")}"
            + (group.Failed > 0 ? $", {group.Failed} failed" : " done");

    private static IEnumerable<string> Indented(string text) =>
        Harmless.Text(text).Split('\n').SelectMany(line => WordWrap.Of(line, Width - 2)).Select(line => $"  {line}");

    private static int Sum(IEnumerable<MapProgress> maps, Func<MapProgress, long> count) =>
        int.CreateSaturating(maps.Sum(count));

    private static string Items(int count) => count == 1 ? "1 item" : $"{Number(count)} items";

    private static string Number(int? count) => string.Create(CultureInfo.InvariantCulture, $"{count:N0}");
}
