using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Gateway;
using Lepton.Model;

namespace Lepton.Client.Cluster;

/// <summary>Lists the events of the fleet.</summary>
internal sealed class EventTopic(Caller caller, RegionDirectory directory, PeerAsker peers, OwnGrains ownGrains)
{
    public Task<Page<FleetEvent>> ListEventsAsync(EventFilter filter, CancellationToken cancel)
    {
        if (filter.Region is { } only) return EventsOf(directory.RegionNamed(only), filter, cancel);
        var list = new MergedList<FleetEvent>(
            (region, limit, cursor, c) => EventsOf(region, filter with { Limit = limit, Cursor = cursor }, c),
            one => one.At);
        return list.Read(directory.RegionIds(), filter.Limit, filter.Cursor, cancel);
    }

    private async Task<Page<FleetEvent>> EventsOf(RegionId region, EventFilter filter, CancellationToken cancel)
    {
        if (region != directory.Self)
        {
            return await peers.Ask(
                region, (peer, c) => peer.ListEventsAsync(filter with { Region = region.Value }, c), cancel);
        }

        var query = new EventQuery
        {
            Terms = FilterText.Terms(filter.Filter, EventQuery.TermKeys),
            Since = filter.Since ?? DateTimeOffset.MinValue,
            Team = caller.ShownTeam(),
            Limit = filter.Limit,
            Cursor = filter.Cursor,
        };
        var page = await ownGrains.Read(g => g.GetGrain<IEventGrain>(0).List(query), filter.Cursor);
        return new Page<FleetEvent>
        {
            Items = [.. page.Items.Select(one => caller.Shows(Of(one), ForeignTasks.Hide))],
            NextCursor = page.NextCursor,
            Total = page.Total,
            Truncated = page.Items.Length < page.Total,
        };
    }

    private FleetEvent Of(EventRow one) => new()
    {
        Id = one.Key[EventRow.Prefix.Length..],
        At = one.At,
        Region = directory.Self.Value,
        Kind = one.Kind,
        Level = one.Level.ToString(),
        Text = one.Text,
        Job = one.Job?.ToString(),
        Task = one.Task?.ToString(),
        Node = one.Node?.ToString(),
        Device = one.Device,
    };
}
