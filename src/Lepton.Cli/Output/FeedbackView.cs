using System.Collections.Immutable;
using System.Globalization;
using Lepton.Client.Wire;

namespace Lepton.Cli.Output;

/// <summary>What was foretold against what became of it: first all together, then the groups that are furthest off.</summary>
internal static class FeedbackView
{
    private const int GroupsShown = 10;

    public static void Show(Printer print, Feedback feedback)
    {
        Part(
            print, "DURATIONS", "attempt", "attempts take", feedback.Runs, feedback.MedianError, feedback.Bias,
            feedback.Groups);
        if (feedback.Starts is not { } starts) return;
        print.Line("");
        Part(print, "START TIMES", "start", "tasks wait", starts.Starts, starts.MedianError, starts.Bias, starts.Groups);
    }

    private static void Part(
        Printer print, string title, string one, string they, int count, double? error, double? bias, ImmutableArray<FeedbackGroup> groups)
    {
        if (error is not { } off || bias is not { } ratio)
        {
            print.Line($"{title}  no estimates in this period");
            return;
        }

        var than = Math.Abs(ratio - 1) < 0.005 ? $"{they} as long as estimated"
            : $"{they} {Percent(Math.Abs(ratio - 1))} {(ratio > 1 ? "longer" : "less")} than estimated";
        print.Line($"{title}  {Words.Count(count, one)}; median error {Percent(off)}; {than}");
        var grid = new Grid("WORST", $"{one.ToUpperInvariant()}S", "ESTIMATED", "DURATION", "ERROR");
        foreach (var group in groups.Take(GroupsShown))
        {
            grid.Add(group.Name, $"{group.Runs}", Time(group.ExpectedSeconds), Time(group.ActualSeconds), Percent(group.MedianError));
        }

        print.Table(grid);
        if (groups.Length > GroupsShown) print.Note($"{groups.Length - GroupsShown} more groups; all: -o json");
    }

    private static string Time(double seconds) => Words.Span(TimeSpan.FromSeconds(Math.Round(seconds)));

    private static string Percent(double part) => string.Create(CultureInfo.InvariantCulture, $"{part * 100:0}%");
}
