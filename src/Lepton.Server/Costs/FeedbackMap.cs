using System.Collections.Immutable;
using Lepton.Client.Wire;

namespace Lepton.Server.Costs;

/// <summary>How far off run times, start times and speeds were.</summary>
internal static class FeedbackMap
{
    private const int GroupsShown = 50;

    /// <summary>Shorter ones are measured no better than to a second.</summary>
    private const double Shortest = 1;

    /// <param name="runs">Newest first.</param>
    /// <param name="starts">Newest first; null: no region tells.</param>
    public static Feedback Of(
        IReadOnlyList<FeedbackRun> runs,
        IReadOnlyList<FeedbackStart>? starts,
        DateTimeOffset from,
        int shown,
        ImmutableArray<MissingRegion>? missing)
    {
        Span[] ran = [.. runs.Select(r => new Span(r.Name, r.ExpectedSeconds, r.ActualSeconds))];
        return new Feedback
        {
            From = from,
            Runs = runs.Count,
            MedianError = MedianOf(ran, Error),
            Bias = MedianOf(ran, Ratio),
            Groups = Groups(ran),
            Points = [.. runs.Take(shown)],
            Starts = starts is null ? null : Of(starts, shown),
            Missing = missing,
        };
    }

    /// <param name="speeds">Newest first.</param>
    public static SpeedFeedback OfSpeeds(FeedbackSpeed[] speeds, int shown)
    {
        var groups = speeds.GroupBy(s => (s.Name, s.Model)).Select(same => new SpeedFeedbackGroup(
            same.Key.Name,
            same.Key.Model,
            same.Count(),
            Median(same.Select(s => s.Predicted)),
            Median(same.Select(s => s.Measured)),
            ErrorOf(same)));
        return new SpeedFeedback
        {
            Attempts = speeds.Length,
            MedianError = speeds is [] ? null : ErrorOf(speeds),
            Bias = speeds is [] ? null : Rounded(Median(speeds.Select(s => s.Measured / s.Predicted))),
            Groups = [.. groups.OrderByDescending(g => g.MedianError).Take(GroupsShown)],
            Points = [.. speeds.Take(shown)],
        };

        static double ErrorOf(IEnumerable<FeedbackSpeed> all) =>
            Rounded(Median(all.Select(s => Math.Abs((s.Measured / s.Predicted) - 1))));
    }

    /// <param name="jobs">Newest first.</param>
    public static QuoteFeedback? OfQuotes(FeedbackQuote[] jobs, int shown)
    {
        var quotes = jobs.Select(job => job.Quote).ToList();
        var errors = quotes.Where(quote => quote.ExpectedUsd > 0)
            .Select(quote => Math.Abs((double)((quote.SpentUsd ?? 0) / quote.ExpectedUsd) - 1)).ToList();
        return jobs is [] ? null : new()
        {
            Jobs = jobs.Length,
            MedianError = errors is [] ? null : Rounded(Median(errors)),
            WithinLikely = quotes.Count(quote => quote.SpentUsd <= quote.LikelyUsd),
            AboveCeiling = quotes.Count(quote => quote.SpentUsd > quote.CeilingUsd),
            Points = [.. jobs.Take(shown)],
        };
    }

    private static StartFeedback Of(IReadOnlyList<FeedbackStart> starts, int shown)
    {
        Span[] waits = [.. starts.Select(s => new Span(s.Name, s.ExpectedSeconds, s.ActualSeconds))];
        return new StartFeedback
        {
            Starts = starts.Count,
            MedianError = MedianOf(waits, Error),
            Bias = MedianOf(waits, Ratio),
            Groups = Groups(waits),
            Points = [.. starts.Take(shown)],
        };
    }

    private static ImmutableArray<FeedbackGroup> Groups(IEnumerable<Span> spans) =>
    [
        .. spans.GroupBy(s => s.Name).Select(Group)
            .OrderByDescending(g => g.MedianError)
            .ThenByDescending(g => g.Runs)
            .ThenBy(g => g.Name, StringComparer.Ordinal)
            .Take(GroupsShown),
    ];

    private static FeedbackGroup Group(IGrouping<string, Span> group) => new()
    {
        Name = group.Key,
        Runs = group.Count(),
        ExpectedSeconds = Rounded(Median(group.Select(s => s.Expected))),
        ActualSeconds = Rounded(Median(group.Select(s => s.Actual))),
        MedianError = Rounded(Median(group.Select(Error))),
        Bias = Rounded(Median(group.Select(Ratio))),
    };

    private static double? MedianOf(Span[] spans, Func<Span, double> value) =>
        spans.Length == 0 ? null : Rounded(Median(spans.Select(value)));

    private static double Ratio(Span span) => Math.Max(span.Actual, Shortest) / Math.Max(span.Expected, Shortest);

    private static double Error(Span span) => Math.Abs(Ratio(span) - 1);

    private static double Median(IEnumerable<double> values)
    {
        var sorted = values.Order().ToArray();
        var middle = sorted.Length / 2;
        return sorted.Length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    }

    private static double Rounded(double value) => Math.Round(value, 3);

    /// <summary>A length of time as it was expected and as it was, in seconds.</summary>
    private readonly record struct Span(string Name, double Expected, double Actual);
}
