using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Lepton.Server.Pools;

namespace Lepton.Server;

/// <summary>Lists the node pools of the regions.</summary>
internal sealed class PoolTopic(RegionDirectory directory, MachineAsker asker, FleetPicture fleet, PeerAsker peers)
{
    public async Task<Page<PoolDetail>> ListPoolsAsync(string? region, CancellationToken cancel)
    {
        var asked = region is null ? directory.RegionIds() : [directory.RegionNamed(region)];
        var answers = await Task.WhenAll(asked.Select(r => PoolsOf(r, cancel)));
        ImmutableArray<MissingRegion> missing = [.. answers.SelectMany(a => a.Missing)];
        ImmutableArray<PoolDetail> pools = [.. answers.SelectMany(a => a.Pools)];
        return new Page<PoolDetail>
        {
            Items = pools,
            Total = pools.Length,
            Truncated = !missing.IsEmpty,
            Missing = missing.IsEmpty ? null : missing,
        };
    }

    /// <summary>Whether this region has a pool; false if it does not say.</summary>
    public async Task<bool> HasOwn(CancellationToken cancel) =>
        await asker.Try<PoolsDescription>(Address.Pools(directory.Self), new DescribePools(), cancel)
            is { Pools.IsDefaultOrEmpty: false };

    private async Task<(ImmutableArray<PoolDetail> Pools, ImmutableArray<MissingRegion> Missing)> PoolsOf(
        RegionId region, CancellationToken cancel)
    {
        try
        {
            if (region == directory.Self)
            {
                var told = await asker.Ask<PoolsDescription>(Address.Pools(region), new DescribePools(), cancel);
                return (PoolMap.Of(region, told), []);
            }

            var page = await peers.Ask(region, (peer, c) => peer.ListPoolsAsync(region.Value, c), cancel);
            return (page.Items, page.Missing ?? []);
        }
        catch (LeptonException e)
        {
            return ([], [fleet.Missing(region, PoolMap.WithRent(e.Message, await LastSummary(region, cancel)))]);
        }
    }

    private async Task<RegionSummary?> LastSummary(RegionId silent, CancellationToken cancel)
    {
        if (silent == directory.Self) return null;
        var own = await asker.Try<RegionView>(Address.Of(directory.Self), new AskRegion { MayBeBrief = true }, cancel);
        return own?.Peers.FirstOrDefault(peer => peer.Region == silent)?.Summary;
    }
}
