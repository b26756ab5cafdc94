using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Pools;

/// <summary>Compares the provider's list with a pool's machines, so that none leaks or is missed too long.</summary>
internal sealed class Listing(PoolBook book, Launching launching, Retiring retiring)
{
    private readonly HashSet<string> _foreign = new(StringComparer.Ordinal);
    private ListMachines? _open;
    private DateTimeOffset _next;

    /// <summary>The nodes whose agents the region hears. They exist, whatever a list says.</summary>
    public HashSet<string> Heard { get; set; } = [];

    public Message? Call(PoolSettings rules, DateTimeOffset now) =>
        _open ??= now >= _next ? new ListMachines(rules.Name, now) : null;

    public void Take(ListMachines asked, MachineList list, PoolSettings rules, Moment now, Effects effects)
    {
        if (asked != _open) return;
        (_open, _next) = (null, now.At + rules.ListEvery);
        book.Change(state => state with { ListedAt = asked.AskedAt });
        if (!list.SpotPrices.IsDefault) Reprice(list.SpotPrices, rules, now);

        // Providers list a change only after a while.
        var sure = asked.AskedAt - (rules.ListEvery * 2);
        foreach (var listed in list.Machines)
        {
            var machine = book.Find(listed.Name);
            if (machine is { IsPaid: true }) launching.Confirm(machine, listed.Id, listed.PendingReason, now);
            else if (machine is null || machine.Since < sure) Adopt(listed, machine, rules, now, effects, true);
        }

        var names = list.Machines.Select(listed => listed.Name).ToHashSet(StringComparer.Ordinal);
        var reasons = list.Ended.OrEmpty().ToLookup(ended => ended.Name, ended => ended.Why, StringComparer.Ordinal);
        foreach (var name in book.State.Machines.Select(machine => machine.Name))
        {
            if (names.Contains(name) || Heard.Contains(name)) continue;

            // The loss of one machine changes the others of its gang, so each is read anew.
            var (machine, why) = (book.Find(name)!, reasons[name].FirstOrDefault());
            if (why is null && machine.Since >= sure) continue;
            if (machine.Phase == MachinePhase.Launched) launching.Lose(machine, why, rules, now, effects);
            else if (machine.Phase == MachinePhase.Joined) retiring.GiveBackLost(machine, now);
            else if (machine.Phase == MachinePhase.Draining) retiring.StopWaitingFor(machine, now);
        }
    }

    /// <summary>A machine that nobody knew may have got tasks, so it drains as any other.</summary>
    /// <param name="isListed">False: only its node is known, so it costs nothing until it is listed.</param>
    public void Adopt(
        ListedMachine listed, RentedMachine? known, PoolSettings rules, Moment now, Effects effects, bool isListed)
    {
        if (!MachineNames.IsOf(rules.Name, listed.Name))
        {
            var foreign = $"The provider lists '{listed.Name}' for pool {rules.Name}, which gives no such names. "
                + "The machine is left alone.";
            if (_foreign.Add(listed.Name)) book.Tell("PoolMachineFound", EventLevel.Warning, foreign, now, effects);
            return;
        }

        var offer = known?.Offer ?? listed.Offer ?? new MachineOffer(rules.Name, "", "", Market.OnDemand);
        var price = known?.UsdMicrosPerHour ?? book.State.PriceOf(rules.TypeOf(offer.Type), offer)
            ?? rules.Types.Max(type => type.UsdMicrosPerHour ?? type.SpotUsdMicrosPerHour) ?? 0;
        var since = known?.Since ?? now.At;
        book.Put(
            new RentedMachine(listed.Name, offer, price, since)
            {
                Phase = MachinePhase.Draining, End = MachineEnd.Unknown, Id = listed.Id,
                Since = now.At, IdleSince = since, PaidUntil = isListed && listed.PendingReason is null ? since : null,
                Allocation = listed.Allocation, PendingReason = listed.PendingReason,
            },
            now.At);
        var text = $"Pool {rules.Name} has found machine {listed.Name}, which it did not know, and ends it when empty.";
        book.Tell("PoolMachineFound", EventLevel.Warning, text, now, effects);
    }

    /// <summary>A provider bills the spot machines that run at its current price too.</summary>
    private void Reprice(ImmutableArray<SpotPrice> reported, PoolSettings rules, Moment now)
    {
        ImmutableArray<SpotPrice> prices =
        [
            .. reported.Where(price => rules.TypeOf(price.Type) is { SpotUsdMicrosPerHour: not null } type
                && (price.Zone == "" || type.Zones.IsDefaultOrEmpty || type.Zones.Contains(price.Zone))),
        ];
        if (prices.SequenceEqual(book.State.SpotPrices.OrEmpty())) return;
        book.Change(state => state with { SpotPrices = prices });
        foreach (var machine in book.State.Machines.Where(one => one is { IsPaid: true, Offer.Market: Market.Spot }))
        {
            var price = book.State.PriceOf(rules.TypeOf(machine.Offer.Type), machine.Offer);
            book.Put(machine with { UsdMicrosPerHour = price ?? machine.UsdMicrosPerHour }, now.At);
        }
    }
}
