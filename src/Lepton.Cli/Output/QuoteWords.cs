using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Output;

/// <summary>The quote of a job with a deadline, for people.</summary>
internal static class QuoteWords
{
    public static string Amounts(CostQuote quote) =>
        $"expected {Usd(quote.ExpectedUsd)}, likely at most {Usd(quote.LikelyUsd)}, "
        + $"ceiling {Usd(quote.CeilingUsd)}; ends by {Grids.Time(quote.LatestEnd)}";

    public static string Conditions(CostQuote quote) => $"the ceiling and the end hold if {quote.Conditions}";

    public static void Show(Printer print, JobDetail job)
    {
        if (job.Quote is { } quote) print.Line($"quote: spent {Usd(quote.SpentUsd ?? 0)}; {Amounts(quote)}");
        if (job.LateSeconds is { } late)
        {
            print.Line($"late: {Words.Span(TimeSpan.FromSeconds(late))} past its deadline");
        }

        if (job.DeadlineRisk is { } risk) print.Line($"deadline: {risk}");
    }

    /// <summary>The status of a task does not fail for the quote of its job.</summary>
    public static async Task Append(CommandContext context, string job)
    {
        try
        {
            Show(context.Print, await context.Lepton.GetJobAsync(job, context.Cancel));
        }
        catch (LeptonException)
        {
            // The task was shown.
        }
    }

    public static string Usd(decimal usd) => FormattableString.Invariant($"${usd:#,0.00}");
}
