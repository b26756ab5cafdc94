using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>What a job spec says about the length and speed of its work.</summary>
[GenerateSerializer, Immutable, Alias("SpeedSpec")]
internal sealed record SpeedSpec
{
    /// <summary><c>estimate.steps</c>. A total that the program reports replaces it.</summary>
    [Id(0)] public long? Steps { get; init; }

    /// <summary><c>estimate.speed</c>, by model. <c>estimate.runtime</c> is the run time at speed 1.</summary>
    [Id(1)] public ImmutableSortedDictionary<string, double>? ByModel { get; init; }

    /// <summary><c>placement.optimize: cost</c>.</summary>
    [Id(2)] public bool OptimizesCost { get; init; }

    /// <summary><c>gang.mixedModels</c>.</summary>
    [Id(3)] public bool MixesModels { get; init; }

    /// <summary><c>elastic.batch: global</c>: a step is the same work at each size.</summary>
    [Id(4)] public bool HasGlobalBatch { get; init; }

    /// <summary><c>elastic.sizes</c>, ascending from the minimum to the maximum; empty: all sizes.</summary>
    [Id(5)] public ImmutableArray<int> Sizes { get; init; } = [];
}
