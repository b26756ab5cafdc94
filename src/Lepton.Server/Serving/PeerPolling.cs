using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Records the newest work of the other regions, for when they become unreachable.</summary>
internal sealed class PeerPolling(
    RegionDirectory directory, TimeProvider time, FleetPicture fleet, Lazy<PeerMemory> memory, PeerAsker peers)
{
    private static readonly TimeSpan s_rememberEvery = TimeSpan.FromMinutes(1);

    /// <summary>Asks the other regions each minute for their newest work, until it is cancelled.</summary>
    /// <remarks>Jobs whose residency forbids this region are not asked for, so they are never stored here.</remarks>
    public async Task RememberPeersAsync(CancellationToken cancel)
    {
        using var timer = new PeriodicTimer(s_rememberEvery, time);
        do
        {
            // Regions join and leave while this runs.
            var others = directory.RegionIds().Where(r => r != directory.Self).ToList();
            if (others.Count == 0) continue;
            var heard = await Task.WhenAll(others.Select(peer => Hear(peer, cancel)));
            var rents = (await fleet.Ask(others, AskRegion.AtWork, cancel))
                .ToDictionary(answer => answer.Region.Value, answer => answer.Last?.RentUsdMicrosPerHour ?? 0);
            memory.Value.Remember(
                heard.OfType<PeerPicture>().Select(one => one with { RentUsdMicrosPerHour = rents[one.Region] }));
        }
        while (await timer.WaitForNextTickAsync(cancel));
    }

    private async Task<PeerPicture?> Hear(RegionId region, CancellationToken cancel)
    {
        var allowed = $"allowed:{directory.Self}";
        try
        {
            var jobs = new JobFilter { Owner = region.Value, Filter = allowed, Limit = PeerMemory.Most };
            var tasks = new TaskFilter { Owner = region.Value, Filter = allowed, Limit = PeerMemory.Most };
            return new PeerPicture(
                region.Value,
                time.GetUtcNow(),
                (await peers.Ask(region, (peer, c) => peer.ListJobsAsync(jobs, c), cancel)).Items,
                (await peers.Ask(region, (peer, c) => peer.ListTasksAsync(tasks, c), cancel)).Items);
        }
        catch (LeptonException)
        {
            return null;
        }
    }
}
