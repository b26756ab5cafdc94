using System.Collections.Immutable;

namespace Lepton.Client.Wire;

/// <summary>What would become of a spec, were it submitted now. Nothing is stored.</summary>
public sealed record SubmitOutlook
{
    public const string Starts = "Starts";
    public const string Waits = "Waits";
    public const string Never = "Never";

    public required string Kind { get; init; }

    public required string Name { get; init; }

    public required int Tasks { get; init; }

    public required string Queue { get; init; }

    /// <summary>The region whose store would hold the job.</summary>
    public required string Owner { get; init; }

    /// <summary>
    /// <c>Starts</c>: all tasks fit now. <c>Waits</c>: some would wait. <c>Never</c>: some can start nowhere.
    /// </summary>
    public required string Outcome { get; init; }

    /// <summary>What a submit would be refused for; null: it would be accepted.</summary>
    public string? RefusedFor { get; init; }

    public required ImmutableArray<TasksOutlook> Groups { get; init; }

    public required DateTimeOffset EvaluatedAt { get; init; }

    /// <summary>Absent unless the job has a deadline and estimates, and pools could run it on demand.</summary>
    public CostQuote? Quote { get; init; }

    /// <summary>What may mean something else than its author thinks, each a sentence that begins with the field; null: nothing.</summary>
    public ImmutableArray<string>? Notes { get; init; }
}

/// <summary>What would become of tasks that look the same to placement: of one named task, with inputs in one place.</summary>
public sealed record TasksOutlook
{
    public required string Name { get; init; }

    public required int Tasks { get; init; }

    /// <summary>The region of their input. Null if they have none, or it has no region.</summary>
    public string? InputRegion { get; init; }

    /// <summary>Named tasks they would wait for first.</summary>
    public required ImmutableArray<string> DependsOn { get; init; }

    public required TaskDemand Demand { get; init; }

    /// <summary>Starts, Waits or Never.</summary>
    public required string Outcome { get; init; }

    /// <summary>The reason that <c>explain</c> would give. <c>BehindInQueue</c> means that capacity is free.</summary>
    public required string Reason { get; init; }

    public required string Evidence { get; init; }

    /// <summary>Changes that would help, smallest first.</summary>
    public required ImmutableArray<string> Next { get; init; }

    public required ImmutableArray<RegionCandidate> Regions { get; init; }
}

/// <summary>What one region could offer.</summary>
public sealed record RegionCandidate
{
    /// <summary>Starts, Waits or Never.</summary>
    public required string Outcome { get; init; }

    public required RegionOpinion Opinion { get; init; }

    /// <summary>Price of one task by the hour; null: the region has none for it, or did not say.</summary>
    public decimal? UsdPerHour { get; init; }

    /// <summary>What is left of the team's budget there, and until when; absent: it has none.</summary>
    public string? Budget { get; init; }

    /// <summary>How long one task is expected to run, learned from runs like it or as its spec says.</summary>
    public double? ExpectedRunSeconds { get; init; }

    /// <summary>Price of one task that runs as long as expected.</summary>
    public decimal? EstimatedUsd { get; init; }

    /// <summary>When the first task would start there; null: not known.</summary>
    public StartRange? Start { get; init; }

    /// <summary>Tasks that wait there in the same queue and come first.</summary>
    public int? TasksAhead { get; init; }

    /// <summary>The device models that the tasks could get there, best first; absent: none are known.</summary>
    public ImmutableArray<ModelEstimate>? Models { get; init; }
}

/// <summary>The time and cost of tasks on one device model.</summary>
public sealed record ModelEstimate
{
    public required string Model { get; init; }

    /// <summary>Where the speed on this model comes from: Measured, Stated, Inferred or Unknown.</summary>
    public required string SpeedBasis { get; init; }

    /// <summary>The runs of this kind of job that were measured on the model.</summary>
    public required int MeasuredRuns { get; init; }

    /// <summary>How long one task or gang is expected to run. An elastic gang counts at its minimum size.</summary>
    public double? ExpectedRunSeconds { get; init; }

    /// <summary>The hourly price of one task.</summary>
    public decimal? UsdPerHour { get; init; }

    /// <summary>The cost of all these tasks if they run as long as expected.</summary>
    public decimal? TotalUsd { get; init; }
}
