using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>Makes a task a replica of a service. Of a gang, the first member serves.</summary>
/// <param name="Service">The name of the service in the task's team.</param>
/// <param name="ReadyPath">Answers with 2xx when the replica is ready; null: an open port is enough.</param>
/// <param name="ReadyWithin">A replica that is not ready this long after its start has failed.</param>
[GenerateSerializer, Immutable, Alias("ReplicaSpec")]
public sealed record ReplicaSpec(
    [property: Id(0)] string Service,
    [property: Id(1)] string? ReadyPath,
    [property: Id(2)] TimeSpan ReadyWithin)
{
    /// <summary>How long open requests may go on before the replica is asked to stop.</summary>
    [Id(3)] public TimeSpan Drain { get; init; }

    /// <summary>The older replica whose room this one takes if it finds no other.</summary>
    [Id(4)] public JobId? Replaces { get; init; }

    /// <summary>See <see cref="ServiceRow.EarlyFailures"/>.</summary>
    [Id(260)] internal int EarlyFailures { get; init; }

    [Id(560)] internal ImmutableSortedDictionary<string, string>? ReadyHeaders { get; init; }

    /// <summary>The probe posts this; null: it sends a GET.</summary>
    [Id(561)] internal string? ReadyBody { get; init; }

    /// <summary>A replica that was ready has failed after this long without a sign of life; null: 2 minutes.</summary>
    [Id(562)] internal TimeSpan? FailAfter { get; init; }
}
