using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>The maps of a job. An exchange writes this row, and leaves the job's row with its spec as it is.</summary>
/// <param name="Version">Of this row and the job's, the one with the higher version counts.</param>
[GenerateSerializer, Immutable, Alias("MapsRow")]
internal sealed record MapsRow(
    [property: Id(0)] JobId Job,
    [property: Id(1)] long Version,
    [property: Id(2)] ImmutableArray<MapState> Maps,
    [property: Id(3)] DateTimeOffset SubmittedAt) : Row
{
    public override string Key => KeyOf(Job);

    public override RowIndex Index => new("", false, "", "", SubmittedAt);

    public static string KeyOf(JobId job) => $"{RangeRow.PrefixOf(job)}state";

    /// <summary>Null for a job that keeps its maps in its own row alone, as version 0.3.0 does.</summary>
    public static MapsRow? Of(Row? own) =>
        own is JobRow { MapsVersion: > 0 } job ? new(job.Job, job.MapsVersion, job.Maps, job.SubmittedAt) : null;

    public JobRow ApplyTo(JobRow job) =>
        job.MapsVersion > 0 && Version > job.MapsVersion ? job with { Maps = Maps, MapsVersion = Version } : job;
}
