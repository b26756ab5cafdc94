using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Placement.Renting;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Pools;
using Lepton.Scheduling.StateMachines.Regions.Committing;
using Lepton.Scheduling.StateMachines.Regions.Searches;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Pools;

/// <summary>
/// Answers the region's pools. It does so after a pass, so what still waits has no room here or in another region.
/// </summary>
internal sealed class PoolPlanner(IPoolsView state, RegionSearches searches, Commit commit)
{
    private readonly NodeLedger _ledger = state.Ledger;
    private readonly Wants _wants = new(state, searches.Models);
    private readonly MachineReplacement _replacement = new(state, searches, commit);
    private readonly List<NodeId> _forgotten = [];
    private (AskGrowth Ask, CallId Call)? _open;
    private (long Respecified, int Layout, int Machines)? _noStraysAt;

    public void Take(AskGrowth ask, CallId call, Moment now, Effects effects)
    {
        // Only the newest question names all machines that were wanted.
        if (_open is { } earlier) effects.Reply(earlier.Call, new Busy(state.Settings.HeartbeatEvery));
        _open = (ask, call);
        effects.WakeAt(now.At);
        var forgotten = ask.Pools.SelectMany(pool => pool.Machines).Where(machine => machine.IsForgotten);
        _forgotten.Clear();
        _forgotten.AddRange(forgotten.Select(IdOf).Where(node => _ledger.Find(node) is { Attempts: 0 }));
        if (_ledger.Rentable.Hear(ask.Pools, now.At) || _forgotten.Count > 0) state.Agenda.PlanSoon(now, effects);
    }

    /// <summary>Nodes get other numbers by this, so it is done only just before a pass.</summary>
    public void ForgetGone()
    {
        foreach (var node in _forgotten) _ledger.Forget(node);
        _forgotten.Clear();
    }

    public void Answer(Moment now, Effects effects)
    {
        if (_open is not var (ask, call)) return;
        _open = null;
        if (!state.Tenure.IsFenced || !state.Reservations.IsNumbered)
        {
            effects.Reply(call, new Busy(state.Settings.HeartbeatEvery));
            return;
        }

        _ledger.UpdateTimeLeft(now.At);
        var machines = ask.Pools.SelectMany(pool => pool.Machines).Where(machine => machine.IsPaid).ToList();
        if (state.Agenda.PlanAt <= now.At)
        {
            // The pass has ended at its limit, so what waits may have room. Nothing is rented or ended by it.
            effects.Reply(call, new Growth([], []));
            return;
        }

        var wants = _ledger.Rentable.IsEmpty || state.Queue.Count + state.Requests.Count == 0 ? [] : _wants.Find(now);
        List<Want> all = [.. wants, .. NextAllocations.Find(state, machines, now)];
        var plan = new GrowthPlan(state, all.Count == 0 ? [] : Bins(machines), now.At);
        plan.Make(all, _replacement.ClaimAmong(wants));
        _replacement.Follow(plan, wants, now, effects);

        // Guests for which no machine comes any more may go back to their owners.
        if (_ledger.Rentable.Awaited.Keys.Any(who => !plan.Awaited.ContainsKey(who)))
        {
            state.Agenda.PlanSoon(now, effects);
        }

        _ledger.Rentable.Awaited = plan.Awaited;
        var nodes = machines.Select(machine => Report(machine, plan)).OfType<PoolNode>().ToList();

        // What a machine that has just joined teaches of its type comes with the next question.
        var isLearning = machines.Exists(machine => machine.IsOnItsWay && Joined(machine) is not null);
        if (!isLearning && state.Requests.Supply(plan.Supplies, machines)) state.Agenda.PlanSoon(now, effects);
        effects.Reply(call, new Growth(isLearning ? [] : [.. plan.Wanted], [.. nodes])
        {
            Strays = Strays(ask),
            Unwanted = [.. machines.Select(machine => Unwanted(machine, plan)).OfType<RetireNode>()],
        });
    }

    private RetireNode? Unwanted(RentedMachine machine, GrowthPlan plan) => _ledger.Find(IdOf(machine)) switch
    {
        { Attempts: > 0 } => null,
        { TimeLeft.Ticks: <= 0, ScheduledDrain: null } => new(IdOf(machine), MachineEnd.WallTime),
        { ReplacedFor: not null } => new(IdOf(machine), MachineEnd.Replaced),
        not null when state.Requests.WasLeft(machine.Name) && !plan.Needed.Contains(machine.Name) =>
            new(IdOf(machine), MachineEnd.Replaced),
        _ => state.Tenure.Row.IsEvacuated ? new(IdOf(machine), MachineEnd.Evacuated) : null,
    };

    /// <summary>Only its pool can have removed a node that never had an agent.</summary>
    private static MachineOffer OfRetired(NodeId node) =>
        new(node.Name[..Math.Max(0, node.Name.LastIndexOf('-'))], "", "", Market.OnDemand);

    /// <summary>A failed check counts only once the region's limit has allowed the drain.</summary>
    private static DateTimeOffset? UnhealthySince(NodeEntry node) => node.Conditions
        .Where(one => one.WantsRepair ? node.Repair is { Step: RepairStep.Draining } : one.IsFault)
        .Min(one => (DateTimeOffset?)one.Since);

    private NodeId IdOf(RentedMachine machine) => new(state.Self, machine.Name);

    /// <summary>The machine's node, if that is ready with the devices of its type.</summary>
    private NodeEntry? Joined(RentedMachine machine) =>
        _ledger.Find(IdOf(machine)) is { Phase: NodePhase.Ready, Spec: { } spec } node && UnhealthySince(node) is null
        && state.Settings.Pools.OrEmpty().FirstOrDefault(pool => pool.Name == machine.Offer.Pool)
            ?.TypeOf(machine.Offer.Type)?.IsWhole(spec) == true
            ? node
            : null;

    /// <summary>Room is counted though a task may not use it yet: it may wait for a build, or for its gang.</summary>
    private List<Bin> Bins(List<RentedMachine> machines)
    {
        var rented = machines.ToDictionary(machine => machine.Name, StringComparer.Ordinal);
        var bins = new List<Bin>();
        foreach (var node in _ledger.Nodes)
        {
            var machine = rented.GetValueOrDefault(node.Id.Name);
            var isOnStandby = node.HeldFor is not null && state.Reservations.Calendar.HoldersOn(node.Number).Count == 0;
            var isThere = machine is null
                ? node.Phase is NodePhase.Ready or NodePhase.Joining
                : machine is { Phase: MachinePhase.Joined, IsUnhealthy: false } && node.Phase <= NodePhase.Suspect;
            if (isThere && !isOnStandby && node.Free.MilliCpu > 0) bins.Add(new Bin(node) { Machine = machine });
        }

        var offers = _ledger.Rentable.All.ToDictionary(one => one.Offer);
        foreach (var machine in machines.Where(machine => machine.IsOnItsWay && !machine.IsUnhealthy))
        {
            if (!offers.TryGetValue(machine.Offer, out var offer)) continue;
            var coming = new ComingMachine(offer, machine.StartedAt, machine.PendingReason);
            bins.Add(Joined(machine) is { } node
                ? new Bin(node) { Machine = machine }
                : new Bin(offer.Node) { Machine = machine, Coming = coming });
        }

        return bins;
    }

    /// <summary>A store that went back, or a late message, leaves such nodes.</summary>
    private ImmutableArray<ListedMachine> Strays(AskGrowth ask)
    {
        var seen = (_ledger.Respecified, _ledger.Layout, ask.Pools.Sum(pool => pool.Machines.Length));
        if (_noStraysAt == seen) return [];
        var pools = ask.Pools.ToDictionary(pool => pool.Name, pool => pool.Machines.Select(m => m.Name).ToHashSet());
        ImmutableArray<ListedMachine> strays =
        [
            .. from node in _ledger.Nodes
               let offer = node is { Spec: null, IsRemoved: true } ? OfRetired(node.Id) : MachineOffer.Of(node.Spec)
               where offer is not null && MachineNames.IsOf(offer.Pool, node.Id.Name)
                   && pools.GetValueOrDefault(offer.Pool)?.Contains(node.Id.Name) == false
               select new ListedMachine(node.Id.Name, null, offer),
        ];
        if (strays.IsEmpty) _noStraysAt = seen;
        return strays;
    }

    private PoolNode? Report(RentedMachine machine, GrowthPlan plan)
    {
        // A joined machine without a node is one whose row a restored store lacks.
        if (_ledger.Find(IdOf(machine)) is not { } node)
        {
            var isNeeded = plan.Needed.Contains(machine.Name);
            if (machine.IsPending) return new(machine.Name, NodePhase.Joining, false, isNeeded, false);
            return machine.Phase == MachinePhase.Joined ? new(machine.Name, NodePhase.Lost, false, false, false) : null;
        }

        var wasUsed = node.WasUsed || node.Attempts > 0;
        node.WasUsed = false;
        return new PoolNode(machine.Name, node.Phase, wasUsed, plan.Needed.Contains(machine.Name), node.IsRemoved)
        {
            Spec = machine.IsOnItsWay ? node.Spec : null,
            UnhealthySince = UnhealthySince(node),
            UsedUsdMicrosPerHour = HourlyPrice.OfTaken(node, state.Settings, _ledger.Rentable),
        };
    }
}
