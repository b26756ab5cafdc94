using Lepton.Client;
using Lepton.Client.Wire;
using static System.FormattableString;

namespace Lepton.Cli.Output;

/// <summary>Prints goodput in at most 80 columns.</summary>
internal static class GoodputLines
{
    private const int Width = 80;

    /// <summary>Adds goodput to a status, unless the work has only waited so far.</summary>
    public static async Task Append(CommandContext context, string job, int? task = null)
    {
        try
        {
            var goodput = await context.Lepton.GetGoodputAsync(job, task, context.Cancel);
            if (goodput.WaitingSeconds < goodput.WallSeconds) Show(context, goodput, showsZeros: false);
        }
        catch (LeptonException e)
        {
            // The job has been deleted since its status was read.
            if (e.Code == ProblemCodes.NotFound) return;
            context.Print.Note($"goodput is unavailable: {e.Message}");
        }
    }

    public static void Show(CommandContext context, JobGoodput goodput, bool showsZeros = true)
    {
        var runs = goodput.Runs > 1 ? Invariant($" in {goodput.Runs:N0} runs") : "";
        var sample = goodput.SampledRuns is { } read ? Invariant($" (sample of {read:N0})") : "";
        var failures = goodput.Failures > 0 ? $", {Words.Count(goodput.Failures, "failure")}" : "";
        var percent = Math.Floor(goodput.Ratio * 1000) / 10;
        Print("", Invariant($"goodput: {percent:0.#}% of {Span(goodput.WallSeconds)}{runs}{sample}{failures}"));
        var (kept, redone) = context.Terminal.IsTerminal ? ("useful work", "lost work") : ("kept", "redone");
        (string Name, double Seconds)[] parts =
        [
            (kept, goodput.KeptSeconds), (redone, goodput.RedoneSeconds), ("starting", goodput.StartingSeconds),
            ("stalled", goodput.StalledSeconds), ("paused", goodput.PausedSeconds), ("waiting", goodput.WaitingSeconds),
        ];
        var shown = parts.Where(part => showsZeros || part.Seconds > 0);
        Print("  ", string.Join(", ", shown.Select(part => $"{part.Name} {Span(part.Seconds)}")));
        if (goodput.CheckpointAt is { } saved) Print("", $"last checkpoint: {Words.Span(context.Now - saved)} ago");
        foreach (var warning in goodput.Warnings ?? []) Print("", $"warning: {warning}");
        if (goodput.Advice is not { } advice) return;
        var group = goodput.Runs > 1 ? $" for {advice.Group}" : "";
        var current = advice.CurrentSeconds is { } every ? $" (now {Span(every)})" : "";
        Print("", $"advised checkpoint interval{group}: {Span(advice.IntervalSeconds)}{current}");
        Print("  ", $"for a failure every {Span(advice.SecondsBetweenFailures)} "
            + $"({(advice.FailuresObserved ? "observed" : "assumed")}) and {Span(advice.SaveSeconds)} to save "
            + (advice.SaveMeasured == true ? "(measured)" : "(estimated)"));

        void Print(string indent, string text)
        {
            foreach (var line in WordWrap.Of(text, Width - indent.Length)) context.Print.Line(indent + line);
        }
    }

    private static string Span(double seconds) => seconds switch
    {
        < 100 * TimeSpan.SecondsPerDay => Model.Readable.Time(TimeSpan.FromSeconds(seconds)),
        _ => Invariant($"{seconds / TimeSpan.SecondsPerDay:N0}d"),
    };
}
