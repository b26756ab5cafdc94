using Lepton.Model;
using static System.FormattableString;

namespace Lepton.Local.Sample;

/// <summary>The lines that end the first command: what the scheduler did, within 80 columns.</summary>
internal static class SampleSummary
{
    private static readonly string[] s_columns = ["TASKS", "RAN ON", "TIME", "WHY THERE"];

    /// <summary>The job's result, where its tasks ran and why, and its cost.</summary>
    public static IEnumerable<string> OfJob(SampleOutcome outcome)
    {
        var job = outcome.Job;
        var took = Seconds((job.EndedAt ?? job.SubmittedAt) - job.SubmittedAt);
        yield return $" The sample job {Ended(job.State)} after {took}: {Counts(outcome)}.";
        if (job.Message is { Length: > 0 } message) yield return $" {message}";
        yield return "";
        var rows = Placements.Of(outcome).Select(p => new[] { p.Tasks, p.Where, Seconds(p.Duration), p.Why }).ToList();
        if (rows.Count > 0)
        {
            foreach (var line in Aligned([s_columns, .. rows])) yield return line;
            yield return "";
        }

        var cpu = Seconds(TimeSpan.FromHours(outcome.Cost.Items.Sum(item => item.CpuHours)));
        var usd = outcome.Cost.Usd;
        yield return Invariant($" Cost        ${usd:0.00###} for {cpu} of allocated CPU, at regional prices");
    }

    /// <summary>The chosen model, one line on its quality, and the commands that fetch it and its report.</summary>
    public static IEnumerable<string> OfModel(BestModel model, IEnumerable<string> commands)
    {
        var beaten = model.Beaten == 0 ? "none" : Invariant($"{model.Beaten}");
        yield return $" Best model  {model.Name} ({Size(model.SizeBytes)})";
        var baselines = Counted.Of(model.Baselines, "simple baseline");
        yield return $" Quality     It clearly beats {beaten} of {baselines}; see {BestModel.ReportFile}.";
        yield return "";
        yield return " Fetch the model and its report:";
        foreach (var command in commands) yield return $" {command}";
    }

    public static string Size(long bytes) => bytes < 1 << 20
        ? Invariant($"{Math.Ceiling(bytes / 1024.0):0} KiB")
        : Invariant($"{bytes / (double)(1 << 20):0.0} MiB");

    private static string Ended(string state) =>
        state == nameof(JobPhase.Cancelled) ? "was cancelled" : state.ToLowerInvariant();

    private static string Counts(SampleOutcome outcome)
    {
        var succeeded = outcome.Tasks.Count(task => task.State == nameof(TaskPhase.Succeeded));
        var all = Counted.Of(outcome.Tasks.Count, "task");
        if (succeeded < outcome.Tasks.Count) return Invariant($"{succeeded} of {all} succeeded");
        return $"{all} in {Counted.Of(outcome.Tasks.DistinctBy(task => task.Region).Count(), "region")}";
    }

    private static string Seconds(TimeSpan time) =>
        time.TotalSeconds < 10 ? Invariant($"{time.TotalSeconds:0.0} s") : Invariant($"{time.TotalSeconds:0} s");

    private static IEnumerable<string> Aligned(IReadOnlyList<string[]> rows)
    {
        var widths = Enumerable.Range(0, s_columns.Length).Select(i => rows.Max(row => row[i].Length)).ToList();
        return rows.Select(row => $" {string.Join("  ", row.Select((cell, i) => cell.PadRight(widths[i])))}".TrimEnd());
    }
}
