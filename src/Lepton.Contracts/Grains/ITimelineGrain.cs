using System.Collections.Immutable;
using Lepton.Model;
using Orleans;

namespace Lepton.Contracts;

/// <summary>Reads where and when the attempts of a region's jobs ran. Stateless; key 0.</summary>
internal interface ITimelineGrain : IGrainWithIntegerKey
{
    [ResponseTimeout("00:01:00")]
    Task<NodeRuns> Read(SpentQuery query);
}

/// <param name="IsWhole">False if the attempts that ended first are left out.</param>
[GenerateSerializer, Immutable, Alias("NodeRuns")]
internal sealed record NodeRuns(
    [property: Id(0)] ImmutableArray<JobHeading> Jobs,
    [property: Id(1)] ImmutableArray<NodeRun> Attempts,
    [property: Id(2)] bool IsWhole);

[GenerateSerializer, Immutable, Alias("JobHeading")]
internal sealed record JobHeading(
    [property: Id(0)] JobId Job,
    [property: Id(1)] string Name,
    [property: Id(2)] TenantId Team,
    [property: Id(3)] string Queue);

/// <summary>One attempt on a node.</summary>
[GenerateSerializer, Immutable, Alias("NodeRun")]
internal sealed record NodeRun(
    [property: Id(0)] TaskId Task,
    [property: Id(1)] NodeId Node,
    [property: Id(2)] double Devices,
    [property: Id(3)] DateTimeOffset StartedAt,
    [property: Id(4)] DateTimeOffset? EndedAt,
    [property: Id(5)] AttemptEndCause? End);
