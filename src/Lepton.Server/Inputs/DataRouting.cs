using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Judges by the last word of each region which of them can read a group's data, and at what price.</summary>
internal sealed class DataRouting(IReadOnlyList<FleetPicture.RegionAnswer> fleet)
{
    public bool HasHeardAll => fleet.All(region => ViewOf(region) is not null);

    /// <summary>The bytes that a group reads, by the region in which they lie. Files of machines never move.</summary>
    public static ImmutableArray<DataPlace> PlacesOf(TaskGroup group) =>
    [
        .. group.Inputs.OrEmpty().Where(input => input is { Version: not null, Region: not null })
            .Select(input => new DataPlace(input.Region!.Value, input.SizeBytes))
            .Concat(group.Template.Places())
            .GroupBy(place => place.Region, place => (double)place.Bytes)
            .Select(alike => new DataPlace(alike.Key, (long)Math.Min(alike.Sum(), 1L << 62))),
    ];

    /// <summary>Chooses the region that looks an input up. It sees the names, so it is within the residency.</summary>
    /// <exception cref="LeptonException">None lists it for the team.</exception>
    public RegionId Lister(JobSpec spec, string uri, RegionId owner, RegionId self)
    {
        var allowed = fleet.Where(region => spec.Residency?.Allows(region.Region) != false).ToList();
        var best = allowed.Where(region => Lists(region, spec.Tenant, uri))
            .MinBy(region => (region.View is null, region.Region != owner, region.Region != self));
        if (best is not null) return best.Region;
        var silent = allowed.Find(region => ViewOf(region) is null);
        throw InputPinning.Refusal(
            $"{uri} is not within a store that team {spec.Tenant} may use"
            + $"{(spec.Residency is { } residency ? $" in {residency}" : "")}"
            + $"{(silent is null ? "" : $", unless {silent.Region} lists it, which does not answer")}.",
            "An operator lists prefixes under stores in the region file. "
            + "A prefix may hold none of another team or region.");
    }

    /// <summary>All regions that answer, and could look an input up.</summary>
    public IEnumerable<RegionId> Listers(JobSpec spec, string uri) =>
        from region in fleet
        where region.View is not null && spec.Residency?.Allows(region.Region) != false
        where Lists(region, spec.Tenant, uri)
        select region.Region;

    /// <param name="uris">The objects and prefixes that the group names.</param>
    public ImmutableArray<DataRoute> Routes(JobSpec spec, TaskGroup group, IReadOnlyList<string> uris)
    {
        if (!group.Template.NeedsRoutes) return [];
        var (task, places) = (group.Template, PlacesOf(group));
        return [.. fleet.OrderBy(region => region.Region).Select(Route)];

        DataRoute Route(FleetPicture.RegionAnswer to)
        {
            var away = places.Where(place => place.Region != to.Region).ToList();
            var prices = away.ConvertAll(place => PerGb(place.Region, to.Region) * (place.Bytes / 1e9));
            var micros = (long)Math.Min(Math.Ceiling(prices.Sum() ?? 0), 1L << 62);
            var bar = uris.Count > 0 && ViewOf(to) is null ? RouteBar.Unheard
                : !uris.All(uri => Lists(to, spec.Tenant, uri)) ? RouteBar.NoStore
                : task.DataRequired && away.Count > 0 ? RouteBar.NotAllThere
                : micros - Saved(to.Region, spec.Tenant, task, IsPinned) > task.MaxEgressUsdMicros ? RouteBar.TooDear
                : task.MaxEgressUsdMicros is not null && prices.Contains(null) ? RouteBar.NoPrice
                : RouteBar.None;
            return micros == 0 ? new(to.Region, 0, bar) : new(to.Region, micros, bar)
            {
                UsdMicrosPerByte = prices.Sum()!.Value / away.Sum(place => (double)place.Bytes),
                SharedBy = ViewOf(to)?.Stores.OrEmpty().Any(store => store.IsCache) == true ? group.Count : 0,
            };
        }
    }

    /// <summary>The route without the price of the inputs of which its region has such a copy.</summary>
    public DataRoute Less(DataRoute route, TenantId team, TaskTemplate task, Func<DataCopy, bool> counts) =>
        route with { UsdMicros = Math.Max(0, route.UsdMicros - Saved(route.Region, team, task, counts)) };

    /// <summary>Any other copy may be evicted before the task starts, so only a pinned one keeps a limit.</summary>
    private static bool IsPinned(DataCopy copy) => copy.Stored is { IsPinned: true };

    private long Saved(RegionId to, TenantId team, TaskTemplate task, Func<DataCopy, bool> counts)
    {
        var copies = fleet.Where(region => region.Region == to)
            .SelectMany(region => ViewOf(region)?.Summary.DataCopies.OrEmpty() ?? []).Where(counts).ToList();
        var saved = CachedInput.AllOf(task.Inputs, team)
            .Where(input => input.IsFarFrom(to) && copies.Exists(copy => copy.Key == input.Key))
            .Sum(input => PerGb(input.Region!.Value, to) * (input.SizeBytes / 1e9));
        return (long)Math.Min(Math.Ceiling(saved ?? 0), 1L << 62);
    }

    private static RegionView? ViewOf(FleetPicture.RegionAnswer region) => region.View ?? region.Remembered?.View;

    private static bool Lists(FleetPicture.RegionAnswer region, TenantId team, string uri) =>
        StoreName.Covering(ViewOf(region)?.Stores.OrEmpty() ?? [], team, ObjectUri.Parse(uri)!.Value) is not null;

    /// <summary>The sender sets the price. Where it has none, the price of the way back stands in.</summary>
    private long? PerGb(RegionId from, RegionId to) => Link(from, to) ?? Link(to, from);

    private long? Link(RegionId from, RegionId to) => fleet.Where(region => region.Region == from)
        .SelectMany(region => ViewOf(region)?.Links.OrEmpty() ?? [])
        .FirstOrDefault(link => link.To == to)?.EgressUsdMicrosPerGb;
}
