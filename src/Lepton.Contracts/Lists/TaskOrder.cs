namespace Lepton.Contracts;

/// <summary>By what tasks can be sorted: the same inside a region and where the lists of regions are put together.</summary>
/// <param name="Metric">The last value of a metric.</param>
/// <param name="Parameter">A value of the grid, or the input.</param>
public readonly record struct TaskOrder(
    string Name,
    string State,
    string? Region,
    DateTimeOffset SubmittedAt,
    DateTimeOffset? StartedAt,
    DateTimeOffset? EndedAt,
    Func<string, double?> Metric,
    Func<string, string?> Parameter)
{
    /// <summary>Keys that a list of tasks can be sorted by; <c>metric.NAME</c> and <c>param.NAME</c> take a name.</summary>
    public static readonly IReadOnlyList<string> Keys =
        ["submitted", "started", "ended", "name", "state", "region", "run", "wait", "metric.", "param."];

    /// <summary>The names of its metrics that are not finite.</summary>
    internal IEnumerable<string>? NonFinite { get; init; }

    internal bool StoppedEarly { get; init; }

    public SortValue By(ListSort sort, DateTimeOffset now) => sort.Key switch
    {
        "submitted" => new SortValue(SubmittedAt),
        "started" => new SortValue(StartedAt),
        "ended" => new SortValue(EndedAt),
        "name" => new SortValue(Name),
        "state" => new SortValue(State),
        "region" => new SortValue(Region),
        "run" => new SortValue(StartedAt is { } started ? (EndedAt ?? now) - started : (TimeSpan?)null),
        "wait" => new SortValue((StartedAt ?? EndedAt ?? now) - SubmittedAt),
        "metric" => MetricRanks.Of(sort.Of!, State, Metric(sort.Of!), NonFinite ?? [], StoppedEarly),
        "param" => SortValue.OfText(Parameter(sort.Of!)),
        _ => default,
    };
}
