using System.Collections.Immutable;

namespace Lepton.Client.Wire;

/// <summary>What work has cost within a span of time, by the prices of the regions where it ran.</summary>
public sealed record CostReport
{
    public required DateTimeOffset From { get; init; }

    public required DateTimeOffset To { get; init; }

    /// <summary>Keys of each item.</summary>
    public required ImmutableArray<string> By { get; init; }

    public required decimal Usd { get; init; }

    /// <summary>What those cost by the hour that run at the end of the span.</summary>
    public required decimal UsdPerHour { get; init; }

    /// <summary>The dearest first.</summary>
    public required ImmutableArray<CostItem> Items { get; init; }

    /// <summary>True: not all of the span, or not all regions are in it.</summary>
    public required bool Truncated { get; init; }

    public ImmutableArray<MissingRegion>? Missing { get; init; }

    /// <summary>
    /// <c>attempts</c>, or <c>ledger</c>: the span then has whole days of UTC, and <c>tasks</c> counts attempts.
    /// </summary>
    public string? Source { get; init; }

    /// <summary>Jobs that ended before this are past retention, and left out; absent: the span has none.</summary>
    public DateTimeOffset? RetainedFrom { get; init; }

    /// <summary>True: a region has node pools, whose idle machines are only in the ledger.</summary>
    public bool? WithoutIdleMachines { get; init; }

    /// <summary>The monthly budgets of teams, whatever the span and the filter; absent: there are none.</summary>
    public ImmutableArray<BudgetDetail>? Budgets { get; init; }

    /// <summary>Says whether the report has the requests and tokens of services, in place of work.</summary>
    public bool IsOfCalls() => By.Any(key => key is "key" or "service") || Items is [{ Requests: not null }, ..];
}

/// <summary>What a team may spend in one region in this month, and what it has spent.</summary>
public sealed record BudgetDetail
{
    public required string Team { get; init; }

    public required string Region { get; init; }

    public required decimal MonthlyUsd { get; init; }

    /// <summary>The fleet's budget, of which this is the region's share; absent: there is none.</summary>
    public decimal? FleetMonthlyUsd { get; init; }

    public required decimal SpentUsd { get; init; }

    /// <summary><c>warn</c>, <c>hold</c> or <c>refuse</c>.</summary>
    public required string OnExceed { get; init; }

    public required DateTimeOffset RenewsAt { get; init; }
}

/// <summary>What one group of work has used and cost.</summary>
public sealed record CostItem
{
    /// <summary>For example <c>team</c>: <c>nlp</c>.</summary>
    public required ImmutableSortedDictionary<string, string> Key { get; init; }

    public required decimal Usd { get; init; }

    public required decimal UsdPerHour { get; init; }

    /// <summary>Held, whether they computed or not.</summary>
    public required double DeviceHours { get; init; }

    public required double CpuHours { get; init; }

    /// <summary>Device hours in which a kernel ran, and in which none did; absent: not measured.</summary>
    public double? BusyHours { get; init; }

    public double? IdleHours { get; init; }

    /// <summary>The device hours of the attempts that were measured: divide busy and idle hours by these.</summary>
    public double? MeasuredHours { get; init; }

    /// <summary>What the measured attempts have cost.</summary>
    public decimal? MeasuredUsd { get; init; }

    /// <summary>What the idle ones have cost.</summary>
    public decimal? IdleUsd { get; init; }

    public required int Tasks { get; init; }

    public required int Running { get; init; }

    /// <summary>Tasks that used something without a price: they count as free.</summary>
    public required int Unpriced { get; init; }

    /// <summary>The requests that services have answered. Only a report by key or service has them.</summary>
    public long? Requests { get; init; }

    public long? InputTokens { get; init; }

    public long? OutputTokens { get; init; }

    /// <summary>The streams that reported no usage. Each of their events counts as one output token.</summary>
    public long? EstimatedRequests { get; init; }
}

/// <summary>Run times as they were expected when tasks were placed, and as they were.</summary>
public sealed record Feedback
{
    public required DateTimeOffset From { get; init; }

    /// <summary>Completed runs that had an estimate.</summary>
    public required int Runs { get; init; }

    /// <summary>0.2: half of the runs were less than 20 % off. Absent: there were none.</summary>
    public double? MedianError { get; init; }

    /// <summary>1.1 means that the median run is 10 % longer than estimated.</summary>
    public double? Bias { get; init; }

    /// <summary>By job name and group; those that are furthest off first.</summary>
    public required ImmutableArray<FeedbackGroup> Groups { get; init; }

    /// <summary>Newest first.</summary>
    public required ImmutableArray<FeedbackRun> Points { get; init; }

    /// <summary>Estimated and actual start times.</summary>
    public StartFeedback? Starts { get; init; }

    /// <summary>Predicted and measured speeds.</summary>
    public SpeedFeedback? Speeds { get; init; }

    /// <summary>Quoted and actual costs. Absent if no job with a quote has succeeded in the period.</summary>
    public QuoteFeedback? Quotes { get; init; }

    public ImmutableArray<MissingRegion>? Missing { get; init; }
}

/// <summary>
/// The estimated and actual waits of tasks, from their first reservation. An estimate is an upper bound if running work
/// ends when expected.
/// </summary>
public sealed record StartFeedback
{
    /// <summary>Estimated starts of finished runs.</summary>
    public required int Starts { get; init; }

    /// <summary>0.2: half of the waits were less than 20 % off. Absent: there were none.</summary>
    public double? MedianError { get; init; }

    /// <summary>0.8 means that the median wait is 20 % shorter than estimated.</summary>
    public double? Bias { get; init; }

    /// <summary>By job name and group; those that are furthest off first. Runs are starts, and seconds are waits.</summary>
    public required ImmutableArray<FeedbackGroup> Groups { get; init; }

    /// <summary>Newest first.</summary>
    public required ImmutableArray<FeedbackStart> Points { get; init; }
}

/// <summary>One estimated start.</summary>
public sealed record FeedbackStart
{
    public required string Task { get; init; }

    public required string Name { get; init; }

    public required DateTimeOffset StartedAt { get; init; }

    /// <summary>Measured from the time of the estimate.</summary>
    public required double ExpectedSeconds { get; init; }

    /// <summary>From the same moment.</summary>
    public required double ActualSeconds { get; init; }
}

/// <summary>Runs of the same work.</summary>
public sealed record FeedbackGroup
{
    public required string Name { get; init; }

    public required int Runs { get; init; }

    /// <summary>In the median.</summary>
    public required double ExpectedSeconds { get; init; }

    /// <summary>In the median.</summary>
    public required double ActualSeconds { get; init; }

    public required double MedianError { get; init; }

    public required double Bias { get; init; }
}

public sealed record FeedbackRun
{
    public required string Task { get; init; }

    public required string Name { get; init; }

    public required DateTimeOffset EndedAt { get; init; }

    public required double ExpectedSeconds { get; init; }

    public required double ActualSeconds { get; init; }
}
