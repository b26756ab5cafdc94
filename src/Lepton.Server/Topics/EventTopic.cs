using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Lists the events of the fleet.</summary>
internal sealed class EventTopic(Caller caller, RegionDirectory directory, PeerAsker peers, OwnGrains ownGrains)
{
    public async Task<Page<FleetEvent>> ListEventsAsync(EventFilter filter, CancellationToken cancel)
    {
        var list = new MergedList<FleetEvent>(
            (region, limit, cursor, c) => EventsOf(region, filter with { Limit = limit, Cursor = cursor }, c),
            one => one.At);
        var page = filter.Region is { } only
            ? await EventsOf(directory.RegionNamed(only), filter, cancel)
            : await list.Read(directory.RegionIds(), filter.Limit, filter.Cursor, cancel);
        return page with { Items = [.. page.Items.Select(one => one.ShownIn(directory.Self))] };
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
        var events = page.Items.Select((one, i) => Of(one, page.Residencies.OrEmpty().ElementAtOrDefault(i)));
        return new Page<FleetEvent>
        {
            Items = [.. events.Select(one => caller.Shows(one, ForeignTasks.Hide))],
            NextCursor = page.NextCursor,
            Total = page.Total,
            Truncated = page.Items.Length < page.Total,
        };
    }

    private FleetEvent Of(EventRow one, Residency? residency) => new()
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
        Residency = residency.Names(),
    };
}
