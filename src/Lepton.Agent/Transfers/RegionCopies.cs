using System.Collections.Concurrent;
using Lepton.Agent.Data;
using Lepton.Agent.Disks;
using Lepton.Agent.Keeping;
using Lepton.Contracts;
using Lepton.Linux;
using Lepton.Model;
using Lepton.Scheduling.StateMachines.Agents;

namespace Lepton.Agent.Transfers;

/// <summary>Brings files of one attempt to the region, and fills no disk with what does not fit.</summary>
internal sealed class RegionCopies(
    Assignment assignment, IRegionData data, SharedDisk? sharedDisk, DeadlineFile deadline, TimeProvider clock)
{
    private readonly IRegionData _data = data.For(assignment.Run.Tenant);
    private readonly ConcurrentDictionary<FileState, string> _tooLarge = [];
    private readonly Lock _gate = new();
    private ArtifactRef? _empty;
    private int _waiting;
    private volatile bool _insists;

    /// <summary>How long the region may refuse a file, unless the attempt <see cref="Insists"/>.</summary>
    public TimeSpan Limit { get; init; } = AgentSettings.KeepFileWithin;

    /// <summary>Hears how far uploads are, or why they wait.</summary>
    public Action<FetchProgress?> Reports { get; init; } = static _ => { };

    /// <summary>The task succeeds once its files are safe, so they wait for the region without a limit.</summary>
    public bool Insists { get => _insists; set => _insists = value; }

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

    /// <summary>The content of links and empty folders.</summary>
    public async Task<ArtifactRef> Empty(CancellationToken cancel) =>
        _empty ??= await Patiently(c => _data.Put("", "/dev/null", Residency, c), cancel);

    /// <summary>Repeats a call while the region refuses it, and says why from the first refusal on.</summary>
    public async Task<T> Patiently<T>(Func<CancellationToken, Task<T>> call, CancellationToken cancel)
    {
        var waits = false;
        try
        {
            return await Patience.Try(Limit, call, cancel, IsRefusal, () => Insists || IsInOutage());
        }
        finally
        {
            lock (_gate)
            {
                if (waits && --_waiting == 0) Reports(null);
            }
        }

        bool IsRefusal(Exception failure)
        {
            if (failure is not StoreUnavailableException) return false;
            lock (_gate)
            {
                if (!waits) _waiting++;
                waits = true;
                Reports(new(0, 0) { Refusal = failure.Message });
            }

            return true;
        }
    }

    /// <summary>Tells how far an upload is, unless it waits.</summary>
    public void Tell(FetchProgress? progress)
    {
        lock (_gate)
        {
            if (_waiting == 0) Reports(progress);
        }
    }

    private async Task RequireRoom(SharedDisk disk, string path, CancellationToken cancel)
    {
        await using var file = new FileStream(FileCalls.OpenToRead(path), FileAccess.Read, bufferSize: 0);
        if (disk.HasRoomFor(file.Length)) return;
        // What the region has already takes no room.
        var state = FileCalls.StateOf(file.SafeFileHandle) ?? default;
        var sha256 = _tooLarge.GetValueOrDefault(state) ?? (_tooLarge[state] = await StreamHash.Sha256(file, cancel));
        if (await _data.Has(sha256, Residency, cancel)) return;
        throw disk.WhyNever(assignment.Attempt, file.Length) is { } never
            ? Insists ? new StoreUnavailableException(never, unknown: false) : new InvalidDataException(never)
            : new StoreUnavailableException("other tasks use the space on the disk that their machine shares with the region", unknown: false);
    }
}
