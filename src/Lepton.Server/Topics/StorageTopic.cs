using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Reports who stores how much. Each holder counts its jobs, wherever their files lie.</summary>
internal sealed class StorageTopic(
    Caller caller,
    RegionDirectory directory,
    FleetPicture fleet,
    PeerAsker peers,
    OwnGrains ownGrains,
    ListSources sources)
{
    /// <summary>Each try waits a few seconds for the same count.</summary>
    private const int Tries = 2;

    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(10);

    public async Task<StorageReport> GetAsync(string? region, string? owner, CancellationToken cancel)
    {
        RegionId? only = region is null ? null : directory.RegionNamed(region);
        var all = await sources.Of(owner);
        var (parts, missing) = await fleet.OfAll(
            all, source => source.At == directory.Self ? OfOwn(source, only) : OfPeer(source, region, cancel));
        var disks =
            from answer in owner is null ? await fleet.Now(cancel) : []
            where answer.View?.Disk is not null && (only is null || answer.Region == only)
            select DiskOf(answer.View!);
        var report = Report(parts.SelectMany(part => part.Users), parts.SelectMany(part => part.Jobs));
        ImmutableArray<MissingRegion> silent = [.. missing ?? [], .. parts.SelectMany(part => part.Missing ?? [])];
        return report with { Regions = [.. disks], Missing = silent.IsEmpty ? null : silent };
    }

    private static StorageReport Report(IEnumerable<StorageUse> users, IEnumerable<StorageUse> jobs) => new()
    {
        Regions = [],
        Teams = [.. Sums(users.Select(use => use with { User = null }))],
        Users = [.. Sums(users)],
        Jobs = [.. Sums(jobs).Take(StoredSums.LargestJobs)],
    };

    private static IEnumerable<StorageUse> Sums(IEnumerable<StorageUse> parts) => parts
        .GroupBy(part => (part.Team, part.User, part.Job))
        .Select(same => same.First() with
        {
            Bytes = same.Sum(part => part.Bytes),
            OutputBytes = same.Sum(part => part.OutputBytes),
            CheckpointBytes = same.Sum(part => part.CheckpointBytes),
            WorkingFileBytes = same.Sum(part => part.WorkingFileBytes),
            LogBytes = same.Sum(part => part.LogBytes),
        })
        .OrderByDescending(use => use.Bytes).ThenBy(use => $"{use.Team} {use.User} {use.Job}", StringComparer.Ordinal);

    private static StorageUse UseOf(StoredBytes stored) => new()
    {
        Team = stored.Team.Value,
        User = stored.User,
        Job = stored.Job?.ToString(),
        Name = stored.Name,
        Bytes = stored.Total,
        OutputBytes = stored.Outputs,
        CheckpointBytes = stored.Checkpoints,
        WorkingFileBytes = stored.WorkingFiles,
        LogBytes = stored.Logs,
    };

    private RegionDisk DiskOf(RegionView view) => new()
    {
        Region = view.Summary.Region.Value,
        FreeBytes = view.Disk!.FreeBytes,
        TotalBytes = view.Disk.TotalBytes,
        HoldsAll = view.Summary.DiskHold is { HoldsAll: true },
        HeldTeams =
        [
            .. from held in view.Summary.DiskHold?.Teams ?? [] where caller.Sees(held.Team) select held.Team.Value,
        ],
    };

    private async Task<StorageReport> OfOwn(ListSource source, RegionId? region)
    {
        for (var tries = 0; tries < Tries; tries++)
        {
            var sums = await ownGrains.Read(g => g.GetGrain<IStorageGrain>(0).Read(source.Apart, caller.ShownTeam()));
            if (sums is not null) return Report(Uses(sums.Users), Uses(sums.Jobs));
        }

        var counting = fleet.Missing(source.Name, "It is still counting its jobs. Ask again in a minute.");
        return Report([], []) with { Missing = [counting] };

        IEnumerable<StorageUse> Uses(ImmutableArray<StoredBytes> parts) =>
            parts.Where(part => region is null || part.Region == region).Select(UseOf);
    }

    private async Task<StorageReport> OfPeer(ListSource source, string? region, CancellationToken cancel)
    {
        try
        {
            return await peers.Ask(
                source.At, (peer, c) => peer.GetStorageAsync(region, source.Filter, c), cancel, s_patience);
        }
        catch (LeptonException unknown) when (unknown.Problem.Status == 404)
        {
            throw MachineAsker.Unreachable(source.At, "its version does not report storage");
        }
    }
}
