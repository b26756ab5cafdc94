using Lepton.Agent.Data;
using Lepton.Agent.Disks;
using Lepton.Agent.Keeping;
using Lepton.Contracts;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Transfers;

/// <summary>Brings files of one attempt to the region, and fills no disk with what does not fit.</summary>
internal sealed class RegionCopies(
    Assignment assignment, IRegionData data, SharedDisk? sharedDisk, DeadlineFile deadline, TimeProvider clock)
{
    private readonly IRegionData _data = data.For(assignment.Run.Tenant);

    private Residency? Residency => assignment.Run.Template.Residency;

    /// <summary>Whether the region is in an outage that the results of this attempt wait out on the node.</summary>
    public bool IsInOutage() => deadline.Silence is var silence && silence > deadline.Length
        && (silence < assignment.Run.Disconnect.For || deadline.Until > clock.GetUtcNow());

    /// <exception cref="StoreUnavailableException">The region does not take it now.</exception>
    /// <exception cref="InvalidDataException">It never will.</exception>
    public async Task<ArtifactRef> Put(
        string name, string path, CancellationToken cancel, TransferMeter.FileMeter? meter = null)
    {
        if (sharedDisk is { } disk) await RequireRoom(disk, path, cancel);
        return await (meter is null ? _data : _data.For(meter)).Put(name, path, Residency, cancel);
    }

    /// <summary>Brings an output of an attempt that has done its work, so that it may be published.</summary>
    public Task<ArtifactRef> PutResult(string name, string path, CancellationToken cancel) =>
        assignment.Run.Template.OutputsTo is null
            ? Put(name, path, cancel)
            : _data.PutOutput(assignment.Attempt, name, path, Residency, cancel);

    private async Task RequireRoom(SharedDisk disk, string path, CancellationToken cancel)
    {
        await using var file = new FileStream(FileCalls.OpenToRead(path), FileAccess.Read, bufferSize: 0);
        if (disk.HasRoomFor(file.Length)) return;
        // What the region has already takes no room.
        var sha256 = await StreamHash.Sha256(file, cancel);
        if (await _data.Has(sha256, Residency, cancel)) return;
        throw disk.WhyNever(assignment.Attempt, file.Length) is { } never
            ? new InvalidDataException(never)
            : new StoreUnavailableException("other tasks use the space on the disk that their machine shares with the region", unknown: false);
    }
}
