using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>
/// Node (or guest record) to a task: the attempt's scores at the rungs of early stopping. Replies <see cref="Ack"/> or
/// <see cref="Stale"/>.
/// </summary>
[GenerateSerializer, Immutable, Alias("RungsReached")]
internal sealed record RungsReached(
    [property: Id(0)] AttemptId Attempt,
    [property: Id(1)] NodeId Node,
    [property: Id(2)] ImmutableArray<double> Scores) : Message;

/// <summary>Task to its job: may I go on? Replies <see cref="Ack"/> or <see cref="StopEarly"/>.</summary>
[GenerateSerializer, Immutable, Alias("JudgeRungs")]
internal sealed record JudgeRungs([property: Id(0)] TaskId Task, [property: Id(1)] ImmutableArray<double> Scores)
    : Message;

[GenerateSerializer, Immutable, Alias("StopEarly")]
internal sealed record StopEarly([property: Id(0)] string Why) : Reply;
