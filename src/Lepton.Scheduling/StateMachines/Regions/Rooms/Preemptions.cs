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

/// <summary>Why capacity and quota are held for a waiting task.</summary>
/// <param name="Victims">The running tasks whose capacity it gets.</param>
internal sealed record Preemption(PreemptionRequest Request, Victims Found, List<Flight> Victims)
{
    /// <summary>Set while a victim is protected by its minimum run time. None is stopped before then.</summary>
    public DateTimeOffset? StopAt { get; init; }

    /// <summary>It is a bid: its victims stop only if this region gets the award.</summary>
    public bool AwaitsAward { get; init; }

    /// <summary>It replaces an overdue reservation whose nodes are free now, so no other task may take it.</summary>
    public bool IsOverdue { get; init; }

    /// <summary>When its victims are chosen again; null once they are stopping.</summary>
    public DateTimeOffset? ReviewAt { get; init; }

    /// <summary>Free capacity that is held while a checkpoint is transferred. Other preemptors may take it.</summary>
    public static Preemption WithoutVictims(
        TaskShape shape, int queue, int priority, ImmutableArray<Piece> pieces, long[] each)
    {
        var members = pieces.Sum(piece => piece.Count);
        var quota = Amounts.Sum(pieces.Select(piece => piece.Total(each)));
        var found = new Victims(pieces, [], default) { Each = each, Quota = quota };
        return new(new(shape, queue, priority, members, false, null), found, []);
    }
}

/// <summary>
/// Preempts for tasks and gangs that cannot start: by priority within a queue, to reclaim quota, for fair share, and
/// from elastic tasks beyond their minimum. The nodes and the quota are then held until the start.
/// </summary>
/// <remarks>
/// If all suitable victims are still protected, the capacity is held at once and they are stopped later. Otherwise
/// short tasks that follow each other could keep a large one waiting for ever.
/// </remarks>
internal sealed class Preemptions(RegionBooks books, OrderDesk orders, RoomKeeper keeper)
{
    /// <summary>A task waits at most this long before capacity is held for it beside protected victims.</summary>
    private static readonly TimeSpan s_holdAfter = TimeSpan.FromSeconds(10);

    /// <summary>
    /// A result that depends on others, or on nothing that has changed, is searched again after this.
    /// </summary>
    private static readonly TimeSpan s_reviewAfter = TimeSpan.FromSeconds(5);

    private readonly ReplicaRoom _replicas = new(books);
    private readonly VictimStops _stops = new(books, orders, keeper);

    /// <summary>Queues that reclaim have a budget of their own, so that other requests cannot delay them.</summary>
    private readonly SearchBudget _ofOwners = new(books.Agenda), _ofOthers = new(books.Agenda);

    private (PreemptionRequest Request, (long, long, long) State, List<OpenSearch> Searches)? _open;
    private long _settingsChanges;

    public PreemptionSearches Searches { get; } = new(books, keeper);

    private (long, long, long) State => (books.Ledger.Revision, books.Flights.LeavingChanges, keeper.Rooms.Loosened);

    /// <summary>The region has other queues or settings, so failed requests may succeed.</summary>
    public void Renew() => _settingsChanges++;

    public void Begin(Moment now)
    {
        _open = null;
        Searches.BeginPass(now);
        var state = (books.Ledger.Revision + _settingsChanges, books.Flights.Here, keeper.Rooms.Held);
        _ofOwners.BeginPass(now.At, state);
        _ofOthers.BeginPass(now.At, state);
    }

    /// <returns>Whether capacity is held for the task. More may then be freed for the next equal one.</returns>
    public bool For(TaskShape shape, Asker asker, bool onlyReclaims, Moment now, Effects effects)
    {
        if (!asker.May(ClaimRights.Bid)) return false;
        if (keeper.PreemptionOf(asker.Task) is { AwaitsAward: true } bid && asker.May(ClaimRights.Stop))
        {
            Confirm(bid with { AwaitsAward = false }, asker, now, effects);
        }

        var held = keeper.PreemptionOf(asker.Task);
        if (keeper.IsHold(asker.Task) && !(held?.ReviewAt <= now.At)) return true;
        if (orders.AtSave.Next is not null && asker.May(ClaimRights.Stop)) Hurry(asker, effects);
        var replica = _replicas.Of(asker.Task);
        var only = replica is not null || asker.Overtakes is not null ? asker.Task : (TaskId?)null;
        var request = new PreemptionRequest(shape, asker.Queue, asker.Priority, asker.Members, onlyReclaims, only);
        var budget = Searches.HasBorrowers(asker.Queue) ? _ofOwners : _ofOthers;
        if (held is not null)
        {
            if (!budget.Allows(request, isDue: true)) return true;
            keeper.LeaveDue(held.Request, now);
            budget.Forget(request);
        }

        var predecessor = replica?.Replaces is { } older ? _replicas.AsVictim(older) : null;
        if (predecessor is not null && _replicas.ExpectsMachine(asker.Task.Job, now))
        {
            predecessor = null;
            books.Agenda.WakeFor(now.At + RoomKeeper.SearchEvery);
        }

        if (predecessor is null && held is null && !Searches.MightSucceed(asker)) return false;
        var continues = _open?.Request == request && _open?.State == State;
        if (!(continues ? budget.AllowsMore(request) : budget.Allows(request))) return false;
        var preemptor = new Preemptor(asker.Queue, asker.Priority, [])
        {
            OnlyReclaims = onlyReclaims,
            IsUrgent = replica is not null,
            Replaces = predecessor?.Task.Job,
            Overtakes = asker.Overtakes,
        };
        var (search, found) = Find(request, asker, preemptor, predecessor, continues, budget, now);
        var readyAt = found?.Cost.ReadyAt is > 0 and var ticks ? new DateTimeOffset(ticks, TimeSpan.Zero) : now.At;
        var holdFrom = asker.Since + Min(books.Settings.ReserveAfter, s_holdAfter);
        if (found is null || (readyAt > now.At && holdFrom > now.At))
        {
            var retryAt = found is not null ? (readyAt < holdFrom ? readyAt : holdFrom)
                : now.At + (Searches.HasStartingTasks ? RoomKeeper.SearchEvery : s_reviewAfter);
            if (found is not null || Searches.HasStartingTasks) books.Agenda.WakeFor(retryAt);
            budget.Served(request, retryAt);
            _open = null;
            return false;
        }

        var isBid = !asker.May(ClaimRights.Stop) && found.Tasks.Count > 0;
        if (isBid && readyAt <= now.At) readyAt = now.At + RoomKeeper.SearchEvery;
        var preemption = new Preemption(request, found, [])
        {
            AwaitsAward = isBid,
            IsOverdue = found.Tasks.Count == 0 && keeper.Reserver.CountsAsOwner(asker.Task, asker.Queue, found.Quota),
            StopAt = readyAt > now.At ? readyAt : null,
            ReviewAt = readyAt > now.At ? readyAt : found.Tasks.Count == 0 ? now.At + s_reviewAfter : null,
        };
        var isPlain = _stops.CarryOut(preemption, asker, predecessor, now, effects);
        search?.Commit();
        var mayContinue = isPlain && search is not null && only is null && !shape.HasRoles
            && shape.Neighbours is null or { IsStill: true };
        _open = mayContinue && _open?.Searches is [_] one ? (request, State, one) : null;
        return true;
    }

    /// <summary>Stops the victims of a bid that has won. If they have changed, its review chooses again.</summary>
    private void Confirm(Preemption bid, in Asker asker, Moment now, Effects effects)
    {
        var isCurrent = bid.Found.Cost.ReadyAt == 0 && bid.ReviewAt > now.At && bid.Found.Surplus.Count == 0
            && bid.Found.Tasks.All(victim => victim.HeldFrom is null)
            && bid.Victims.TrueForAll(one => books.Flights.Find(one.Task) == one && !one.IsPutOff && !one.Broken);
        if (!isCurrent)
        {
            keeper.Amend(asker.Task, bid.Found.Cost.ReadyAt > 0 ? bid : bid with { ReviewAt = now.At });
            return;
        }

        keeper.Leave(asker.Task);
        _stops.CarryOut(new(bid.Request, bid.Found, []), asker, null, now, effects);
    }

    private void Hurry(Asker asker, Effects effects) => orders.AtSave.Hurry(flight => Outranks(asker, flight), effects);

    /// <summary>Whether the task may be entitled to the capacity of this one, within a bound of its own.</summary>
    private bool Outranks(in Asker asker, Flight flight) => flight.Region == books.Self && (flight.Queue == asker.Queue
        ? flight.Priority < asker.Priority || asker.Overtakes is not null
        : books.Desk.Tree.TopOf(flight.Queue) == books.Desk.Tree.TopOf(asker.Queue)
            && Searches.HasBorrowers(asker.Queue));

    private static TimeSpan Min(TimeSpan a, TimeSpan b) => a < b ? a : b;

    private (VictimSearch? Search, Victims? Found) Find(
        PreemptionRequest request, Asker asker, Preemptor preemptor, RunningTask? predecessor, bool continues,
        SearchBudget budget, Moment now)
    {
        using var view = books.ReservedQuota.SeenBy(asker, request.Shape, now.At, toPreempt: true);
        if (books.ReservedQuota.WaitsForFirstJob && predecessor is null) return default;
        var steps = Searches.Steps;
        var best = continues ? Searches.Cheapest(_open!.Value.Searches, asker) : default;
        if (best.Found is null)
        {
            _open = (request, State, Searches.Open(request.Shape, asker, preemptor, predecessor));
            best = Searches.Cheapest(_open.Value.Searches, asker);
        }

        best.Found ??= Searches.OnMixedModels(request.Shape, asker, preemptor);
        budget.Spend(Searches.Steps - steps);
        return best;
    }
}
