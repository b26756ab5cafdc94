using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Scheduling.Queueing.Reserving;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Books;
using Lepton.Scheduling.StateMachines.Regions.Gates;
using Lepton.Scheduling.StateMachines.Regions.Orders;

namespace Lepton.Scheduling.StateMachines.Regions.Rooms;

/// <summary>
/// Room for those who cannot start: nodes on standby, reservations with backfill in front of them, and others put off.
/// All of it is memory only: a new activation begins without, which delays, and breaks nothing.
/// </summary>
internal sealed class RoomKeeper
{
    /// <summary>Pause between searches for better room.</summary>
    public static readonly TimeSpan SearchEvery = TimeSpan.FromSeconds(1);

    /// <summary>Kinds of resource that reservations look at.</summary>
    private const int ReservedKinds = 32;

    /// <summary>Tasks for which a reservation is tried in one pass. Preemption does not count here.</summary>
    private const int AsksPerPass = 64;

    /// <summary>So many tasks of each queue may ask even if other queues have used up the asks of the pass.</summary>
    private const int AsksPerQueue = 4;

    private readonly RegionBooks _books;
    private readonly RegionId _self;
    private readonly Agenda _agenda;
    private readonly NodeLedger _ledger;
    private readonly QueueDesk _desk;
    private readonly NeighbourBook _neighbours;
    private readonly FlightBook _flights;
    private readonly ReservationBook<TaskId> _rooms;
    private readonly NodeTimes _times;
    private readonly Conflicts _conflicts;
    private readonly StandbyKeeper _standby;
    private readonly RunningWork _work;
    private readonly Preemptions _preemptions;
    private readonly QuotaReserver _quota;
    private readonly Unplaced _unplaced;
    private readonly TakenBackGuests _takenBack;

    /// <summary>Until when nodes and quota are held for tasks that are about to start.</summary>
    private readonly SortedDictionary<TaskId, (DateTimeOffset Until, Preemption? Preemption)> _holds = [];

    /// <summary>The highest index of each job that had a hold when the pass began.</summary>
    private readonly Dictionary<JobId, int> _lastHeld = [];

    /// <summary>Tasks that run elsewhere and are about to come: room is kept for them though they do not wait here.</summary>
    private readonly HashSet<TaskId> _expected = [];
    private readonly List<(TaskShape Shape, Asker Asker)> _unserved = [];
    private readonly Dictionary<int, int> _asksOf = [];
    private int _asks;
    private int _roomsLayout = -1;
    private bool _holdsBack;

    public RoomKeeper(RegionBooks books, OrderDesk orders)
    {
        (_books, _self, _agenda, _ledger) = (books, books.Self, books.Agenda, books.Ledger);
        (_desk, _neighbours, _flights) = (books.Desk, books.Neighbours, books.Flights);
        _rooms = new(ReservedKinds) { Outranks = (first, second) => Reserver!.Outranks(first, second) };
        _times = new NodeTimes(_ledger, _desk, books.Flights.ByTask);
        _unplaced = new Unplaced(books);
        _takenBack = new TakenBackGuests(books, orders);
        _conflicts = new Conflicts(books, _rooms, _times);
        Models = new GangModels(books, _conflicts);
        _standby = new StandbyKeeper(books, _conflicts);
        Picker = new HeldNodePicker(books, this);
        Reserver = new Reserver(books, this);
        _work = new RunningWork(books);
        _preemptions = new Preemptions(books, orders, this);
        _quota = new QuotaReserver(books, this);
        Prefetcher = new Prefetcher(books, orders, this);
    }

    public ReservationBook<TaskId> Rooms => _rooms;

    public NodeTimes Times => _times;

    public Conflicts Conflicts => _conflicts;

    public GangModels Models { get; }

    public HeldNodePicker Picker { get; }

    /// <summary>Whether some node is held back from ordinary placement.</summary>
    public bool HoldsBack => _holdsBack;

    public Reserver Reserver { get; }

    public Prefetcher Prefetcher { get; }

    public StandbyKeeper Standby => _standby;

    public RunningWork Work => _work;

    public Unplaced Unplaced => _unplaced;

    public PreemptionSearches Searches => _preemptions.Searches;

    /// <summary>The waiting tasks for which others are preempted.</summary>
    public IEnumerable<(TaskId Task, Preemption Preemption)> Preemptions =>
        _holds.Where(hold => hold.Value.Preemption is not null).Select(hold => (hold.Key, hold.Value.Preemption!));

    /// <summary>Those who asked for room in the newest pass, and for whom nobody is put off.</summary>
    public IReadOnlyList<(TaskShape Shape, Asker Asker)> Unserved => _unserved;

    /// <summary>Rooms name nodes by numbers, which hold until nodes come or go.</summary>
    public bool IsNumbered => _roomsLayout == _ledger.Layout;

    private RegionSettings Settings => _books.Settings;

    /// <summary>The region has other queues or settings. Reservations stay.</summary>
    public void Renew()
    {
        // Preemptions know their queue by its number. Their tasks ask again, and then wait for the same victims.
        foreach (var (task, _) in Preemptions.ToList()) Leave(task);
        _preemptions.Renew();
        _quota.Forget();
        _standby.Renew();
        _holdsBack = true;      // nodes that were on standby are looked at once more
    }

    public void Begin(Moment now)
    {
        _asks = AsksPerPass;
        _asksOf.Clear();
        _lastHeld.Clear();
        _standby.BeginPass();
        Picker.BeginPass();
        _unserved.Clear();
        _unplaced.Begin();
        _takenBack.BeginPass();
        if (_roomsLayout != _ledger.Layout)     // nodes have other numbers now
        {
            _rooms.Clear();
            foreach (var task in _holds.Keys.ToList()) Leave(task);
            _standby.Renumber();
        }

        _roomsLayout = _ledger.Layout;
        _rooms.BeginPass();
        foreach (var (task, _) in _rooms.All.ToArray())
        {
            var isLate = _holds.TryGetValue(task, out var hold) && hold.Until <= now.At;
            var isExpected = _expected.Contains(task);
            if (isLate && isExpected && _flights.Values.Any(one => one.IsReleased && one.Task.Job == task.Job))
            {
                // The task comes when its checkpoint is uploaded.
                Extend(task, now.At + Settings.NodeLease);
                continue;
            }

            if (isLate && !isExpected) ForgetStops(task);
            if (isLate || (!isExpected && _neighbours.PendingShape(task) is null)) Leave(task);
        }

        foreach (var (task, (until, preemption)) in _holds)
        {
            _lastHeld[task.Job] = task.Index;
            _agenda.WakeFor(preemption?.ReviewAt > now.At ? preemption.ReviewAt.Value : until);
        }

        Reserver.Begin(now);
        _quota.Begin(now);
        _preemptions.Begin(now);
        if (_rooms.Count == 0 && _standby.IsOff && !_holdsBack) return;
        _standby.Choose();
        _holdsBack = false;
        foreach (var node in _ledger.Nodes) HoldBack(node);
    }

    /// <summary>
    /// Whoever did not ask in a whole pass needs no room kept: another task of its kind asks first, or it is held up
    /// otherwise.
    /// </summary>
    public void End()
    {
        foreach (var task in _rooms.Unconfirmed.ToArray()) Leave(task);
    }

    public void Leave(TaskId task)
    {
        if (_holds.Count > 0 && _holds.Remove(task, out var hold))
        {
            _books.ReservedQuota.Release(task);
            foreach (var victim in hold.Preemption?.Victims ?? [])
            {
                _flights.SetLeaving(victim, victim.IsPutOff || victim.Broken);
            }
        }

        _expected.Remove(task);
        if (!_rooms.TryGet(task, out var room)) return;
        _rooms.Release(task);
        HoldBack(room);
    }

    /// <summary>Whether a task's nodes are held for an imminent start, and not merely reserved.</summary>
    public bool IsHold(TaskId task) => _holds.ContainsKey(task);

    /// <summary>Whether a later task of the same job has a hold, so that a pass must not skip it.</summary>
    public bool HoldsLater(TaskId task) => _lastHeld.Count > 0 && _lastHeld.GetValueOrDefault(task.Job) > task.Index;

    public Preemption? PreemptionOf(TaskId task) => _holds.GetValueOrDefault(task).Preemption;

    /// <summary>Whether the task has come from another region for the capacity that is held for it.</summary>
    public bool IsAwarded(TaskId task) => _holds.Count > 0 && IsHold(task)
        && (_books.Guests.GetValueOrDefault(task)?.IsAwarded ?? _books.Claims.All.ContainsKey(task));

    /// <summary>Changes when the victims of a hold are stopped or reviewed.</summary>
    public void Amend(TaskId task, Preemption preemption) => _holds[task] = (_holds[task].Until, preemption);

    /// <summary>Ends the holds of equal tasks that are due for review, and those that count on their victims.</summary>
    public void LeaveDue(PreemptionRequest request, Moment now)
    {
        var due = Preemptions.Where(
            one => one.Preemption.ReviewAt <= now.At && one.Preemption.Request == request).ToList();
        if (due.Exists(one => one.Preemption.StopAt is not null))
        {
            due.AddRange(Preemptions.Where(one => one.Preemption.Victims.Count == 0));
        }

        foreach (var (task, _) in due) Leave(task);
    }

    /// <summary>Keeps room for a task that runs elsewhere and is about to come.</summary>
    public void Expect(
        TaskId task, ImmutableArray<Piece> pieces, long[] amounts, DateTimeOffset until, Moment now,
        Preemption? preemption = null)
    {
        if (!IsNumbered) Begin(now);
        Hold(task, pieces, amounts, until, now, preemption);
        _expected.Add(task);
    }

    public bool IsExpected(TaskId task) => _expected.Contains(task);

    /// <summary>Lets a hold last longer.</summary>
    public void Extend(TaskId task, DateTimeOffset until)
    {
        if (_holds.TryGetValue(task, out var hold) && until > hold.Until) _holds[task] = hold with { Until = until };
    }

    /// <summary>Lets work that ends by this time use the nodes and the quota of a hold.</summary>
    public void Postpone(TaskId task, DateTimeOffset start)
    {
        if (HeldFor(task) is not { } room) return;
        _rooms.Hold(task, room.Pieces, room.Amounts, CapacityProfile.Never, start.Ticks);
        _books.ReservedQuota.Postpone(task, start);
    }

    /// <summary>Keeps nodes and quota for somebody who waits, while others leave them.</summary>
    public void Hold(
        TaskId task, ImmutableArray<Piece> pieces, long[] amounts, DateTimeOffset until, Moment now,
        Preemption? preemption = null, TimeSpan? runsFor = null)
    {
        Leave(task);
        _rooms.Hold(task, pieces, amounts, runsFor?.Ticks ?? CapacityProfile.Never, now.At.Ticks);
        _holds[task] = (until, preemption);
        _agenda.WakeFor(preemption?.ReviewAt ?? until);
        if (!_rooms.TryGet(task, out var room)) return;
        HoldBack(room);
        var shape = _neighbours.PendingShape(task) ?? _flights.Find(task)?.Shape ?? preemption?.Request.Shape;
        var queue = preemption?.Request.Queue ?? _desk.Find(_books.QueueOf(task));
        if (shape is null || queue < 0) return;
        var quota = preemption?.Found.Quota ?? room.Total;
        _books.ReservedQuota.Add(new(task, queue, shape, quota)
        {
            Victims = preemption?.Victims ?? [],
            PendingPriority = preemption?.StopAt is null ? null : preemption.Request.Priority,
        });
    }

    /// <summary>The capacity that was freed or is kept for a task; null if it has at most a reservation.</summary>
    public Reservation? HeldFor(TaskId task) => _rooms.TryGet(task, out var room) && room.IsHeld ? room : null;

    /// <summary>Whether capacity is already being freed for as many tasks of its job as may start.</summary>
    public bool IsBeyondLimit(TaskId task, Moment now)
    {
        var candidate = Candidate.Of(_books, task);
        if (StartGates.Allows(_books, candidate, now) == Allowance.Unlimited) return false;
        if (_rooms.TryGet(task, out var own) && own.IsHeld) return false;
        return IsBeyondLimit(task, candidate, now);
    }

    private bool IsBeyondLimit(TaskId task, Candidate candidate, Moment now)
    {
        var ahead = _rooms.All.Where(room => room.Value.IsHeld).Select(room => room.Key)
            .Union(_unserved.Select(one => one.Asker.Task))
            .Union(_books.Auctions.Where(one => one.Value.Winner is not null).Select(one => one.Key))
            .Where(other => other.Job == task.Job && other != task && _books.Flights.Find(other) is null).ToList();
        var inGroup = ahead.Count(other => candidate.Group?.Group.Contains(other.Index) == true);
        candidate = candidate with { AheadInJob = ahead.Count, AheadInGroup = inGroup };
        return StartGates.Allows(_books, candidate, now).IsHeld;
    }

    public bool MayAskForRoom(TaskShape shape, int queue) =>
        (_asks > 0 || _asksOf.GetValueOrDefault(queue) < AsksPerQueue) && MayBeHere(shape);

    /// <summary>Reclaims quota for a task beyond the minimum of its array. True if capacity is held for it.</summary>
    public bool Reclaim(TaskShape shape, Asker asker, Moment now, Effects effects) =>
        MayBeHere(shape) && !_books.Admission.IsClosedTo(shape) && !_books.KeepsFailing(asker.Task, 1)
        && _preemptions.For(shape, asker, onlyReclaims: true, now, effects);

    /// <summary>A task that nobody is put off for still gets a node on standby when no other would ever do.</summary>
    public void NeedStandby(TaskShape shape, Moment now) => _standby.Need(shape, 1, now);

    /// <summary>
    /// It found no room anywhere: others are put off for it, or the first room there will be is kept for it.
    /// </summary>
    /// <param name="admitted">What of it its queue has quota for; null: nothing.</param>
    /// <returns>True when capacity is held for it: more may be freed for the next one that asks.</returns>
    public bool AskForRoom(TaskShape asked, TaskShape? admitted, Asker asker, Moment now, Effects effects)
    {
        if (_books.Admission.IsClosedTo(asked)) return false;
        var models = NoteUnplaced(asked, admitted, asker, now);
        if (!MayBeHere(admitted ?? asked)) return false;
        var kept = models.Length > 1 && _rooms.TryGet(asker.Task, out var own)
            ? Array.Find(models, model => Models.IsFor(own, model))
            : null;
        var (shape, hasQuota) = (kept ?? models.FirstOrDefault(asked), models.Length > 0);
        var mayReserve = asker.May(ClaimRights.Reserve);
        var mayAsk = mayReserve && (MayAskForRoom(admitted ?? asked, asker.Queue) || _rooms.TryGet(asker.Task, out _));
        if (asker.May(ClaimRights.Bid)) _takenBack.StopFor(asked, asker, hasQuota, effects);
        if (hasQuota && (mayReserve ? mayAsk : asker.May(ClaimRights.Bid))) _standby.Need(shape, asker.Members, now);
        var mayStopOthers = !_books.KeepsFailing(asker.Task, asker.Members);
        var isHeld = mayStopOthers ? _preemptions.For(asked, asker, false, now, effects) : IsHold(asker.Task);

        // Moving other tasks may help sooner than victims that are still protected.
        var waits = !isHeld || PreemptionOf(asker.Task)?.StopAt is not null;
        if (waits && mayAsk && mayStopOthers && hasQuota && now.At - asker.Since >= Settings.ReserveAfter
            && _unserved.Count < AsksPerPass && !asked.HasRoles && _books.Queue.Find(asker.Task)?.Claim is null)
        {
            _unserved.Add((shape, asker));
        }

        if (isHeld) return true;
        if (!mayReserve)
        {
            if (!IsHold(asker.Task)) Leave(asker.Task);
            return false;
        }

        if (mayAsk)
        {
            (_asks, _asksOf[asker.Queue]) = (_asks - 1, _asksOf.GetValueOrDefault(asker.Queue) + 1);
            if (hasQuota && Settings.Reservations > 0) Reserver.Reserve(asked, shape, models, asker, now);
        }

        var quota = mayStopOthers ? _quota.Reserve(asked, asker, hasQuota, now) : null;
        if (quota is not var (quotaAt, starves)) return false;

        // Tasks that backfill may take its quota for a while. It keeps its nodes if they return that in time.
        // A starving job reserves nodes in any case, or its nodes and its quota might never be free together.
        _rooms.TryGet(asker.Task, out var reserved);
        if (!hasQuota && (quotaAt <= reserved?.Start || (starves && Settings.Reservations > 0)))
        {
            var model = Array.Find(
                Models.Awaited(asked, asker.Queue, asker.Members, now),
                one => reserved is null ? IsOwned(one, asker) : Models.IsFor(reserved, one));
            Reserver.Reserve(asked, model ?? asked, (model ?? asked).Alone, asker, now);
        }

        if (starves) Reserver.MarkOverdue(asker);
        return false;
    }

    private bool IsOwned(TaskShape shape, Asker asker) => _books.Admission.Charges(shape, asker.Queue, asker.Members)
        .Any(amounts => _desk.Quotas.Owns(asker.Queue, amounts));

    private bool MayBeHere(TaskShape shape) => shape.Allows(_self) && _books.CouldEverFitHere(shape);

    /// <summary>Notes the models that a task or gang waits for, and returns those for which it has quota.</summary>
    private TaskShape[] NoteUnplaced(TaskShape asked, TaskShape? admitted, Asker asker, Moment now)
    {
        TaskShape[] models = [];
        foreach (var model in Models.Awaited(asked, asker.Queue, asker.Members, now))
        {
            var allowed = model == asked ? admitted : _books.Admission.Admit(model, asker.Queue, asker.Members);
            _unplaced.Add(model, allowed, asker);
            if (allowed is not null) models = [.. models, allowed];
        }

        return models;
    }

    /// <summary>Lets a rented machine run empty for a task; null opens the machine again.</summary>
    public void Replace(NodeEntry node, TaskId? task)
    {
        node.ReplacedFor = task;
        if (task is not null) DropReservations([new Piece(node.Number, 1)]);
        HoldBack(node);
    }

    public bool IsOn(Reservation room, NodeId node) =>
        _ledger.Find(node) is { } entry && room.CountOn(entry.Number) > 0;

    /// <summary>Their tasks reserve anew in their turn, around what is held then.</summary>
    public void DropReservations(ImmutableArray<Piece> pieces)
    {
        foreach (var holder in pieces.SelectMany(piece => _rooms.HoldersOn(piece.Node)).ToList())
        {
            if (_rooms.TryGet(holder, out var room) && !room.IsHeld) Leave(holder);
        }
    }

    public void HoldBack(NodeEntry node)
    {
        var holders = _rooms.HoldersOn(node.Number);
        var heldFor = holders.Count > 0 ? $"for {holders[0]}"
            : _standby.IsHeld(node.Number) ? NodeEntry.OnStandby : null;
        if (node.ReplacedFor is { } task) heldFor = $"until its pool has replaced it for {task}";
        _ledger.HoldBack(node, heldFor);
        _holdsBack |= heldFor is not null;
    }

    /// <summary>Updates the ledger for the nodes of a reservation that was made, moved or released.</summary>
    public void HoldBack(Reservation room)
    {
        foreach (var piece in room.Pieces)
        {
            if (piece.Node < _ledger.Nodes.Count) HoldBack(_ledger.Nodes[piece.Node]);
        }
    }

    /// <summary>Whoever was told to make room has not heard, or not obeyed: it may be asked again.</summary>
    private void ForgetStops(TaskId preemptor)
    {
        if (!_rooms.TryGet(preemptor, out var room)) return;
        var stopped = PreemptionOf(preemptor)?.Victims
            ?? [.. _flights.Values.Where(flight => flight.IsPutOff && flight.Node is { } at && IsOn(room, at))];
        foreach (var flight in stopped)
        {
            flight.IsPutOff = false;
            _flights.SetLeaving(flight, flight.Broken);
        }
    }
}
