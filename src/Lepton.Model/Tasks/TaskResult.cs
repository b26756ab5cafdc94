using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>What a later step reads of a task beside its outputs.</summary>
[GenerateSerializer, Immutable, Alias("TaskResult")]
public sealed record TaskResult(
    [property: Id(0)] TaskPhase Phase,
    [property: Id(1)] bool StoppedEarly,
    [property: Id(2)] ImmutableSortedDictionary<string, string> Parameters,
    [property: Id(3)] ImmutableArray<MetricValue> Metrics);
