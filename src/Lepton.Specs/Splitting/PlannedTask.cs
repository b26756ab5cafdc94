using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Specs;

/// <summary>A named task of a job after inheritance, with what its split comes to.</summary>
internal sealed record PlannedTask(string Name, SpecPath Path, WorkDocument Work)
{
    public ValueList<InputDocument>? Inputs { get; init; }

    /// <summary>The objects and prefixes that each of its tasks is given.</summary>
    public ImmutableArray<PinnedInput> Named { get; init; } = [];

    /// <summary>The same task for each role of its gang, with the role's place in the spec; else empty.</summary>
    public IReadOnlyList<PlannedTask> Roles { get; init; } = [];

    /// <summary>Its roles, or else the task itself.</summary>
    public IReadOnlyList<PlannedTask> Programs => Roles.Count > 0 ? Roles : [this];

    public bool SplitsObjects => Inputs?.Any(input => ObjectUri.Parse(input.Uri) is not null) == true;

    /// <summary>The most tasks that it may come to. A prefix is counted only at the submit.</summary>
    public long CountAtMost => Inputs?.Any(StoreInputs.IsPrefix) == true ? SpecLimits.Tasks : Count;

    public ValueList<Named<ValueList<string>>> Grid { get; init; } = [];

    /// <summary>Equal tasks, or inputs: what the combinations are taken times.</summary>
    public long Pieces { get; init; } = 1;

    /// <summary>What the first of them reads as its index.</summary>
    public int FirstIndex { get; init; }

    public IReadOnlyList<string> DependsOn => Work.DependsOn is { } names ? names : [];

    /// <summary>Where counting combinations stops, far beyond every limit.</summary>
    public const long Uncounted = 1_000_000_000_000;

    /// <summary>Product of the axes, up to <see cref="Uncounted"/>.</summary>
    public long Combinations => Grid.Aggregate(
        (long)(Sweep?.Parameters?.Count ?? 1) * Math.Max(1, Sweep?.Random?.Samples ?? 1),
        (product, axis) => Math.Min(product * axis.Value.Count, Uncounted));

    /// <summary>The entry of <c>tasks</c> that it is; null: the spec is of another kind.</summary>
    public TaskDocument? Sweep => Work as TaskDocument;

    /// <summary>The names of its grid, its chosen and its drawn parameters.</summary>
    public IEnumerable<string> ParameterNames => Grid.Select(axis => axis.Name)
        .Concat(Sweep?.Parameters is [var first, ..] ? first.Select(value => value.Name) : [])
        .Concat(Sweep?.Random?.Parameters.Select(draw => draw.Name) ?? []);

    public long Count => Pieces * Combinations;

    /// <summary>
    /// How many of them run at a time; null: as many as there is room for, and of a gang all members.
    /// </summary>
    public ElasticRange? Elastic
    {
        get
        {
            if ((Work.Elastic?.Min ?? Work.Gang?.MinAvailable) is not { } min) return null;
            var range = new ElasticRange(min, Work.Elastic?.Max ?? (int)Math.Min(Count, SpecLimits.Tasks));
            return Work.Gang is not null && range.Min == range.Max ? null : range;
        }
    }

    /// <summary>The name that stands for what compares copies of a task. No task can be given such a name.</summary>
    public static string ComparerOf(string task) => $"{task}.compare";

    /// <summary>All that may run of it: copies, and what compares them.</summary>
    public long Runs => Count * (Copies + (Work.Redundancy?.Compare is null ? 0 : Comparison.PairsOf(Copies)));

    /// <summary>How often each of them runs, in different failure domains.</summary>
    public int Copies => Work.Redundancy is { } asked ? asked.Copies ?? CopyChecks.UsualOf(asked) : 1;
}
