using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Lists data sets. Each holder reports the use by its jobs, and each region its copies.</summary>
internal sealed class DataSetTopic(
    Caller caller,
    RegionDirectory directory,
    TimeProvider time,
    FleetPicture fleet,
    PeerAsker peers,
    OwnGrains ownGrains,
    ListSources sources)
{
    private const string Gone = "Gone";

    private static readonly TimeSpan s_span = TimeSpan.FromDays(7), s_patience = TimeSpan.FromSeconds(20);

    public async Task<Page<DataSet>> ListAsync(string? owner, CancellationToken cancel)
    {
        var all = await sources.Of(owner);
        if (owner is not null && all is [var only]) return await Of(only, cancel);
        var views = (await fleet.Now(cancel)).Select(region => region.View).OfType<RegionView>().ToList();
        var (parts, missing) = await fleet.OfAll(all, source => Of(source, cancel));
        var stored = views.SelectMany(view => view.StoredCopies.OrEmpty()).Select(Of)
            .Where(set => caller.ShownTeam() is not { } team || set.Team == team.Value);
        var sets = parts.SelectMany(part => part.Items).Concat(stored).GroupBy(set => set.Id)
            .Select(same => Merge([.. same], views)).OrderByDescending(set => set.LastUsedAt).ToList();
        var isTruncated = parts.Exists(part => part.Truncated);
        return new() { Items = [.. sets], Total = sets.Count, Truncated = isTruncated, Missing = missing };
    }

    private static DataSet Merge(List<DataSet> same, List<RegionView> views)
    {
        var paid = same.SelectMany(set => set.Copies).ToLookup(copy => copy.Region);
        var copies =
            from summary in views.Select(view => view.Summary)
            let region = summary.Region.Value
            let copy = summary.DataCopies.OrEmpty().FirstOrDefault(one => one.Key == same[0].Id)
            where region != same[0].Region && (copy is not null || paid.Contains(region))
            select new DataSetCopy
            {
                Region = region,
                State = copy switch
                {
                    { Stored.IsPinned: true } => "Pinned",
                    { Stored: not null } => "Stored",
                    { Job: not null } => "Copying",
                    null => Gone,
                    _ => "OnNodes",
                },
                Nodes = copy?.Nodes ?? 0,
                Job = copy?.Job?.ToString(),
                CopiedBytes = copy?.Progress?.Bytes,
                EgressUsd = paid[region].Sum(one => one.EgressUsd),
                Transfers = paid[region].Sum(one => one.Transfers),
                HasCacheStore = summary.HasCacheStore,
            };
        return same[0] with
        {
            Jobs = same.Sum(set => set.Jobs), LastUsedAt = same.Max(set => set.LastUsedAt), Copies = [.. copies],
        };
    }

    private async Task<Page<DataSet>> Of(ListSource source, CancellationToken cancel)
    {
        if (source.At != directory.Self) return await OfPeer(source, cancel);
        var now = time.GetUtcNow();
        var query = new SpentQuery { From = now - s_span, To = now, Team = caller.ShownTeam(), Apart = source.Apart };
        var (uses, isWhole) = await ownGrains.Read(grains => grains.GetGrain<IDataUseGrain>(0).Read(query));
        return new() { Items = [.. uses.Select(Of)], Total = uses.Length, Truncated = !isWhole };
    }

    private Task<Page<DataSet>> OfPeer(ListSource source, CancellationToken cancel) =>
        peers.Ask(source.At, (peer, c) => peer.ListDataSetsAsync(source.Filter, c), cancel, s_patience);

    private static DataSet Of(InputUse use) => new()
    {
        Id = use.Key,
        Uri = use.Input.Uri,
        Team = use.Team.Value,
        Region = use.Input.Region?.Value,
        SizeBytes = use.Input.SizeBytes,
        Jobs = use.Jobs,
        LastUsedAt = use.UsedAt,
        Copies =
        [
            .. use.Egress.Select(paid => new DataSetCopy
            {
                Region = paid.To.Value, State = Gone, EgressUsd = paid.Usd, Transfers = paid.Transfers,
            }),
        ],
    };

    private static DataSet Of(StoredCopy copy) => new()
    {
        Id = copy.Key,
        Uri = copy.Uri ?? "",
        Team = copy.Team.Value,
        Region = copy.Origin?.Value,
        SizeBytes = copy.SizeBytes,
        Jobs = 0,
        LastUsedAt = copy.UsedAt,
        Copies = [],
    };
}
