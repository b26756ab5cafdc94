using System.Collections.Immutable;
using Lepton.Model;
using Orleans;

namespace Lepton.Contracts;

/// <summary>Counts the tasks of a job and reports their ends. Null means that the job is not here. Key 0.</summary>
internal interface IJobTrackerGrain : IGrainWithIntegerKey
{
    [ResponseTimeout("00:02:00")]
    Task<JobCounts?> Count(JobId job);

    /// <summary>It may answer before the wait is over, also without an end.</summary>
    /// <param name="limit">With 0, only the end of the job is awaited.</param>
    [ResponseTimeout("00:02:00")]
    Task<EndsPage?> Ends(JobId job, EndsCursor after, int limit, TimeSpan wait);
}

/// <summary>A position in one order of a job's ends. A cursor of another order stands for the beginning.</summary>
[GenerateSerializer, Immutable, Alias("Lepton.EndsCursor")]
internal readonly record struct EndsCursor([property: Id(0)] Guid Order, [property: Id(1)] int Position);

/// <param name="Row">Null if the task was never dispatched.</param>
[GenerateSerializer, Immutable, Alias("Lepton.EndedTask")]
internal sealed record EndedTask([property: Id(0)] int Index, [property: Id(1)] TaskRow? Row);

/// <param name="IsComplete">The job has ended, and no end follows this page.</param>
[GenerateSerializer, Immutable, Alias("Lepton.EndsPage")]
internal sealed record EndsPage(
    [property: Id(0)] ImmutableArray<EndedTask> Tasks,
    [property: Id(1)] EndsCursor Next,
    [property: Id(2)] bool IsComplete);
