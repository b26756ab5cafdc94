using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Lists the audit log.</summary>
internal sealed class AuditTopic(RegionDirectory directory, PeerAsker peers, OwnGrains ownGrains, KeyBook? keys)
{
    /// <summary>Each region keeps the calls that were made to it. Without a region, all are asked.</summary>
    public Task<Page<AuditEntry>> ListAuditAsync(AuditFilter filter, CancellationToken cancel)
    {
        _ = AccessTopic.RequireKeys(keys);
        if (filter.Region is { } region) return AuditOf(directory.RegionNamed(region), filter, cancel);
        var list = new MergedList<AuditEntry>(
            (of, limit, cursor, c) => AuditOf(of, filter with { Limit = limit, Cursor = cursor }, c),
            entry => entry.At);
        return list.Read(directory.RegionIds(), filter.Limit, filter.Cursor, cancel);
    }

    private async Task<Page<AuditEntry>> AuditOf(RegionId region, AuditFilter filter, CancellationToken cancel)
    {
        if (region != directory.Self)
        {
            return await peers.Ask(
                region, (peer, c) => peer.ListAuditAsync(filter with { Region = region.Value }, c), cancel);
        }

        var query = new AuditQuery
        {
            Who = filter.Who,
            Team = filter.Team,
            Call = filter.Call,
            Outcomes = [.. filter.Outcomes.Select(o => Enum.Parse<AuditOutcome>(o, ignoreCase: true))],
            Since = filter.Since,
            Until = filter.Until,
            Limit = filter.Limit,
            Cursor = filter.Cursor,
        };
        var page = await ownGrains.Read(g => g.GetGrain<IAuditGrain>(0).List(query), filter.Cursor);
        return new Page<AuditEntry>
        {
            Items = [.. page.Items.Select(row => Of(row, region))],
            NextCursor = page.NextCursor,
            Total = page.Total,
            Truncated = page.Items.Length < page.Total,
        };
    }

    private static AuditEntry Of(AuditRow row, RegionId region) => new()
    {
        At = row.At,
        Region = row.Region ?? region.Value,
        Outcome = row.Outcome.ToString(),
        Who = row.Who.Length == 0 ? null : row.Who,
        Role = row.Role.Length == 0 ? null : row.Role,
        Team = row.Team.Length == 0 ? null : row.Team,
        From = row.From,
        Call = row.Call,
        Target = row.Target,
        Status = row.Status,
        Code = row.Code,
        Times = row.Times,
        Changes = row.Changes.IsDefaultOrEmpty
            ? null
            : [.. row.Changes.Select(one => new SettingDetail { Field = one.Field, From = one.From, To = one.To })],
    };
}
