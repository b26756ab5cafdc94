using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Placement.Granting;
using Lepton.Scheduling.Placement.Renting;

namespace Lepton.Scheduling.Placement;

/// <summary>What a task costs in a region by the hour, by the region's price book.</summary>
/// <remarks>Cost: O(ways × pools × prices); nothing is allocated.</remarks>
internal static class HourlyPrice
{
    /// <summary>Null when the book has no price for it, or the region no such devices.</summary>
    /// <param name="pools">The devices of the region by their looks: which model a task would get that names none.</param>
    // price = cores * price(cpu) + devices * share * price(model), of the cheapest model among the best ways
    public static long? Of(TaskShape shape, PriceBook book, ImmutableArray<DevicePool> pools)
    {
        if (book.Prices.IsDefaultOrEmpty) return null;
        var cores = book.Of(PriceBook.Cpu);
        if (!shape.NeedsDevices) return cores is { } core ? ForCores(shape, core) : null;
        long? cheapest = null;
        var rank = int.MaxValue;
        foreach (var way in shape.AskedWays)
        {
            if (way.Rank > rank) break;
            foreach (var pool in pools.OrEmpty())
            {
                if (pool.MigProfile is not null || !DeviceFit.CouldEverFit(way.Ask, pool) || book.Of(pool.Model) is not { } device) continue;
                var price = device * way.Ask.Count * way.Ask.ShareMilli / DeviceAsk.Whole;
                if (cheapest is null || price < cheapest) cheapest = price;
                rank = way.Rank;
            }
        }

        return cheapest is { } devices ? devices + ForCores(shape, cores ?? 0) : null;
    }

    /// <summary>The price of so many members on an allocation; null if its model has none.</summary>
    public static long? Of(TaskShape shape, PriceBook? book, Allocation on, int members) =>
        book is not null && For(shape, book) is var prices && prices.Of(on.Model) is { } device
            ? (long)(device * on.Width) + (members * ForCores(shape, prices.Of(PriceBook.Cpu) ?? 0))
            : null;

    /// <summary>The prices that a task pays at most.</summary>
    public static PriceBook For(TaskShape shape, PriceBook book) =>
        shape.Spot == SpotChoice.Only ? book.OnSpot() : book;

    /// <summary>Estimates a task's price in another region. It counts if that region reports no rate.</summary>
    private static long InPeer(Peer? peer, TaskShape shape, bool isOnSpot) =>
        peer?.Summary is { Prices: { } book } summary
            ? Of(shape, isOnSpot ? book.OnSpot() : For(shape, book), summary.Devices) ?? 0
            : 0;

    /// <summary>Adds the price to an order whose cost cannot be derived from the node's devices later.</summary>
    public static Dispatch Priced(
        Dispatch order, in Choice place, TaskShape shape, RegionSettings settings, RentBook pools, bool hasBudget)
    {
        if (place.Node is not { } node)
        {
            return !hasBudget ? order : order with
            {
                UsdMicrosPerHour = InPeer(place.Region, shape, isOnSpot: false),
                SpotUsdMicrosPerHour = InPeer(place.Region, shape, isOnSpot: true),
            };
        }

        var task = order.Run.Task;
        return hasBudget || task.Owner != settings.Region || task.IsBuddy() || pools.PriceOf(node.Spec) is not null
            ? order with { Rate = OnNode(node, shape.Demand.Capacity, order.Devices, settings, pools) }
            : order;
    }

    /// <summary>What all attempts on a node cost together.</summary>
    public static long OfTaken(NodeEntry node, RegionSettings settings, RentBook pools)
    {
        var rates = node.Allocations.Select(one => OnNode(node, one.Demand, one.Devices, settings, pools)).ToList();
        var held = rates.Sum(rate => rate.DeviceMilli);
        var sharesRent = settings.Prices.IsBuiltIn || settings.Prices.Of(PriceBook.Cpu) is null;
        return rates.Sum(rate => sharesRent && rate is { DeviceMilli: 0, Rent: not null }
            ? BesideDevices(rate.UsdMicrosPerHour, node.Spec!, held)
            : rate.UsdMicrosPerHour);
    }

    /// <summary>
    /// Held devices pay for their part of a rented machine. Attempts without devices share only the remainder, so all
    /// attempts together never pay more than the machine costs.
    /// </summary>
    public static long BesideDevices(long rent, NodeSpec machine, int heldMilli)
    {
        var all = DevicesOf(machine) * DeviceAsk.Whole;
        return rent * Math.Max(0, all - heldMilli) / all;
    }

    /// <summary>Null if the price book lacks the model. It knows whole devices only.</summary>
    public static long? IfKnown(
        NodeEntry node, Capacity demand, ImmutableArray<DeviceGrant> devices, RegionSettings settings, RentBook pools)
    {
        var (model, _, rent, price) = OnNode(node, demand, devices, settings, pools);
        var instances = node.Spec?.Devices.OrEmpty().Where(device => device.IsInstance) ?? [];
        return (rent ?? settings.Prices.Of(model == "" ? PriceBook.Cpu : model)) is null
            || instances.Any(device => devices.Any(held => held.Uuid == device.Uuid)) ? null : price;
    }

    private static AttemptRate OnNode(
        NodeEntry node, Capacity demand, ImmutableArray<DeviceGrant> devices, RegionSettings settings, RentBook pools)
    {
        var model = devices is [var first, ..] ? node.Devices.Find(first.Uuid)?.Model ?? "" : "";
        var milli = devices.Sum(grant => grant.ShareMilli);
        long? rent = pools.PriceOf(node.Spec) is not { } machine ? null
            : model == "" ? machine * 1000 / Math.Max(1, node.Total.MilliCpu)
            : machine / DevicesOf(node.Spec!);
        var book = settings.Prices.OnNode(model, node.Spec?.IsSpot == true, rent);
        var price = ((book.Of(PriceBook.Cpu) ?? 0) * demand.MilliCpu / 1000)
            + (model == "" ? 0 : (book.Of(model) ?? 0) * milli / DeviceAsk.Whole);
        return new AttemptRate(model, milli, rent, price) { Offer = rent is null ? null : MachineOffer.Of(node.Spec) };
    }

    /// <summary>A task's part of the cheapest machine of the pools replaces a built-in or missing price.</summary>
    public static long? OrOfPools(long? byBook, TaskShape shape, PriceBook book, NodeLedger ledger) =>
        byBook is null || (book.IsBuiltIn && !ledger.Rentable.IsEmpty
            && !ledger.Nodes.Any(node => !node.IsRented && NodeFit.CouldEverFit(shape.Plain, node)))
            ? ledger.Rentable.Fitting(shape)
                .Min(offer => (long?)offer.UsdMicrosPerHour / NodeFit.MostOn(shape, offer.Node)) ?? byBook
            : byBook;

    private static int DevicesOf(NodeSpec node) => Math.Max(1, node.Devices.OrEmpty().Count(one => !one.MigMode));

    private static long ForCores(TaskShape shape, long core) => core * shape.Demand.Capacity.MilliCpu / 1000;
}
