using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>Other jobs that must be over before a job starts.</summary>
/// <param name="AnyOutcome">False: they must have succeeded, or the job is cancelled.</param>
[GenerateSerializer, Immutable, Alias("AwaitedJobs")]
public sealed record AwaitedJobs([property: Id(0)] ImmutableArray<JobId> Jobs, [property: Id(1)] bool AnyOutcome)
{
    /// <summary>Why the tasks of a job wait; null: it waits for no job.</summary>
    internal static string? Words(ImmutableArray<JobId> awaited) => awaited.IsDefaultOrEmpty
        ? null
        : $"its job starts after {(awaited.Length == 1 ? "job" : "the jobs")} {string.Join(", ", awaited)}";
}
