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
        if (feedback.Speeds is { } speeds) Speeds(print, speeds);
        if (feedback.Quotes is { } quotes) Quotes(print, quotes);
    }

    private static void Quotes(Printer print, QuoteFeedback quotes)
    {
        print.Line("");
        var error = quotes.MedianError is { } off ? $"; median error {Percent(off)}" : "";
        print.Line(
            $"QUOTES  {Words.Count(quotes.Jobs, "job")}{error}; {quotes.WithinLikely} within the likely bound; "
            + $"{quotes.AboveCeiling} above the ceiling");
        var grid = new Grid("NEWEST", "NAME", "EXPECTED", "LIKELY", "CEILING", "SPENT");
        foreach (var (job, name, _, quote) in quotes.Points.Take(GroupsShown))
        {
            decimal[] amounts = [quote.ExpectedUsd, quote.LikelyUsd, quote.CeilingUsd, quote.SpentUsd ?? 0];
            grid.Add([job, name, .. amounts.Select(QuoteWords.Usd)]);
        }

        print.Table(grid);
    }

    private static void Speeds(Printer print, SpeedFeedback speeds)
    {
        print.Line("");
        if (speeds is not { MedianError: { } error, Bias: { } bias })
        {
            print.Line("SPEEDS  no estimates in this period");
            return;
        }

        var than = Math.Abs(bias - 1) < 0.005 ? "as fast as"
            : $"{Percent(Math.Abs(bias - 1))} {(bias > 1 ? "faster" : "slower")} than";
        var attempts = Words.Count(speeds.Attempts, "attempt");
        print.Line($"SPEEDS  {attempts}; median error {Percent(error)}; attempts run {than} estimated");
        var grid = new Grid("WORST", "MODEL", "ATTEMPTS", "ESTIMATED", "MEASURED", "ERROR");
        foreach (var g in speeds.Groups.Take(GroupsShown))
        {
            grid.Add(g.Name, g.Model, $"{g.Attempts}", Rate(g.Predicted), Rate(g.Measured), Percent(g.MedianError));
        }

        print.Table(grid);
        if (speeds.Groups.Length - GroupsShown is > 0 and var more) print.Note($"{more} more groups; all: -o json");
    }

    private static string Rate(double steps) =>
        $"{steps.ToString(steps >= 100 ? "0" : "G3", CultureInfo.InvariantCulture)} steps/s";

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
