using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Lists nodes and devices from the present view of each region.</summary>
internal sealed class NodeListTopic(Caller caller, RegionDirectory directory, TimeProvider time, FleetPicture fleet)
{
    private const int MostWatched = 16;

    public async Task<Page<NodeDetail>> ListNodesAsync(NodeFilter filter, CancellationToken cancel)
    {
        var terms = FilterText.Terms(filter.Filter, NodeTerms.Keys);
        var sort = FilterText.Sort(filter.Sort, NodeTerms.SortKeys) ?? new ListSort("id");
        var answers = await AtWork(filter.Region, terms, cancel);
        var now = time.GetUtcNow();
        var nodes =
            from answer in answers
            let view = answer.View ?? answer.Remembered?.View
            where view is not null
            let lastHeardAt = answer.View is null ? answer.Remembered?.HeardAt : null
            let activity = view.Activity.OrEmpty().ToDictionary(a => a.Node)
            from node in view.Nodes.Concat(view.WithoutAgent.OrEmpty())
            let seen = lastHeardAt is null || node.Phase != NodePhase.Ready
                ? node
                : node with { Phase = NodePhase.Suspect }
            where terms.All(term => NodeTerms.Holds(term, seen))
            select (Node: seen, Activity: activity.GetValueOrDefault(node.Node), LastHeardAt: lastHeardAt);
        return PageOf(
            nodes,
            answers,
            Sorted<(NodeView Node, NodeActivity? Activity, DateTimeOffset? LastHeardAt)>(
                sort, filter.Limit, filter.Cursor, n => NodeTerms.PlaceOf(n.Node, sort)),
            n => WireMap.Of(n.Node, n.Activity, now) with { LastHeardAt = n.LastHeardAt });
    }

    public async Task<Page<DeviceItem>> ListDevicesAsync(DeviceFilter filter, CancellationToken cancel)
    {
        var terms = FilterText.Terms(filter.Filter, DeviceTerms.Keys);
        var sort = FilterText.Sort(filter.Sort, DeviceTerms.SortKeys) ?? new ListSort("id");
        var answers = await AtWork(filter.Region, terms, cancel);
        var now = time.GetUtcNow();
        var page = Sorted<(SeenDevice Device, NodeActivity? Activity, PriceBook? Prices)>(
            sort, filter.Limit, filter.Cursor, d => new(DeviceTerms.ValueOf(d.Device, sort), d.Device.Id));
        var needsActivity = terms.Any(term => term.Key is "use" or "task");
        foreach (var view in answers.Select(answer => answer.View).OfType<RegionView>())
        {
            var activity = view.Activity.OrEmpty().ToDictionary(a => a.Node);
            foreach (var node in view.Nodes)
            {
                // A device's id begins with that of its node, so none comes before it.
                var (own, id) = (activity.GetValueOrDefault(node.Node), node.Node.ToString());
                var isBehind = sort is { Key: "id", IsDescending: false } && page.IsFullBefore(new(new(id), id));
                foreach (var device in node.Devices.OrEmpty())
                {
                    SeenDevice seen = new(node, device, isBehind && !needsActivity ? null : ActivityFor(own, device));
                    if (!terms.All(term => DeviceTerms.Holds(term, seen, now))) continue;
                    if (isBehind || page.IsFullBefore(new(DeviceTerms.ValueOf(seen, sort), id))) page.Skip();
                    else page.Meet((seen, own, view.Summary.Prices));
                }
            }
        }

        return PageOf(
            [],
            answers,
            page,
            d => new DeviceItem
            {
                Id = d.Device.Id,
                Region = d.Device.Node.Node.Region.Value,
                Node = d.Device.Node.Node.ToString(),
                Device = DeviceMap.Of(d.Device.Node, d.Device.View, d.Activity, now),
                Tasks = [.. (d.Device.Activity?.Tasks).GetValueOrDefault().OrEmpty().Select(t => t.ToString())],
                Teams = (d.Device.Activity?.Teams).GetValueOrDefault() is { IsDefaultOrEmpty: false } teams
                    ? [.. teams.Select(t => t.Value)]
                    : null,
                UsdPerHour = DeviceMap.UsdPerHour(d.Device.View, d.Prices),
            });
    }

    /// <summary>Only operators see the tasks of other teams.</summary>
    private DeviceActivity? ActivityFor(NodeActivity? node, DeviceView device)
    {
        var own = node?.Devices.FirstOrDefault(a => a.Uuid == device.Device.Uuid);
        if (own is null || caller.IsOperator) return own;
        var isTheirs = own.Teams.OrEmpty() is [var team] && team == caller.Team;
        return isTheirs ? own : own with { Tasks = [], Teams = [] };
    }

    /// <summary>Nodes that the filter names report their metrics at the full rate.</summary>
    private Task<IReadOnlyList<FleetPicture.RegionAnswer>> AtWork(
        string? region, IEnumerable<ListTerm> terms, CancellationToken cancel)
    {
        ImmutableArray<string> named =
        [
            .. terms.Where(term => term is { Key: "node" or "name", IsNot: false }).SelectMany(term => term.Values)
                .Select(value => value[(value.LastIndexOf('/') + 1)..]).Take(MostWatched),
        ];
        if (region is null && named.IsEmpty) return fleet.AskAll(AskRegion.AtWork, cancel);
        RegionId[] regions = region is null ? [.. directory.RegionIds()] : [directory.RegionNamed(region)];
        return fleet.Ask(regions, AskRegion.AtWork with { Watched = named }, cancel);
    }

    /// <exception cref="LeptonException">The cursor does not belong to this list.</exception>
    private static SortedPage<T> Sorted<T>(ListSort sort, int limit, string? cursor, Func<T, SortPlace> placeOf)
    {
        try
        {
            return new SortedPage<T>(sort, limit, cursor, placeOf);
        }
        catch (ArgumentException e)
        {
            throw OwnGrains.BadCursor(cursor, e);
        }
    }

    private static Page<TItem> PageOf<T, TItem>(
        IEnumerable<T> all, IReadOnlyList<FleetPicture.RegionAnswer> answers, SortedPage<T> page, Func<T, TItem> map)
    {
        foreach (var one in all) page.Meet(one);
        var (items, next) = page.Take();
        ImmutableArray<MissingRegion> missing = [.. answers.Where(a => a.View is null).Select(Missing)];
        return new Page<TItem>
        {
            Items = [.. items.Select(map)],
            NextCursor = next,
            Total = page.Total,
            Truncated = items.Count < page.Total || !missing.IsEmpty,
            Missing = missing.IsEmpty ? null : missing,
        };
    }

    private static MissingRegion Missing(FleetPicture.RegionAnswer answer) => new()
    {
        Region = answer.Region.Value,
        Why = answer.Why!,
        LastHeardAt = answer.HeardAt,
    };
}
