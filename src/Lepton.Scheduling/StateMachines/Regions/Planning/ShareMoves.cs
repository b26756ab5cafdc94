using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Committing;
using Lepton.Scheduling.StateMachines.Regions.Orders;
using Lepton.Scheduling.StateMachines.Regions.Searches;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Planning;

/// <summary>Reports the region's shares to the coordinator, and carries out its part of the plan.</summary>
internal sealed class ShareMoves(
    IPlanningView state, Action<RegionSettings> takeSettings, RegionSearches searches, Commit commit,
    BudgetWatch budgets)
{
    /// <summary>An order expires after so many heartbeats. The region then uses the shares that it has.</summary>
    private const int BeatsOfOrder = 10;

    private readonly FleetShares _shares = state.FleetShares;
    private readonly ShareUses _uses = new(state, searches);
    private readonly ShareReporter _reporter = new(state, searches);
    private (long Number, DateTimeOffset At, bool IsOpen) _report;
    private DateTimeOffset _awaitsUntil, _orderedUntil, _recallsUntil;
    private RegionSettings? _settings;

    /// <summary>Applies the stored transfers, before any task is counted.</summary>
    public void Restore(Moment now)
    {
        _shares.Configure();
        if (_shares.Layout is null) return;

        // A restored store may lack transfers that other regions have stored.
        if (state.Tenure.Epoch.Value > 1) _recallsUntil = now.At + (state.Settings.RegionBeatEvery * BeatsOfOrder);
        Expire(now);
        takeSettings(state.Settings);
    }

    public Reply Report(AskShares ask, Moment now)
    {
        if (!state.Tenure.MayStart || !state.Peers.UsesClaims) return new Busy(state.Settings.ResendFirst);
        var report = new ShareReport(state.Self, state.Fleet.Regions, _shares.Transfers);
        if (_shares.Layout is not { } layout) return report;
        _report = (_report.Number + 1, now.At, true);
        return report with { Position = _reporter.Position(layout, ask.Elsewhere, _report.Number, now) };
    }

    /// <summary>Only the first order that answers the last report counts, so an outdated leader does no harm.</summary>
    public Reply Give(GiveShares order, Moment now, Effects effects)
    {
        if (!state.Tenure.MayStart) return new Busy(state.Settings.ResendFirst);
        var until = _report.At + (state.Settings.RegionBeatEvery * BeatsOfOrder);
        if (!_report.IsOpen || order.Stamp != (state.Tenure.Epoch, _report.Number) || until <= now.At) return Ack.Done;
        var (row, before) = (state.Tenure.Row, _shares.Order?.Ceilings ?? []);
        (_report.IsOpen, _awaitsUntil, _orderedUntil, _shares.Order) = (false, default, until, order);
        if (order is not { Stored: [], Inherited: [], Transfers: [] }) Record(order, now);
        _shares.Settle(order);
        var isStored = !ReferenceEquals(row, state.Tenure.Row);
        if (isStored) effects.Save();
        if (Expire(now) || isStored || !before.SequenceEqual(order.Ceilings)) Apply(now, effects);
        if (order.Stops.IsEmpty) return Ack.Done;
        _reporter.NoteStops(order.Stops, now);
        commit.Apply(_uses.Nominate(order.Stops, now), now, effects);
        state.Agenda.NoteChange();
        return Ack.Done;
    }

    /// <summary>Follows the time, the settings, and the lease of the region's own buddy jobs.</summary>
    public void Review(Moment now, Effects effects)
    {
        if (_shares.Layout is null) return;
        if (!ReferenceEquals(_settings, state.Settings)) effects.Save();
        if (Expire(now)) Apply(now, effects);
    }

    /// <summary>Records the transfers of an order. The region gives only what it does not use.</summary>
    private void Record(GiveShares order, Moment now)
    {
        var unused = _shares.All.Select(_shares.WithUse)
            .ToDictionary(one => one.Quota, one => Math.Min(one.Unused, one.Amount - one.Floor));
        foreach (var known in order.Stored.Concat(order.Inherited.Where(one => IsLost(one.From, now))))
        {
            if (_shares.Increase(known) is not (> 0 and var more)) continue;
            if (known.From == state.Self) unused[known.Quota] = unused.GetValueOrDefault(known.Quota) - more;
            _shares.Record(known);
        }

        foreach (var transfer in order.Transfers.Where(one => one.From == state.Self))
        {
            var more = _shares.Increase(transfer);
            if (more <= 0 || more > unused.GetValueOrDefault(transfer.Quota)) continue;
            unused[transfer.Quota] -= more;
            _shares.Record(transfer);
        }
    }

    /// <returns>Whether the region may use other shares than before.</returns>
    private bool Expire(Moment now)
    {
        var before = (_shares.Order?.Ceilings.Length ?? 0, _shares.AwaitsOrder, _shares.IsFrozen);
        if (!ReferenceEquals(_settings, state.Settings))
        {
            (_settings, _report.IsOpen) = (state.Settings, false);
            _awaitsUntil = now.At + (state.Settings.RegionBeatEvery * BeatsOfOrder);
        }

        // The host of the buddy jobs inherits the shares only after this lease has ended.
        var leases = state.Tenure.Row.BuddyLeases.OrEmpty().Select(one => (one.Region, one.Until))
            .Concat(state.Buddies.Leases.Select(one => (Region: one.Key, Until: one.Value)))
            .Where(one => one.Region == state.Self && one.Until != default).ToList();
        var isHome = state.Buddies.OwnedSince != Epoch.None && leases.Exists(one => one.Until > now.At);
        if (_orderedUntil <= now.At) _shares.Order = null;
        _shares.AwaitsOrder = now.At < _awaitsUntil;
        _shares.IsFrozen = _shares.Order is null && ((leases.Count > 0 && !isHome) || now.At < _recallsUntil);
        return before != (_shares.Order?.Ceilings.Length ?? 0, _shares.AwaitsOrder, _shares.IsFrozen);
    }

    private bool IsLost(RegionId home, Moment now) =>
        state.Peers.Find(home) is { } peer && state.Peers.IsDelegationLost(peer, now.At);

    private void Apply(Moment now, Effects effects)
    {
        takeSettings(state.Settings);
        searches.ChangeQuotas();
        budgets.Follow(now, effects);
        state.Agenda.PlanSoon(now, effects);
    }
}
