using System.Collections.Immutable;
using Lepton.Model;
using Orleans;

namespace Lepton.Contracts;

/// <summary>Counts what the jobs that a region holds have stored, in any region. Key 0.</summary>
internal interface IStorageGrain : IGrainWithIntegerKey
{
    /// <summary>Makes it hear of deletions from now on, which costs far less than finding them later.</summary>
    Task Follow();

    /// <summary>Returns null if a count takes long. It continues, so a later call gets its result.</summary>
    /// <param name="apart">See <see cref="JobQuery.Apart"/>.</param>
    /// <param name="team">Null: all teams.</param>
    Task<StoredSums?> Read(RegionId? apart, TenantId? team);
}

/// <summary>What the count of a region's storage needs beside its rows.</summary>
internal interface IStoredFiles
{
    /// <summary>Where the count keeps its sums over a restart.</summary>
    string SumsFile { get; }

    /// <summary>Null if the disk reports no size.</summary>
    DiskSpace? Disk();

    /// <summary>The size of the job's logs in this region.</summary>
    long LogBytes(JobId job);

    /// <summary>The content of an index; null if it is not in this region.</summary>
    Task<byte[]?> Index(string sha256);
}

/// <summary>The sums for each user and region, and the parts of each team's largest jobs in each region.</summary>
[GenerateSerializer, Immutable, Alias("StoredSums")]
internal sealed record StoredSums(
    [property: Id(0)] ImmutableArray<StoredBytes> Users, [property: Id(1)] ImmutableArray<StoredBytes> Jobs)
{
    public const int LargestJobs = 20;
}

/// <summary>What a user, or one job of that user, stores in one region.</summary>
[GenerateSerializer, Immutable, Alias("StoredBytes")]
internal sealed record StoredBytes(
    [property: Id(0)] TenantId Team, [property: Id(1)] string? User, [property: Id(2)] RegionId Region)
{
    [Id(3)] public JobId? Job { get; init; }

    [Id(4)] public string? Name { get; init; }

    [Id(5)] public long Outputs { get; init; }

    [Id(6)] public long Checkpoints { get; init; }

    [Id(7)] public long WorkingFiles { get; init; }

    [Id(8)] public long Logs { get; init; }

    public long Total => Outputs + Checkpoints + WorkingFiles + Logs;
}
