using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Placement.Neighbours;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Committing;
using Lepton.Scheduling.StateMachines.Regions.Gates;
using Lepton.Scheduling.StateMachines.Regions.Orders;
using Lepton.Scheduling.StateMachines.Regions.Planning.Claims;
using Lepton.Scheduling.StateMachines.Regions.Planning.Shortest;
using Lepton.Scheduling.StateMachines.Regions.Searches;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Planning;

/// <summary>How far a gang came that did not fit when it was last tried.</summary>
/// <param name="Fitted">Members that did, in the region where most did.</param>
/// <param name="Size">Members that would have had to.</param>
/// <param name="ByQuota">The quota of its queue was too small for the next one.</param>
/// <param name="OnOneModel">The gang could use several models, and waits until one fits all its members.</param>
/// <param name="Role">See <see cref="RolePlacement.Unplaced"/>.</param>
internal readonly record struct GangTry(int Fitted, int Size, bool ByQuota, bool OnOneModel, string? Role);

/// <summary>
/// Places gangs: tasks that start together or not at all. All members are placed in one pass in one region, or none is.
/// </summary>
internal sealed class GangPass(
    IPlanningView state,
    Dispatcher orders,
    RegionSearches searches,
    PassBudget budget,
    Deadlines deadlines,
    Chances chances,
    GuestReturns returns,
    MoveTargets targets,
    Prefetcher prefetcher,
    GangStarts starts,
    RequestPath path,
    ShortestFirst shortest,
    OwnersFirst owners,
    Auctioneer auctions) : IFit
{
    private readonly RegionId _self = state.Self;
    private readonly Tenure _tenure = state.Tenure;
    private readonly Agenda _agenda = state.Agenda;
    private readonly NodeLedger _ledger = state.Ledger;
    private readonly PeerBook _peers = state.Peers;
    private readonly RunTimes _runTimes = state.RunTimes;
    private readonly NeighbourTable _neighbours = state.Neighbours;
    private readonly Neighbourhood _near = state.Near;
    private readonly RefusalTable _refusals = state.Refusals;
    private readonly RegionPicker _picker = state.Picker;
    private readonly Dispatcher _orders = orders;
    private readonly RegionSearches _searches = searches;
    private readonly PassBudget _budget = budget;
    private readonly Deadlines _deadlines = deadlines;
    private readonly Chances _chances = chances;
    private readonly GuestReturns _returns = returns;
    private readonly List<(int Index, WaitingTask? Before)> _members = [];
    private readonly GangPlacement _placement = new(state, searches);
    private readonly Dictionary<TaskId, GangTry> _short = [];

    /// <summary>The own gang that is being placed.</summary>
    private TaskId _name;

    /// <summary>So many members are enough; others start with them where there is spare room.</summary>
    private int _least;

    /// <summary>The regions that do not take the gang's queue or team.</summary>
    private ImmutableArray<RegionId> _closed = [];

    /// <summary>
    /// What came of the last try for a gang, named by its first member; null: it was not tried, or fitted.
    /// </summary>
    public GangTry? TryOf(TaskId first) => _short.TryGetValue(first, out var tried) ? tried : null;

    /// <summary>The gang that was served last fits nowhere, and no equal gang will in this pass.</summary>
    public bool HasNoChance { get; private set; }

    private List<Choice> Tried => _placement.Places;

    private RolePlacement Roles => field ??= new(state, _searches, _placement);

    public void Forget(JobId job)
    {
        foreach (var gang in _short.Keys.Where(gang => gang.Job == job).ToList()) _short.Remove(gang);
    }

    /// <summary>
    /// Elastic gangs that got their least in this pass begin, with as many more members as find room that nobody waits for.
    /// </summary>
    /// <param name="isWhole">The pass has seen all who wait.</param>
    public void StartElastic(bool isWhole, Moment now, Effects effects) => starts.Send(isWhole, now, effects);

    /// <summary>The gangs of a line, one step per gang that was placed.</summary>
    public IEnumerable<TaskId> ServeGangs(QueueLine line, int queue, Moment now, Effects effects)
    {
        HasNoChance = false;
        foreach (var group in line.Own?.Groups ?? [])
        {
            var size = group.Group.Template.GangSize;
            if (size == 0 || (group.Count == 0 && line.Again.Count == 0)) continue;
            var early = StartGates.Await(state, new(group, group.Group.First), now, GateKinds.Time);
            if (early?.DiffersWithin(group) == false) continue;
            for (var first = group.Group.First; first < group.Group.End; first += size)
            {
                var (name, least) = (new TaskId(line.Own!.Job, first), group.Group.Template.GangLeast);
                while (owners.MustWait(name, queue, group.ShapeOf(first), least, now)) yield return name;
                HasNoChance = false;
                if (!Collect(group, first, now)) continue;
                if (_deadlines.HasMissed(group.Group.Template, now))
                {
                    foreach (var (index, before) in _members)
                    {
                        _deadlines.Miss(line.Own!, index, before?.RestoreFrom, effects);
                    }

                    continue;
                }

                if (PlaceOwn(line.Own!, first, queue, now, effects)) yield return name;
            }
        }

        if (line.Own is not null) yield break;
        var guests = line.Again.Count == 0 ? [] : line.Again.Values.Where(w => w.Run?.Gang is not null).ToArray();
        foreach (var guest in guests)
        {
            var members = guest.Run!.Gang!.Members.Length;
            while (owners.MustWait(guest.Task, queue, guest.Shape, members, now)) yield return guest.Task;
            if (PlaceGuests(line, guest, queue, now, effects)) yield return guest.Task;
        }
    }

    /// <summary>Collects the members of an own gang, and returns whether all of them wait and are due.</summary>
    private bool Collect(FreshGroup group, int first, Moment now)
    {
        _least = GangMembers.Collect(group, first, _members);
        var due = CountAllowed(group, GateKinds.Time, now);
        return _least > 0 && due == _members.Count
            && !((group.Group.Template.IsElasticGang || Restarts(group.Owner.Job)) && AreLeaving(group.Owner.Job, now));
    }

    /// <summary>Whether the collected gang has failed, and its nodes are reserved for it.</summary>
    private bool Restarts(JobId job) => state.RestartPlaces.ByGang.ContainsKey(new TaskId(job, _members[0].Index));

    private bool HasNodes(TaskId first) => Restarts(first.Job) || state.Reservations.IsPrefetching(first);

    /// <summary>Counts the members before the first one that a gate holds.</summary>
    private int CountAllowed(FreshGroup? group, GateKinds kinds, Moment now)
    {
        for (var m = 0; m < _members.Count; m++)
        {
            var (index, before) = _members[m];
            if (StartGates.Await(state, new(group, index, before), now, kinds) is not null) return m;
        }

        return _members.Count;
    }

    /// <summary>
    /// Members have ended, and their nodes have not said so yet: a gang that begins now would leave out the room
    /// that is its own. It waits for that no longer than nodes take at most.
    /// </summary>
    private bool AreLeaving(JobId job, Moment now)
    {
        foreach (var (index, before) in _members)
        {
            if (before is null || before.QueuedAt + state.Settings.NodeLease <= now.At) continue;
            var attempt = new AttemptId(new TaskId(job, index), before.LastAttempt - (before.Run is null ? 0 : 1));
            if (!_ledger.Nodes.Any(node => node.Phase == NodePhase.Ready && node.Held.ContainsKey(attempt))) continue;
            _agenda.WakeFor(before.QueuedAt + state.Settings.NodeLease);
            return true;
        }

        return false;
    }

    private bool PlaceOwn(QueuedJob job, int first, int queue, Moment now, Effects effects)
    {
        var name = new TaskId(job.Job, first);
        var group = job.GroupOf(first);
        var before = _members[0].Before;
        _name = name;
        if (CountAllowed(group, GateKinds.Task, now) < _members.Count) return false;
        if (prefetcher.Waits(name, now)) return false;
        _closed = _refusals.ClosedTo(job.Spec.Queue, job.Spec.Tenant);

        // It begins at the end of the pass: who is placed before that sees it only where neighbours are counted.
        if (group.Group.Template.IsElasticGang && !_near.IsOn) _neighbours.StartCounting();
        var plain = group.ShapeOf(first).WithMovesLeft(before?.MovesLeft);
        plain = state.Moves.Narrow(plain, _self, name, now.At);
        var shape = _neighbours.Among(plain, job.Spec.Tenant, job.Job, group.Template);
        var asker = _runTimes.AskerOf(group, _members[0].Index, queue, now) with
        {
            LostItsPlace = LostAPlace(),
            Members = _least,
        };
        if (_members[0].Before is { } waited) asker = asker with { Since = waited.QueuedAt };
        using var view = state.Reservations.Quota.SeenBy(asker, shape, now.At);
        _closed = state.BadRegions.Avoid(_closed, shape, job.Job, _least);
        var refusers = RefusersOfMembers(now);
        var auction = auctions.Begin(shape, asker, _members.Count, refusers, now, effects);
        if (auction.Waits) return false;
        (_closed, asker) = (auction.Refusers, asker with { Withheld = auction.Withheld });
        var target = _members[0].Before?.MoveTo;
        var moved = Math.Max(_least, _members.Count(m => m.Before?.MoveTo == target));
        var preferred = target is { } to
            ? targets.Elsewhere(to, shape, refusers, now, moved)
            : HasNodes(name) ? null : PickElsewhere(shape, now, preferred: true);
        if (target is not null && preferred is not null) _least = moved;
        if (auction.Award is { } award) (preferred, _least) = award;
        if (preferred is null)
        {
            var request = new Request(shape, asker, _members.Count, refusers)
            {
                Auctions = auctions,
                Auction = auction,
                MayBeAssigned = MayBeHere(shape) && !HasNodes(asker.Task),
            };
            if (path.Serve(ref request, this, now, effects) is not Outcome.Placed and var outcome)
            {
                HasNoChance = outcome == Outcome.Unplaced && !request.Auction.HasClaim
                    && shape.Neighbours is null or { IsStill: true }
                    && (!path.MayReserve(shape, queue) || shortest.HasSeenEnough(asker));
                return false;
            }

            preferred = request.Region ?? (target is null ? BetterThanTried(shape, asker, now) : null);
            if (preferred is not null) _least = asker.Members;
        }

        if (preferred is not null)
        {
            _placement.Undo();
            Tried.Clear();
            Tried.AddRange(Enumerable.Repeat(new Choice(null, preferred), _least));
        }
        else if (_members.Count > _least)
        {
            _short.Remove(name);
            starts.Add(job, first, shape, asker, _members, Tried, _placement.TakeTrial(), now, effects);
            _budget.Take(_least);
            return true;
        }

        _short.Remove(name);
        _members.RemoveRange(_least, _members.Count - _least);
        var gang = new GangRun(first, [.. _members.Select(m => m.Index)], _tenure.Epoch, _orders.NextOrder)
        {
            IsResizable = group.Template.IsElasticGang && job.LastMemberOf(first) is null
                && Tried[0].Region is not null,
        };
        return Start(shape, asker, gang, now, effects);
    }

    bool IFit.TryAssigned(in Request request, Shortest.Assignment assigned, Moment now)
    {
        var (size, narrow) = (assigned.Members, assigned.Option.Narrow(request.Shape));
        if (!_placement.TryAssigned(new(request.By, _members, size), narrow, shortest.Assignments, now)) return false;
        _members.RemoveRange(_least = size, _members.Count - size);
        return true;
    }

    Outcome IFit.TryFree(ref Request request, Moment now, Effects effects)
    {
        var (shape, asker, isGuest) = (request.Shape, request.By, request.Auctions is null);
        if ((isGuest || MayBeHere(shape)) && Roles.Try(new(asker, _members, _least), shape, now)) return Outcome.Placed;
        if (!isGuest && (request.Region = BestElsewhere(shape, asker, now)) is not null) return Outcome.Placed;
        _chances.MissAmong(shape);
        if (isGuest) return Outcome.Unplaced;
        if (!MayBeHere(shape)) Tried.Clear();
        var models = _searches.Models.Awaited(shape, asker.Queue, _least, now);
        var next = shape.HasRoles ? _least : Tried.Count + 1;
        request.Admitted = Array.Find(models, one => state.Admission.Admit(one, asker.Queue, next) is not null);
        _short[_name] = new(Tried.Count, _least, request.Admitted is null, models[0] != shape, Roles.Unplaced);
        return Outcome.Unplaced;
    }

    /// <summary>A region that is faster or cheaper than the tried places, or has one model where they mix.</summary>
    private Peer? BetterThanTried(TaskShape shape, Asker asker, Moment now)
    {
        if (state.Reservations.ActiveFor(asker.Task) is not null || shape.HasRoles) return null;
        var avoidsMix = shape is { MixesModels: false, IsOrdered: false } && shape.Data.In(_self) == 0
            && Tried.Exists(place => place.Device?.Model != Tried[0].Device?.Model);
        var places = CollectionsMarshal.AsSpan(Tried);
        return state.Regions.Better(shape, asker, places, _members.Count, RefusersOfMembers(now), now)
            ?? (avoidsMix ? PickElsewhere(shape, now) : null);
    }

    private Peer? BestElsewhere(TaskShape shape, Asker asker, Moment now)
    {
        var refusers = RefusersOfMembers(now);
        if (PickElsewhere(shape, now) is { } peer)
        {
            if (shape.HasRoles) return peer;
            return state.Regions.Better(shape, asker, [new Choice(null, peer)], _least, refusers, now) ?? peer;
        }

        if (shape.HasRoles) return null;
        var mixing = shape.NeedsDevices ? _picker.PickMixing(shape, _least, refusers, now.At) : null;
        var waits = mixing is not null && MayBeHere(shape) && !_searches.Models.MayMix(shape, asker.Queue, _least, now);
        return waits ? null : mixing;
    }

    private bool MayBeHere(TaskShape shape) =>
        shape.Allows(_self) && (shape.PinnedTo is null || shape.PinnedTo == _self);

    /// <summary>Orders all members to the places that were tried.</summary>
    private bool Start(TaskShape shape, in Asker asker, GangRun? gang, Moment now, Effects effects)
    {
        var isOrdered = starts.Order(new(asker, _members, _members.Count), shape, Tried, gang, now, effects);
        _placement.Undo();
        if (isOrdered) _budget.Take(_members.Count);
        return isOrdered;
    }

    private bool LostAPlace() => _members.Exists(m => m.Before is { } before && before.LostItsPlace);

    /// <summary>Guests of one start are placed when the last of them has come.</summary>
    private bool PlaceGuests(QueueLine line, WaitingTask guest, int queue, Moment now, Effects effects)
    {
        var allowed = StartGates.Allows(state, Candidate.OfGuest(guest), now);
        if (allowed.LookAgainAt is { } at)
        {
            _agenda.WakeFor(at);
            return false;
        }

        if (_returns.SendsBackStranger(guest, queue, effects)) return false;

        // The last member in order speaks for all: by then every other one was seen.
        var gang = guest.Run!.Gang!;
        if (guest.Task.Index != gang.Members[^1] || allowed.IsHeld || !CollectGuests(line, gang, now))
        {
            _returns.MaySendBack(guest, queue, now, effects);
            return false;
        }

        if (prefetcher.Waits(_members[0].Before!.Task, now)) return false;
        if (Restarts(guest.Task.Job) && AreLeaving(guest.Task.Job, now)) return false;
        var asker = _runTimes.AskerOf(guest, guest.Run.Template, queue, now) with
        {
            Task = _members[0].Before!.Task,
            LostItsPlace = LostAPlace(),
            Members = _members.Count,
        };
        var shape = _neighbours.Among(guest);
        using var view = state.Reservations.Quota.SeenBy(asker, shape, now.At);
        var request = new Request(shape, asker, _members.Count, state.Settings.Fleet);
        var outcome = path.Serve(ref request, this, now, effects);
        if (outcome == Outcome.Placed)
        {
            var crosses = Tried.Exists(place => place.Node is { } node && state.Copies.Crosses(shape, node));
            if (Start(shape, asker, null, now, effects)) return true;
            if (!crosses) return false;
        }

        _returns.MaySendBack(guest, queue, now, effects);
        return false;
    }

    private ImmutableArray<RegionId> RefusersOfMembers(Moment now)
    {
        var refusers = _closed;
        foreach (var (_, before) in _members)
        {
            if (before is not null) refusers = refusers.AddRange(_refusals.Of(before, now));
        }

        return refusers;
    }

    private Peer? PickElsewhere(TaskShape shape, Moment now, bool preferred = false)
    {
        var refusers = RefusersOfMembers(now);
        if (shape.PinnedTo is { } pin && pin != _self)
        {
            return _peers.Find(pin) is { } there && _peers.MayTake(there, shape, _least, refusers, now.At)
                ? there
                : null;
        }

        return _picker.PickElsewhere(shape, _least, refusers, now.At, preferred);
    }

    private bool CollectGuests(QueueLine line, GangRun gang, Moment now)
    {
        _least = GangMembers.Collect(line, gang, _members);
        var allowed = CountAllowed(null, GateKinds.Everywhere, now);
        return _least > 0 && allowed == _least;
    }
}
