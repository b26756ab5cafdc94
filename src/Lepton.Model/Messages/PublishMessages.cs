using Orleans;

namespace Lepton.Model;

/// <summary>
/// A job to a task whose result it has accepted: put the outputs under this prefix. Replies <see cref="Publication"/>
/// once that is over and stored, and <see cref="Busy"/> until then. For a map, the job sends it to itself, and names
/// the first worker.
/// </summary>
[GenerateSerializer, Immutable, Alias("PublishOutputs")]
internal sealed record PublishOutputs([property: Id(0)] TaskId Task, [property: Id(1)] string Prefix) : Message
{
    /// <summary>The task's host does the work, and hands its machine the outcome here.</summary>
    [Id(2)] public Publication? Outcome { get; init; }
}

/// <param name="Failure">Why not all outputs lie under the prefix; null: they do.</param>
[GenerateSerializer, Immutable, Alias("Publication")]
internal sealed record Publication([property: Id(0)] string Prefix, [property: Id(1)] string? Failure) : Reply;
