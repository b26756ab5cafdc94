using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Placement.Granting;
using Lepton.Scheduling.Placement.Renting;

namespace Lepton.Scheduling.Placement;

/// <summary>All other regions of the fleet, and the rules of contact with them.</summary>
internal sealed class PeerBook
{
    private RegionSettings _settings;
    private readonly Dictionary<RegionId, Peer> _peers = [];
    private readonly Peer[] _fleet;
    private Peer[] _known;

    public PeerBook(RegionSettings settings)
    {
        _settings = settings;
        _known = _fleet =
        [
            .. settings.Fleet.Where(r => r != settings.Region).Order()
                .Select(r => new Peer(r, settings.Links.Links.FirstOrDefault(l => l.To == r)?.RoundTripMs)),
        ];
        foreach (var peer in _fleet) _peers.Add(peer.Region, peer);
    }

    /// <summary>Prices and weights of the own region.</summary>
    public RegionSettings Settings
    {
        get => _settings;
        set => _settings = value;
    }

    /// <summary>The other regions of the fleet, by name.</summary>
    public ReadOnlySpan<Peer> Fleet => _fleet;

    /// <summary>The fleet, and regions that left it while work of theirs or of ours was under way: for these, silence runs as for any other.</summary>
    public IEnumerable<Peer> Known => _known;

    /// <summary>Grows whenever another region may take what it did not take before.</summary>
    public long Openings { get; private set; }

    /// <summary>A region not heard for this long is sent nothing new.</summary>
    public TimeSpan SilentAfter => (_settings.RegionBeatEvery * 3) + _settings.LeaseMargin;

    /// <summary>A region named by a stored record.</summary>
    public Peer Meet(RegionId region, DateTimeOffset now)
    {
        if (_peers.TryGetValue(region, out var known)) return known;
        var stranger = new Peer(region);
        _peers.Add(region, stranger);
        _known = [.. _peers.Values.OrderBy(p => p.Region)];
        Start(stranger, now);
        return stranger;
    }

    public Peer? Find(RegionId region) => _peers.GetValueOrDefault(region);

    /// <summary>
    /// Clocks of an activation that has heard nobody yet.
    /// </summary>
    /// <remarks>
    /// Owner side: silence counts from now, so work is taken back later than it might be, never sooner. Guest side: the owner may have heard us
    /// last well before the restart, so running guests get only one node lease of it; waiting ones start after a real answer.
    /// </remarks>
    public void Restart(DateTimeOffset now)
    {
        foreach (var peer in _fleet) Start(peer, now);
    }

    private void Start(Peer peer, DateTimeOffset now)
    {
        var grace = _settings.NodeLease < _settings.DelegationLease ? _settings.NodeLease : _settings.DelegationLease;
        peer.StartClocks(heard: now, acked: now - _settings.DelegationLease + grace);
    }

    /// <returns>True when the region may take what it did not take before.</returns>
    public bool Hear(RegionSummary summary, DateTimeOffset now)
    {
        if (Find(summary.Region) is not { } peer) return false;
        var wasReachable = IsReachable(peer, now);
        var isNews = peer.Hear(summary, now, _settings.RegionBeatEvery);
        if (!isNews && wasReachable) return false;
        Openings++;
        return true;
    }

    public bool UsesClaims => _fleet.Length > 0;

    public void Freed() => Openings++;

    public bool IsReachable(Peer peer, DateTimeOffset now) => peer.WasHeard && now - peer.HeardAt <= SilentAfter;

    /// <summary>What runs there may be over, and nobody here knows. After a restart a region has its time to answer first.</summary>
    public bool IsSilent(Peer peer, DateTimeOffset now) => now - peer.HeardAt > SilentAfter;

    /// <summary>Whether work of this owner may be started here.</summary>
    public bool MayStartFor(RegionId owner, DateTimeOffset now) =>
        Find(owner) is { WasAcked: true } peer && now - peer.AckedAt <= _settings.DelegationLease;

    public bool IsOwnerLost(Peer owner, DateTimeOffset now) => now > LeaseEnd(owner);

    /// <summary>When the right to run this owner's tasks ends, unless the owner answers again.</summary>
    public DateTimeOffset LeaseEnd(Peer owner) =>
        Later(owner.AckedAt + _settings.DelegationLease, owner.LongLeaseUntil);

    public bool IsDelegationLost(Peer silent, DateTimeOffset now) => now > TakeBackAt(silent);

    /// <summary>When tasks are taken back from this region, unless it is heard again.</summary>
    public DateTimeOffset TakeBackAt(Peer silent) =>
        Later(silent.HeardAt, silent.PromisedUntil) + _settings.DelegationTakeBack;

    private static DateTimeOffset Later(DateTimeOffset one, DateTimeOffset? other) => other > one ? other.Value : one;

    /// <summary>It is heard, one of its nodes is large enough, and by its word there is room.</summary>
    public bool HasRoom(Peer peer, Demand demand, DateTimeOffset now) =>
        IsReachable(peer, now) && CouldEverFit(peer, demand) && peer.Summary!.ReadyNodes > 0 && peer.Free.Fits(demand.Capacity)
        && HasDevicesFree(peer, demand);

    /// <summary>Room for so many tasks of one demand at once. Cost: O(ways × pools).</summary>
    public bool HasRoom(Peer peer, Demand demand, int tasks, DateTimeOffset now) =>
        HasRoom(peer, demand, now)
        && peer.Free.Fits(new Capacity(demand.Capacity.MilliCpu * tasks, demand.Capacity.MemoryBytes * tasks))
        && HasDevicesFree(peer, demand, tasks);

    /// <summary>Whether so many tasks of a shape may be sent there at once: allowed, not refused lately, and by its word there is room.</summary>
    /// <param name="refusers">Regions that refused them lately.</param>
    public bool MayTake(Peer peer, TaskShape shape, int tasks, ImmutableArray<RegionId> refusers, DateTimeOffset now) =>
        shape.Differ(tasks) ? MayTakeRoles(peer, shape, tasks, refusers, now) :
        IsOpenTo(peer, shape, tasks, refusers) && (tasks == 1 ? HasRoom(peer, shape.Demand, now) : HasRoom(peer, shape.Demand, tasks, now));

    /// <summary>A summary has only sums, so each role must fit by itself, and all together by their sums.</summary>
    private bool MayTakeRoles(Peer peer, TaskShape gang, int tasks, ImmutableArray<RegionId> not, DateTimeOffset now) =>
        gang.RolesOf(tasks).All(role => MayTake(peer, role.Shape, role.Count, not, now))
        && Holds(gang, tasks, peer.Free, peer.Summary!.Devices.OrEmpty().Sum(p => p.FreeMilli) - peer.SentDeviceMilli);

    private bool MayQueueRoles(
        Peer peer, TaskShape gang, int size, ImmutableArray<RegionId> not, DateTimeOffset now, bool mixes) =>
        gang.RolesOf(size).All(role => MayQueue(peer, role.Shape, role.Count, not, now, mixes))
        && CouldHoldRoles(peer.Summary!, gang, size);

    /// <summary>Whether the sums of a region's nodes cover all roles together.</summary>
    public static bool CouldHoldRoles(RegionSummary region, TaskShape gang, int size) =>
        Holds(gang, size, region.Total, region.Devices.OrEmpty().Sum(pool => pool.Total * DeviceAsk.Whole));

    private static bool Holds(TaskShape gang, int members, Capacity capacity, long deviceMilli)
    {
        long Sum(Func<RoleShape, long> each) => gang.RolesOf(members).Sum(role => role.Count * each(role));
        return capacity.Fits(new(Sum(role => role.Size.MilliCpu), Sum(role => role.Size.MemoryBytes)))
            && Sum(FewestDevices) <= Math.Max(0, deviceMilli);

        static long FewestDevices(RoleShape role) =>
            role.Shape.Demand.DeviceAsks().Select(ask => (long)ask.Count * ask.ShareMilli).DefaultIfEmpty().Min();
    }

    private bool MayYieldToRoles(
        Peer peer, TaskShape gang, int size, Claim claim, ImmutableArray<RegionId> not, DateTimeOffset now)
    {
        if (!gang.RolesOf(size).All(role => MayMakeRoom(peer, role.Shape, role.Count, claim, not, now))) return false;
        var yields = peer.Summary!.Yields.Where(one => YieldingRoom.Counts(one, claim)).ToList();
        var devices = peer.Summary.Devices.OrEmpty().Sum(pool => pool.FreeMilli) + yields.Sum(one => one.DeviceMilli);
        var capacity = yields.Aggregate(peer.Free, (sum, one) => sum + one.Capacity);
        return Holds(gang, size, capacity, devices - peer.SentDeviceMilli);
    }

    /// <summary>The same for a gang whose members may have different models.</summary>
    public bool MayTakeMixed(
        Peer peer, TaskShape shape, int tasks, ImmutableArray<RegionId> refusers, DateTimeOffset now) =>
        IsOpenTo(peer, shape, tasks, refusers) && HasRoom(peer, new Demand(shape.Demand.Capacity), tasks, now)
        && tasks <= peer.Summary!.Devices.OrEmpty().Sum(pool => shape.Demand.DeviceAsks().Max(ask =>
            DeviceFit.HasRoom(ask, pool, peer.SentDeviceMilli)
                ? (pool.FreeMilli - peer.SentDeviceMilli) / ask.Count / ask.ShareMilli
                : 0));

    /// <summary>Whether one model of a region could hold so many tasks if nothing else ran.</summary>
    public static bool HoldsOnOneModel(Peer peer, TaskShape shape, int tasks) =>
        HasNodesFor(peer, shape) && CouldEverFit(peer, shape.Demand)
        && peer.Summary!.Devices.OrEmpty().Any(pool => shape.Demand.DeviceAsks().Any(ask =>
            DeviceFit.CouldEverFit(ask, pool) && pool.Total / ask.Count * (DeviceAsk.Whole / ask.ShareMilli) >= tasks));

    /// <summary>A bound on the tasks that a region's nodes hold at once, by the sums of its summary.</summary>
    public static long MostOf(Peer peer, TaskShape shape)
    {
        if (!HasNodesFor(peer, shape) || !CouldEverFit(peer, shape.Demand)) return 0;
        var (summary, asks) = (peer.Summary!, shape.Demand.DeviceAsks());
        var most = (long)Math.Min(int.MaxValue, NodeFit.Covers(shape.Demand.Capacity, summary.Total));
        foreach (var term in shape.Neighbours?.Musts ?? [])
        {
            if (term is not { IsAboutItself: true, IsTheirs: false, Kind: not Neighbours.NearKind.Near }) continue;
            most = Math.Min(most, (long)term.Limit * term.DomainsOf(summary));
        }

        return !shape.NeedsDevices ? most : Math.Min(most, summary.Devices.OrEmpty().Sum(pool => asks.Max(ask =>
            DeviceFit.CouldEverFit(ask, pool) ? 1L * pool.Total / ask.Count * (DeviceAsk.Whole / ask.ShareMilli) : 0)));
    }

    /// <summary>Whether a region that has no room now could make some for so many tasks by putting others off.</summary>
    public bool MayMakeRoom(Peer peer, TaskShape shape, int tasks, Claim claim, ImmutableArray<RegionId> refusers, DateTimeOffset now) =>
        shape.Differ(tasks) ? MayYieldToRoles(peer, shape, tasks, claim, refusers, now) :
        IsOpenTo(peer, shape, tasks, refusers) && IsReachable(peer, now) && CouldEverFit(peer, shape.Demand) && peer.Summary!.ReadyNodes > 0
        && YieldingRoom.Has(peer, shape.Demand, tasks, claim);

    /// <summary>The same for a task whose file lies there: it may wait in line there, since it can run nowhere else.</summary>
    public bool MayTakePinned(Peer peer, TaskShape shape, ImmutableArray<RegionId> refusers, DateTimeOffset now) =>
        IsOpenTo(peer, shape, 1, refusers) && TakesPinned(peer, shape.Demand, now);

    /// <summary>Whether so many tasks could wait in a full region's queue, and start together there.</summary>
    /// <param name="mixes">The members may have different models, whatever their spec says.</param>
    public bool MayQueue(
        Peer peer, TaskShape shape, int tasks, ImmutableArray<RegionId> refusers, DateTimeOffset now,
        bool mixes = false) =>
        shape.Differ(tasks) ? MayQueueRoles(peer, shape, tasks, refusers, now, mixes) :
        IsOpenTo(peer, shape, tasks, refusers) && IsReachable(peer, now) && CouldEverFit(peer, shape.Demand)
        && peer.Summary is { ReadyNodes: > 0, IsEvacuated: false } && shape.Demand.Capacity is var each
        && peer.Summary.Total.Fits(new Capacity(each.MilliCpu * tasks, each.MemoryBytes * tasks))
        && (!shape.NeedsDevices || shape.MixesModels || HoldsOnOneModel(peer, shape, tasks)
            || (mixes && MostOf(peer, shape) >= tasks));

    private static bool IsOpenTo(Peer peer, TaskShape shape, int tasks, ImmutableArray<RegionId> refusers) =>
        !refusers.Contains(peer.Region) && shape.Allows(peer.Region) && MaySuit(peer, shape, tasks)
        && !HasEnoughToBuildFor(peer, shape) && !PeerPools.HasOnlyOtherMachines(peer, shape);

    /// <summary>
    /// Tasks that wait for a build hold no room, so a region reports it as free however many it has been sent.
    /// </summary>
    public static bool HasEnoughToBuildFor(Peer peer, TaskShape shape) =>
        !shape.Needs.IsEmpty && peer.DelegatedTasks > 0 && !IsWithinPinnedLimit(peer, shape.Demand);

    /// <summary>It is heard and could run a task that may run nowhere else; full or not, up to twice what it has in all.</summary>
    public bool TakesPinned(Peer peer, Demand demand, DateTimeOffset now) =>
        IsReachable(peer, now) && CouldEverFit(peer, demand) && IsWithinPinnedLimit(peer, demand);

    private static bool IsWithinPinnedLimit(Peer peer, Demand demand) =>
        PinnedLimit(peer).Fits(peer.Delegated + demand.Capacity)
        && (!demand.NeedsDevices || PinnedDeviceMilli(peer) >= peer.DelegatedDeviceMilli + Peer.DeviceMilli(demand));

    public static Capacity PinnedLimit(Peer peer) => peer.Summary is { } s ? s.Total + s.Total : Capacity.Zero;

    public static long PinnedDeviceMilli(Peer peer) => 2L * DeviceAsk.Whole * (peer.Summary?.Devices.OrEmpty().Sum(p => p.Total) ?? 0);

    /// <summary>By what it says of its nodes' labels and taints, one of them may meet what the task asks, and by what was sent there its neighbours leave it room.</summary>
    public static bool MaySuit(Peer peer, TaskShape shape, int tasks = 1) => shape.Neighbours?.Against(peer, tasks) is null && HasNodesFor(peer, shape);

    public static bool HasNodesFor(Peer peer, TaskShape shape) =>
        peer.Summary is not { } summary || (shape.Rules.MayHoldIn(summary) && shape.Spot.MayRunIn(summary));

    public static bool CouldEverFit(Peer peer, Demand demand) =>
        peer.Summary is { } summary && NodeSizes.CouldHold(summary, demand.Capacity) && HasDevices(summary, demand);

    /// <summary>Whether a region that says this of itself has devices for one way of the demand, were they free.</summary>
    public static bool HasDevices(RegionSummary summary, Demand demand)
    {
        if (!demand.NeedsDevices) return true;
        foreach (var ask in demand.DeviceAsks())
        {
            foreach (var pool in summary.Devices.OrEmpty())
            {
                if (DeviceFit.CouldEverFit(ask, pool)) return true;
            }
        }

        return false;
    }

    public static bool HasDevicesFree(Peer peer, Demand demand, int tasks = 1)
    {
        if (!demand.NeedsDevices) return true;
        foreach (var ask in demand.DeviceAsks())
        {
            foreach (var pool in peer.Summary!.Devices.OrEmpty())
            {
                if (DeviceFit.HasRoom(ask, pool, peer.SentDeviceMilli + ((tasks - 1L) * ask.Count * ask.ShareMilli))) return true;
            }
        }

        return false;
    }
}
