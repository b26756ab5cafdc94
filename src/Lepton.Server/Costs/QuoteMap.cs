using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server.Costs;

/// <summary>Maps the quotes of jobs with a deadline to the API.</summary>
internal static class QuoteMap
{
    private const string Conditions =
        "the estimate is true, machines on demand can be had in time, and prices on demand do not rise";

    private const int Digits = 4;

    public static CostQuote? Of(JobQuote? quote) =>
        quote is null ? null : Of(quote.Expected, quote.Likely, quote.Ceiling, quote.LatestEnd);

    /// <param name="live">What the region has counted since it last told the job.</param>
    public static CostQuote? Of(JobDescription job, RentPaid? live = null) => Of(job.Spec.Quote) is { } quote
        ? quote with { SpentUsd = Usd(Math.Max(live?.UsdMicros ?? 0, job.Paid?.UsdMicros ?? 0)) }
        : null;

    public static FeedbackQuote Of(QuotedCost job) => new(
        job.Job.ToString(),
        job.Name,
        job.EndedAt,
        Of(job.Expected, job.Likely, job.Ceiling, job.LatestEnd) with { SpentUsd = Usd(job.Paid) });

    private static CostQuote Of(double expected, double likely, double ceiling, DateTimeOffset end) => new()
    {
        ExpectedUsd = Usd(expected),
        LikelyUsd = Usd(likely),
        CeilingUsd = Usd(ceiling),
        LatestEnd = end,
        Conditions = Conditions,
    };

    private static decimal Usd(double micros) => Math.Round((decimal)Math.Min(micros / 1e6, 1e18), Digits);
}
