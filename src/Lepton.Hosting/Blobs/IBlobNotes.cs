using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>
/// What a store notes beside its blobs. It only keeps the notes; <see cref="RegionArtifacts"/> gives them their
/// meaning. A default array stands for no note, which differs from an empty one.
/// </summary>
internal interface IBlobNotes
{
    ValueTask<ImmutableArray<RegionId>> Regions(string sha256, CancellationToken cancel);

    /// <summary>Replaces the regions in one durable step, also before the blob is there.</summary>
    ValueTask SetRegions(string sha256, ImmutableArray<RegionId> regions, CancellationToken cancel);

    /// <summary>Returns the teams in the order of their names.</summary>
    ValueTask<ImmutableArray<TenantId>> Teams(string sha256, CancellationToken cancel);

    /// <summary>Adds teams durably, also before the blob is there. Silos that add at once lose none.</summary>
    ValueTask AddTeams(string sha256, ImmutableArray<TenantId> teams, CancellationToken cancel);

    /// <summary>Lists the blobs that were marked as the index of a checkpoint.</summary>
    IAsyncEnumerable<string> Checkpoints(CancellationToken cancel);

    ValueTask MarkCheckpoint(string sha256, CancellationToken cancel);

    /// <summary>Notes that the blob was sent, or asked for by a sender, while it was here.</summary>
    ValueTask MarkReused(string sha256, CancellationToken cancel);

    ValueTask<bool> IsReused(string sha256, CancellationToken cancel);

    ValueTask<bool> HasUploader(string sha256, string node, CancellationToken cancel);

    /// <summary>Notes durably that a node has uploaded the blob.</summary>
    ValueTask AddUploader(string sha256, string node, CancellationToken cancel);

    /// <summary>Returns the time since which uploaders are noted: the one given in the store's first call.</summary>
    ValueTask<DateTimeOffset> UploadersSince(DateTimeOffset now, CancellationToken cancel);

    /// <summary>Forgets the uploaders of blobs that are gone.</summary>
    ValueTask SweepUploaders(CancellationToken cancel);
}
