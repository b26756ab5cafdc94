using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Placement.Granting;
using Lepton.Scheduling.Placement.Rules;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Searches;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Contact;

/// <summary>What this region tells others of itself.</summary>
internal sealed class SummaryWriter(IContactView state, RunningWork work)
{
    private const int YieldsCountedPerSecond = 4_000;

    private readonly RegionId _self = state.Self;
    private readonly IContactView _state = state;
    private readonly Tenure _tenure = state.Tenure;
    private readonly NodeLedger _ledger = state.Ledger;
    private readonly PeerBook _peers = state.Peers;
    private readonly TaskQueue _queue = state.Queue;
    private readonly QueueUsage _usage = state.QueueUsage;
    private readonly IPlacedTasks _placed = state.Placed;
    private readonly IReadOnlyDictionary<TaskId, Guest> _guests = state.Guests;
    private readonly RunningWork _work = work;
    private readonly ReportExpiry _loadExpiry = new(state), _yieldsExpiry = new(state);
    private NodeTotals? _totals;
    private (long Revision, HashSet<DeviceEntry> Reserved, ImmutableArray<DevicePool> Pools)? _shown;
    private DateTimeOffset _yieldsAt;
    private long _sequence;
    private ImmutableArray<Capacity> _sizes = [];
    private long _sizesAt;
    private ImmutableArray<string> _labels;
    private ImmutableArray<TaintSet> _taintSets;
    private ImmutableArray<IsolationAbilities> _isolations;
    private ImmutableArray<ImmutableArray<string>> _abilities;
    private long _labelsAt = -1;
    private bool _hasSpot;
    private bool _hasOthers;

    /// <summary>Counted once for all who beat at the same time.</summary>
    public RegionSummary? Last { get; private set; }

    private long Revision => _ledger.Revision + (_peers.UsesClaims ? _ledger.HoldChanges : 0);

    public RegionView View(Moment now) => View(now, new ReservedDevices(_state));

    private RegionView View(Moment now, ReservedDevices reserved) => new(
        Summarise(now) with { ShownDevices = Shown(reserved) },
        [.. _ledger.Nodes.Where(node => !node.IsGone).Select(View)],
        Peers(now))
    {
        Holds = reserved.Reservations,
        StoredCopies = _state.Copies.Store.All,
        Queues = _usage.Views,
        DefaultBorrows = QuotaGuarantees.DefaultBorrows(_state.Settings.Queues),
        EvacuationNumber = _tenure.Row.EvacuationNumber,
        Stores = _state.Settings.Stores,
        Webhooks = _state.Settings.Webhooks.OrEmpty(),
        Links = _state.Settings.Links.Links,
        Budgets = _state.Usage.Budgets,
        PriceHistory = _state.Usage.Totals?.Prices,
        KeepsJobs = _state.Settings.KeepsJobs,
        LedgerOnlyBefore = now.At - _state.Settings.JobRetention is { } kept && _state.Usage.Totals?.Since < kept
            ? kept
            : null,
    };

    private ImmutableArray<DevicePool> Shown(ReservedDevices kept)
    {
        if (_shown is { } known && known.Revision == _ledger.Revision && known.Reserved.SetEquals(kept.Reserved))
        {
            return known.Pools;
        }

        _shown = (_ledger.Revision, kept.Reserved, DevicePools.Of(_ledger.Nodes, reserved: kept.Reserved));
        return _shown.Value.Pools;
    }

    public ImmutableArray<PeerView> Peers(Moment now) => [.. _peers.Known.Select(p => View(p, now))];

    private PeerView View(Peer peer, Moment now) => new(peer.Region, peer.Summary, peer.WasHeard ? peer.HeardAt : null)
    {
        RoundTrip = peer.Answers,
        MegabitPerSecond = _state.Links.Measured(_self, peer.Region),
        IsSilent = !_peers.IsReachable(peer, now.At),
        TasksSent = peer.DelegatedTasks,
    };

    /// <summary>A view stays the same object until its node changes, so readers see cheaply what is new.</summary>
    private static NodeView View(NodeEntry node) => node.View = node.View switch
    {
        { } known when known.Repair == node.Repair =>
            known.LastBeat == node.LastBeat ? known : known with { LastBeat = node.LastBeat },
        _ => NewView(node),
    };

    private static NodeView NewView(NodeEntry node)
    {
        var version = node.Spec?.AgentVersion ?? "";
        return new NodeView(node.Id, node.Phase, node.Total, node.Taken, node.Attempts, node.LastBeat, version)
        {
            Devices = [.. node.Devices.Told.ToArray().Select(d => d.View)],
            DriverVersion = node.Spec?.DriverVersion,
            CudaVersion = node.Spec?.CudaVersion,
            Isolation = node.Spec?.Isolation ?? IsolationAbilities.None,
            DevicesFault = node.Spec?.DevicesFault,
            Labels = node.Spec?.Labels ?? ImmutableSortedDictionary<string, string>.Empty,
            Repair = node.Repair,
            Conditions = node.Quarantine is { } known ? node.Conditions.Add(known.Condition) : node.Conditions,
            Cluster = node.Cluster,
            Abilities = Abilities.Of(node.Spec),
            Teams = node.Spec?.Teams.OrEmpty() ?? [],
            TeamIsolation = node.Spec?.TeamIsolation ?? TeamIsolation.None,
            IsSpot = node.Spec?.IsSpot == true,
            DrainsAt = node.DrainsAt,
            DrainReason = node.ScheduledDrain?.Reason,
            Taints = node.Spec is { Taints.IsDefault: false } spec ? spec.Taints : [],
        };
    }

    private NodeTotals CountNodes()
    {
        // Only a claim can use a reserved node.
        var reservedIsFree = !_peers.UsesClaims;
        var (total, free, taken, largest, ready) = (Capacity.Zero, Capacity.Zero, Capacity.Zero, Capacity.Zero, 0);
        foreach (var node in _ledger.Nodes)
        {
            if (node.Phase == NodePhase.Lost || node.Spec is null) continue;
            (total, taken) = (total + node.Total, taken + node.Total - AtLeastZero(node.Free));
            largest = new Capacity(
                Math.Max(largest.MilliCpu, node.Total.MilliCpu), Math.Max(largest.MemoryBytes, node.Total.MemoryBytes));
            if (node.Phase != NodePhase.Ready) continue;
            ready++;
            if (!node.IsReserved || reservedIsFree) free += AtLeastZero(node.Free);
        }

        var count = _ledger.Nodes.Count(node => !node.IsGone);
        return new(Revision, count, ready, total, free, taken, largest, DevicePools.Of(_ledger.Nodes, reservedIsFree));
    }

    public RegionSummary Summarise(Moment now)
    {
        if (_totals is null || _totals.Revision != Revision) _totals = CountNodes();
        var (_, nodes, ready, total, free, taken, largest, devices) = _totals;
        var (isEvacuated, rentable) = (_tenure.Row.IsEvacuated, _ledger.Rentable.Told);
        if (isEvacuated)
        {
            // Nothing is sent to a region without capacity.
            (ready, free) = (0, Capacity.Zero);
            if (!rentable.IsDefault) rentable = [.. rentable.Select(type => type with { IsOpen = false })];
        }

        return Last = new RegionSummary(
            _self,
            _tenure.Epoch,
            ++_sequence,
            now.At,
            nodes,
            ready,
            total,
            free,
            largest,
            _queue.Count,
            _placed.Here,
            _guests.Count,
            Sizes())
        {
            Allocated = taken,
            DataCopies = _state.Copies.Report(),
            BudgetsLeft = _state.Copies.Budget.Report(),
            HasCacheStore = _state.Copies.Store.Name is not null,
            Devices = devices,
            Load = _loadExpiry.Renew(now) ? _state.Fleet.Summarise() : Last!.Load,
            Labels = Labels(),
            LinkRates = _state.Links.Inbound,
            TaintSets = _taintSets,
            HasSpot = _hasSpot,
            HasOnlySpot = _hasSpot && !_hasOthers,
            Prices = _state.Settings.Prices.Prices.IsDefaultOrEmpty ? null : _state.Settings.Prices,
            Isolations = _isolations,
            Yields = Yields(now),
            Abilities = JobNeeds.All,
            NodeAbilities = _abilities,
            OpenQueues = _usage.OpenQueues,
            Buddies = _state.Settings.Buddies,
            HeldTeams = _state.Usage.HeldTeams,
            Rentable = rentable,
            IsEvacuated = isEvacuated,
            DiskHold = _tenure.Row.DiskHold,
            StoreTrouble = _state.BadRegions.StoreTrouble,
            Quarantine = _state.BadRegions.QuarantineOf(_self),
            Strikes = _state.BadRegions.Report(now.At),
            RentedMachines = _ledger.Rentable.Paid.Count(),
            RentUsdMicrosPerHour = _ledger.Rentable.Paid.Sum(machine => machine.UsdMicrosPerHour),
            PricesSince = _state.Usage.Totals?.Prices.Changes[^1].Since ?? default,
        };
    }

    /// <summary>They are an estimate that takes a look at each running task, so a large region keeps them.</summary>
    private ImmutableArray<Yielding> Yields(Moment now)
    {
        var keep = TimeSpan.FromSeconds(_placed.Here / YieldsCountedPerSecond);
        if (Last is { } last && (now.At - _yieldsAt).Duration() < keep) return last.Yields;
        if (!_yieldsExpiry.Renew(now)) return Last!.Yields;
        _yieldsAt = now.At;
        return _work.Yields(now);
    }

    /// <summary>Gathered anew only when a node has said anew what it is.</summary>
    private ImmutableArray<string> Labels()
    {
        if (_labelsAt == _ledger.Respecified) return _labels;
        _labelsAt = _ledger.Respecified;
        _taintSets = TaintSets.Of(_ledger.Nodes);
        _hasSpot = _ledger.Nodes.Any(node => node.Spec is { IsSpot: true });
        _hasOthers = _ledger.Nodes.Any(node => node.Spec is { IsSpot: false });
        _isolations = IsolationSet.Of(_ledger.Nodes);
        _abilities = AbilitySets.Of(_ledger.Nodes);
        return _labels = LabelSet.Of(_ledger.Nodes);
    }

    /// <summary>Sorted anew only when something about the nodes has changed.</summary>
    private ImmutableArray<Capacity> Sizes()
    {
        if (_sizesAt == _ledger.Respecified + _ledger.LostOrBack) return _sizes;
        _sizesAt = _ledger.Respecified + _ledger.LostOrBack;
        return _sizes = NodeSizes.Of(
            _ledger.Nodes.Where(n => n.Phase != NodePhase.Lost && n.Spec is not null).Select(n => n.Total));
    }

    private static Capacity AtLeastZero(Capacity c) => new(Math.Max(0, c.MilliCpu), Math.Max(0, c.MemoryBytes));

    private sealed record NodeTotals(
        long Revision,
        int Nodes,
        int Ready,
        Capacity Total,
        Capacity Free,
        Capacity Taken,
        Capacity Largest,
        ImmutableArray<DevicePool> Devices);
}
