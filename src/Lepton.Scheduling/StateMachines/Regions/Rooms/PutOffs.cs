using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Scheduling.Queueing.Preempting;
using Lepton.Scheduling.Queueing.Reserving;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Books;
using Lepton.Scheduling.StateMachines.Regions.Orders;

namespace Lepton.Scheduling.StateMachines.Regions.Rooms;

/// <summary>Room that others are about to leave for somebody.</summary>
/// <param name="Amounts">What each task takes of it.</param>
/// <param name="Until">When all of them should have left.</param>
/// <param name="Smaller">Elastic gangs that begin again with fewer members.</param>
internal sealed record MadeRoom(
    ImmutableArray<Piece> Pieces, long[] Amounts, DateTimeOffset Until, ImmutableArray<Smaller> Smaller);

/// <summary>What is kept of the room of an elastic gang that begins again.</summary>
/// <param name="First">Its first member, which speaks for it.</param>
internal sealed record Smaller(TaskId First, ImmutableArray<Piece> Pieces, long[] Amounts);

/// <summary>
/// Stops running work for somebody who finds no room: what elastic tasks run beyond their minimum, and what the rules of
/// the queues let go.
/// </summary>
internal sealed class PutOffs(
    RegionBooks books,
    OrderDesk orders,
    ReservationBook<TaskId> rooms,
    Conflicts conflicts,
    NodeTimes times,
    RunningWork work,
    GangModels models)
{
    /// <summary>Searches in one pass. Those for surplus are not counted: each of them leaves less of it.</summary>
    private const int SearchesPerPass = 4;

    private readonly QueueDesk _desk = books.Desk;
    private readonly ReplicaRoom _replicas = new(books);
    private List<RunningTask>? _running;
    private DateTimeOffset _searchAt;
    private int _searches;
    private Moment _now;

    public required VictimSearch Search { get; set; }

    /// <summary>Some elastic task runs beyond its minimum and was not told to stop yet.</summary>
    public bool HaveSurplus => books.Queue.Elastic.Count > 0
        && (_running ??= work.Running(_now)).Exists(running => running.IsSpare);

    public void Begin(Moment now) => (_now, _running, _searches) = (now, null, now.At >= _searchAt ? SearchesPerPass : 0);

    /// <returns>Null: nobody is stopped.</returns>
    public MadeRoom? For(TaskShape shape, Asker asker, Moment now, Effects effects)
    {
        _running ??= work.Running(now);
        var leaving = books.Queue.Elastic.Count > 0 ? Leaving() : null;
        if (leaving is not null && RoomLeft(shape, asker, leaving) is { } left) return left;
        var replica = _replicas.Of(asker.Task);
        var replaced = replica?.Replaces is { } older ? _replicas.AsVictim(older) : null;
        if (replaced is not null && _replicas.ExpectsMachine(asker.Task.Job, now))
        {
            replaced = null;
            books.Agenda.WakeFor(now.At + RoomKeeper.SearchEvery);
        }

        if (_running.Count == 0 && replaced is null) return null;
        var hasSurplus = HaveSurplus && _running.Exists(one => IsSpareFor(one, asker));
        var found = hasSurplus ? Find(shape, asker, leaving, now) : null;
        if (found is null)
        {
            if (_searches <= 0)
            {
                books.Agenda.WakeFor(_searchAt);
                return null;
            }

            if (replaced is null && !_running.Exists(running => MightGiveWay(running, asker))) return null;
            _searches--;
            _searchAt = now.At + RoomKeeper.SearchEvery;
            books.Agenda.WakeFor(_searchAt);
            found = Find(shape, asker, null, now);
            if (found is null && replaced is not null) found = Find(shape, asker, null, now, replaced);
            if (found is null) return null;
        }

        var longest = TimeSpan.Zero;
        var smaller = ImmutableArray.CreateBuilder<Smaller>();
        foreach (var victim in found.Tasks)
        {
            var isSurplus = found.Surplus.Contains(victim.Task);
            if (isSurplus && Shrink(victim, found, asker, effects) is { } gang) smaller.Add(gang);
            var isReplaced = ReferenceEquals(victim, replaced);
            var grace = isReplaced
                ? _replicas.Replace(victim.Task.Job, asker.Task, effects)
                : PutOff(victim, asker, isSurplus, effects);
            if (replica is not null && !isReplaced) grace = _replicas.CutGrace(victim, grace, effects);
            if (grace > longest) longest = grace;
        }

        _running = null;
        return new MadeRoom(found.Pieces, found.Each, Until(longest), smaller.ToImmutable());
    }

    private DateTimeOffset Until(TimeSpan grace) => _now.At + grace + (books.Settings.NodeLease * 2);

    /// <summary>
    /// A gang of which members give way begins again. Room is kept for its least members only: others may wait for more of
    /// it, and what is left then is its own.
    /// </summary>
    /// <returns>Null: it is of none, or was told already.</returns>
    private Smaller? Shrink(RunningTask victim, Victims found, in Asker asker, Effects effects)
    {
        if (books.Flights[victim.Task] is not { Gang: { } gang, Broken: false } flight) return null;
        var nodes = new SortedDictionary<int, int>();
        foreach (var index in gang.Members)
        {
            var task = new TaskId(victim.Task.Job, index);
            if (found.Surplus.Contains(task) || nodes.Values.Sum() == flight.Template.GangLeast) continue;
            if (books.Flights[task].EntryIn(books.Ledger) is { } node) nodes[node.Number] = nodes.GetValueOrDefault(node.Number) + 1;
        }

        var stop = new StopProposal(victim.Task, $"it leaves capacity to {asker.Task}, which waits for it", AttemptEndCause.Resized);
        if (orders.Stop(stop with { For = asker.Task }, effects) is not null) return null;
        var shape = models.Beside(flight.Shape, books.PlacesOf(flight));
        var first = new TaskId(victim.Task.Job, gang.Members[0]);
        return new Smaller(first, [.. nodes.Select(node => new Piece(node.Key, node.Value))], _desk.AmountsOf(shape));
    }

    /// <summary>A gang that begins again leaves more than one task can use: the next one waits for it, and stops nobody.</summary>
    private MadeRoom? RoomLeft(TaskShape asked, in Asker asker, ILookup<int, Flight> leaving)
    {
        if (asker.Members > 1 || books.Admission.Admit(asked, asker.Queue) is not { } shape) return null;
        var amounts = _desk.AmountsOf(shape);
        foreach (var those in leaving)
        {
            if (those.Key < 0 || books.Ledger.Nodes[those.Key] is not { Phase: NodePhase.Ready } node) continue;
            if (!NodeFit.CouldEverFit(shape, node) || shape.IsKeptOff(node) || FreeBeside(asker.Task, node, leaving) is not { } free) continue;
            var fits = true;
            for (var kind = 0; kind < amounts.Length; kind++) fits &= amounts[kind] <= (kind < free.Length ? free[kind] : 0);
            if (fits) return new MadeRoom([new Piece(node.Number, 1)], amounts, Until(those.Max(f => f.Grace)), []);
        }

        return null;
    }

    /// <param name="leaving">Those that leave each node; null: not only surplus is to be ended.</param>
    /// <param name="replaced">An older replica that may go too.</param>
    private Victims? Find(
        TaskShape shape, Asker asker, ILookup<int, Flight>? leaving, Moment now, RunningTask? replaced = null) =>
        models.Awaited(shape, asker.Queue, asker.Members, now)
            .SelectMany(model => books.Admission.Claims(model, asker.Queue))
            .Select(claim => FindFor(claim, asker, leaving, now, replaced))
            .MinBy(found => found?.Cost);

    private Victims? FindFor(
        TaskShape shape, in Asker asker, ILookup<int, Flight>? leaving, Moment now, RunningTask? replaced)
    {
        var amounts = Amounts.Times(_desk.AmountsOf(shape), asker.Members);
        if (_desk.Quotas.NeverFits(asker.Queue, amounts) >= 0) return null;
        // An older replica gives its firm quota back.
        long[] firm = replaced?.Queue == asker.Queue
            ? [.. amounts.Select((amount, kind) => amount - replaced.Amounts.ElementAtOrDefault(kind))]
            : amounts;
        if (_desk.QuotasOf(shape).LacksFirmQuota(asker.Queue, firm)) return null;
        var preemptor = new Preemptor(asker.Queue, asker.Priority, amounts, asker.Members)
        {
            Limits = conflicts.LimitsBeside(shape, asker.Task, now),
            TakesSurplusOnly = leaving is not null,
            IsUrgent = _replicas.Of(asker.Task) is not null,
            Replaces = replaced?.Task.Job,
            Overtakes = asker.Overtakes,
        };
        var nodes = new List<(int, long[])>();
        foreach (var node in books.Ledger.Nodes)
        {
            if (node.Phase != NodePhase.Ready || node.IsResting || !NodeFit.CouldEverFit(shape, node)) continue;
            if (node.IsClosedTo(shape.Team)) continue;
            var isOpen = conflicts.IsOpenTo(asker.Task, node) || (leaving is null && OutranksReservations(asker, node))
                || (preemptor.IsUrgent && leaving is null && ReservationsYield(node, replaced is not null));
            if (isOpen) nodes.Add((node.Number, times.FreeOn(node)));
            else if (leaving is not null && FreeBeside(asker.Task, node, leaving) is { } free) nodes.Add((node.Number, free));
        }

        var running = replaced is null ? _running! : [.. _running!, replaced];
        if (_desk.Tree.MaxWaitOf(asker.Queue) is not null)
        {
            running = running.FindAll(one => !IsSized(one, preemptor.Queue, preemptor.Priority));
        }

        var found = Search.Find(preemptor, running, nodes, _desk.Totals, now.At);
        return found is { Tasks.Count: > 0 } ? found with { Each = preemptor.Each } : null;
    }

    /// <summary>
    /// A replica passes the reservations of tasks that stand behind it in the queue. A successor passes all, as it
    /// takes room that its predecessor would never have left.
    /// </summary>
    private bool ReservationsYield(NodeEntry node, bool replaces) =>
        rooms.HoldersOn(node.Number) is { Count: > 0 } holders && holders.All(holder =>
            rooms.TryGet(holder, out var room) && !room.IsHeld && (replaces || !rooms.Counts(holder)));

    /// <summary>A reservation does not shield a node from a task of higher priority in the same queue.</summary>
    private bool OutranksReservations(Asker asker, NodeEntry node) =>
        rooms.HoldersOn(node.Number) is { Count: > 0 } holders && holders.All(holder => holder == asker.Task
            || (!rooms.Counts(holder) && books.PriorityOf(holder) < asker.Priority + (asker.Overtakes is null ? 0 : 1)
                && _desk.Find(books.QueueOf(holder)) == asker.Queue));

    /// <summary>Those who were told to stop, by their nodes.</summary>
    private ILookup<int, Flight> Leaving() => books.Flights.Values
        .Where(flight => flight.IsPutOff && flight.Region == books.Self && flight.Amounts is not null)
        .OrderBy(flight => flight.Task)
        .ToLookup(flight => flight.EntryIn(books.Ledger)?.Number ?? -1);

    /// <summary>
    /// What is free on a node when those have left who were told to, and those have come for whom they leave. Null: it is
    /// kept for another reason.
    /// </summary>
    private long[]? FreeBeside(TaskId task, NodeEntry node, ILookup<int, Flight> leaving)
    {
        var (free, holders) = (times.FreeOn(node), rooms.HoldersOn(node.Number));
        if (holders.Count == 0 && node.HeldFor is not null) return null;
        foreach (var flight in leaving[node.Number]) Amounts.Add(free, flight.Amounts!, 1);
        foreach (var holder in holders)
        {
            if (holder == task) continue;
            if (!rooms.TryGet(holder, out var room) || !room.IsHeld) return null;
            Amounts.Add(free, room.Amounts, -room.CountOn(node.Number));
        }

        return [.. free.Select(kind => Math.Max(0, kind))];
    }

    /// <summary>A queue that puts short work first sizes its elastic gangs itself.</summary>
    private bool IsSized(RunningTask running, int queue, int priority) =>
        running.Members.Count == 0 && running.Queue == queue && running.Priority == priority
        && _desk.Tree.MaxWaitOf(queue) is not null
        && books.Flights[running.Task] is { Template.IsElasticGang: true } flight && flight.Template.YieldsToShorter();

    private bool IsSpareFor(RunningTask running, in Asker asker) =>
        running.IsSpare && !IsSized(running, asker.Queue, asker.Priority);

    private bool MightGiveWay(RunningTask running, in Asker asker) =>
        IsSpareFor(running, asker)
        || asker.Overtakes?.Contains(running.Task) == true
        || (running.Queue == asker.Queue
            ? running.Priority < asker.Priority
            : _desk.Tree.TopOf(running.Queue) == _desk.Tree.TopOf(asker.Queue));

    /// <summary>A task stops with its grace; a gang stops as a whole, and starts again as one.</summary>
    /// <returns>The longest time that one of them has.</returns>
    private TimeSpan PutOff(RunningTask victim, in Asker asker, bool isSurplus, Effects effects)
    {
        var stop = isSurplus
            ? new StopProposal(
                victim.Task, $"preempted for {asker.Task}, which waits for the capacity", AttemptEndCause.Resized)
            : new StopProposal(victim.Task, $"preempted for {asker.Task} of priority {asker.Priority}");
        if (!isSurplus && asker.Overtakes?.Contains(victim.Task) == true)
        {
            stop = stop with { Why = $"preempted for {asker.Task}, which has reached maxWait" };
            foreach (var member in books.MembersOf(books.Flights[victim.Task])) member.YieldsToOwnQueue = true;
        }

        stop = stop with { For = asker.Task };
        if (!books.Flights[victim.Task].Broken && orders.Stop(stop, effects) is not null) return TimeSpan.Zero;
        if (victim.Members.Count == 0) return books.Flights[victim.Task].Grace;
        var longest = TimeSpan.Zero;
        foreach (var member in victim.Members)
        {
            if (books.Flights[member.Task].Grace is var grace && grace > longest) longest = grace;
        }

        return longest;
    }
}
