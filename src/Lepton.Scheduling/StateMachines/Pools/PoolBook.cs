using System.Globalization;
using Lepton.Model;
using Lepton.Scheduling.Placement.Renting;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.Usage;

namespace Lepton.Scheduling.StateMachines.Pools;

/// <summary>The stored state of one pool. Every change of a machine first charges it for the time before.</summary>
internal sealed class PoolBook(PoolState stored, UsageTally? ledger)
{
    private readonly OrderedDictionary<string, RentedMachine> _machines =
        new(stored.Machines.Select(machine => KeyValuePair.Create(machine.Name, machine)), StringComparer.Ordinal);

    private PoolState _state = stored;
    private bool _isOutdated;
    private bool _hasChanged;
    private int _told;

    public PoolState State
    {
        get
        {
            if (_isOutdated) (_state, _isOutdated) = (_state with { Machines = [.. _machines.Values] }, false);
            return _state;
        }
    }

    public RentedMachine? Find(string name) => _machines.GetValueOrDefault(name);

    /// <summary>The machines that start and end together with this one, including itself.</summary>
    public IEnumerable<RentedMachine> AllocationOf(RentedMachine machine) => machine.Allocation is null
        ? [machine]
        : State.Machines.Where(other => other.Allocation == machine.Allocation);

    /// <summary>Changes anything but the machines.</summary>
    public void Change(Func<PoolState, PoolState> change)
    {
        var next = change(_state);
        if (next != _state) (_state, _hasChanged) = (next, true);
    }

    /// <summary>Changes what is known of an offer, if that is a spot offer.</summary>
    public void Record(MachineOffer offer, Func<SpotRecord, SpotRecord> change)
    {
        if (offer.Market != Market.Spot) return;
        var before = _state.Spot.FirstOrDefault(record => record.Offer == offer) ?? new SpotRecord(offer, 0, 0);
        Change(state => state with { Spot = state.Spot.Remove(before).Add(change(before)) });
    }

    /// <summary>Whether something has changed since this was last asked.</summary>
    public bool TakeChange()
    {
        var changed = _hasChanged;
        _hasChanged = false;
        return changed;
    }

    public void Put(RentedMachine next, DateTimeOffset now)
    {
        var before = Find(next.Name);
        if (before == next) return;
        _machines[next.Name] = before is null ? next : Charged(before, next, now);
        _isOutdated = _hasChanged = true;
    }

    public void Move(RentedMachine machine, MachinePhase phase, DateTimeOffset now) =>
        Put(machine with { Phase = phase, Since = now }, now);

    public void Remove(string name)
    {
        if (_machines.Remove(name)) _isOutdated = _hasChanged = true;
    }

    public void ChargeAll(DateTimeOffset now)
    {
        BeginMonth(now);
        foreach (var machine in State.Machines.Where(machine => machine is { IsPaid: true, PaidUntil: not null }))
        {
            _machines[machine.Name] = Charged(machine, machine, now);
            _isOutdated = _hasChanged = true;
        }
    }

    public void Tell(string kind, EventLevel level, string text, Moment now, Effects effects)
    {
        var salt = _state.Name.Aggregate((uint)now.Seed + (uint)++_told, (hash, letter) => (hash * 31) + letter);
        var id = salt.ToString("x8", CultureInfo.InvariantCulture);
        effects.Tell(new EventRow { Id = id, At = now.At, Kind = kind, Level = level, Text = text });
    }

    private void BeginMonth(DateTimeOffset now)
    {
        if (TeamBudget.MonthOf(now) is var month && month <= _state.Month) return;
        Change(state => state with { Month = month, SpentUsdMicros = 0, IdleUsdMicros = 0, Warned = 0 });
    }

    private RentedMachine Charged(RentedMachine before, RentedMachine next, DateTimeOffset now)
    {
        if (!before.IsPaid || next.PaidUntil is not { } from || from >= now) return next;
        BeginMonth(now);
        var cost = PoolLimits.Cost(before.UsdMicrosPerHour, now - (from > _state.Month ? from : _state.Month));
        var isIdle = before.IdleSince is not null;
        Change(state => state with
        {
            SpentUsdMicros = state.SpentUsdMicros + cost,
            IdleUsdMicros = state.IdleUsdMicros + (isIdle ? cost : 0),
        });
        Record(before.Offer, record => record with { Hours = record.Hours + (now - from).TotalHours });
        if (before.UsdMicrosPerHour - (isIdle ? 0 : before.UsedUsdMicrosPerHour) is > 0 and var unpaid)
        {
            var key = new UsageKey("", _state.Name, isIdle ? UsageKinds.Idle : UsageKinds.Unused, "", default);
            ledger?.Add(key, from, now, new UsageAmounts { UsdMicros = unpaid / 3600.0 });
        }

        return next with { PaidUntil = now };
    }
}
