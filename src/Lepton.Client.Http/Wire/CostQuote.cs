using System.Collections.Immutable;

namespace Lepton.Client.Wire;

/// <summary>What pools will pay for the machines and the egress of a job with a deadline, in US dollars.</summary>
public sealed record CostQuote
{
    public required decimal ExpectedUsd { get; init; }

    /// <summary>The job rarely costs more.</summary>
    public required decimal LikelyUsd { get; init; }

    /// <summary>The job never costs more while the <see cref="Conditions"/> hold.</summary>
    public required decimal CeilingUsd { get; init; }

    public required DateTimeOffset LatestEnd { get; init; }

    /// <summary>What the ceiling and the latest end depend on, in words.</summary>
    public required string Conditions { get; init; }

    /// <summary>What pools have paid for the job so far. Absent in the answer to a submit.</summary>
    public decimal? SpentUsd { get; init; }
}

/// <summary>The quoted and actual costs of jobs that have succeeded.</summary>
public sealed record QuoteFeedback
{
    public required int Jobs { get; init; }

    /// <summary>0.2: half of the jobs were less than 20 % off their expected cost. Absent: there were none.</summary>
    public double? MedianError { get; init; }

    /// <summary>The jobs that cost no more than their likely bound.</summary>
    public required int WithinLikely { get; init; }

    public required int AboveCeiling { get; init; }

    /// <summary>Newest first.</summary>
    public required ImmutableArray<FeedbackQuote> Points { get; init; }
}

/// <summary>A job's quote, with what it has cost.</summary>
public sealed record FeedbackQuote(string Job, string Name, DateTimeOffset EndedAt, CostQuote Quote);
