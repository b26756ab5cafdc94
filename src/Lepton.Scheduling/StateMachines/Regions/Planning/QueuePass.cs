using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Placement.Neighbours;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Committing;
using Lepton.Scheduling.StateMachines.Regions.Gates;
using Lepton.Scheduling.StateMachines.Regions.Orders;
using Lepton.Scheduling.StateMachines.Regions.Planning.Claims;
using Lepton.Scheduling.StateMachines.Regions.Planning.Feasibility;
using Lepton.Scheduling.StateMachines.Regions.Planning.Shortest;
using Lepton.Scheduling.StateMachines.Regions.Searches;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Planning;

/// <summary>The newest pass: when, how many tasks it placed, and whether it ended at its limit.</summary>
internal sealed record Pass(DateTimeOffset At, int Placed, bool HitLimit);

/// <summary>
/// A pass over the queues: by their shares, each in its order, each shape that fits nowhere tried once.
/// </summary>
internal sealed class QueuePass
{
    private readonly IPlanningView _state;
    private readonly RegionSettings _settings;
    private readonly Agenda _agenda;
    private readonly NodeLedger _ledger;
    private readonly TaskQueue _queue;
    private readonly QueueUsage _usage;
    private readonly RunTimes _runTimes;
    private readonly NeighbourTable _neighbours;
    private readonly Neighbourhood _near;
    private readonly RefusalTable _refusals;
    private readonly RegionSearches _searches;
    private readonly Commit _commit;
    private readonly ReservationExpiry _expiry;
    private readonly Prefetcher _prefetcher;
    private readonly ReservationRequests _requests;
    private readonly RequestPath _path;
    private readonly PassBudget _budget = new();
    private readonly OverdueShapes _overdue;
    private readonly Deadlines _deadlines;
    private readonly Chances _chances;
    private readonly GuestReturns _returns;
    private readonly MoveTargets _targets;
    private readonly GangPass _gangs;
    private readonly ArrayGrowth _growth;
    private readonly GangGrowth _gangGrowth;
    private readonly TeamTurns _teams;
    private readonly TaskFit _fit;
    private readonly SetupPass _setups;
    private readonly ShortestFirst _shortest;
    private readonly OwnersFirst _owners;
    private readonly ClaimPass _claims;
    private readonly SortedDictionary<int, IEnumerator<TaskId>> _turns = [];

    /// <summary>
    /// Copies that found no place away from others of the same task: what they look like, and where those others are.
    /// </summary>
    private readonly HashSet<(TaskShape Shape, string Beside)> _keptApart = [];

    /// <summary>
    /// What was looked at last fits nowhere, and neither does anything that looks the same until the pass is over.
    /// </summary>
    private bool _hasNoChance;

    /// <summary>Capacity is reserved for the task that was looked at last: the next equal one may ask, too.</summary>
    private bool _mayAskOn;

    /// <summary>The auction of the task that is looked at.</summary>
    private AuctionTurn _auction;

    public QueuePass(
        IPlanningView state, Dispatcher orders, RegionSearches searches, Commit commit, ReservationExpiry expiry,
        Prefetcher prefetcher)
    {
        (_state, _settings, _agenda) = (state, state.Settings, state.Agenda);
        _ledger = state.Ledger;
        (_queue, _usage, _runTimes) = (state.Queue, state.QueueUsage, state.RunTimes);
        (_neighbours, _near) = (state.Neighbours, state.Near);
        (_refusals, _searches, _commit, _expiry, _prefetcher) = (state.Refusals, searches, commit, expiry, prefetcher);
        _deadlines = new Deadlines(_agenda, orders, commit, _budget);
        _overdue = new OverdueShapes(state);
        _chances = new Chances(state);
        Never = new Never(state);
        _returns = new GuestReturns(state, orders, Never);
        _targets = new MoveTargets(state, searches);
        var spare = new SpareRoom(state, searches);
        _teams = new TeamTurns(state);
        _setups = new SetupPass(state, orders, searches, prefetcher, _budget);
        _fit = new TaskFit(state, searches, _chances, _setups);
        _shortest = new ShortestFirst(state, searches);
        _owners = new OwnersFirst(state, searches.Victims);
        _requests = new ReservationRequests(state, searches, commit, Never);
        _path = new RequestPath(state, searches, commit, _shortest, _requests, _teams, Never);
        var bidder = new Bidder(state, searches, commit, _path, _shortest, spare, Never);
        _claims = new ClaimPass(state, commit, _shortest, bidder, _owners);
        _gangs = new GangPass(
            state, orders, searches, _budget, _deadlines, _chances, _returns, _targets, prefetcher,
            new(state, orders, searches, commit, prefetcher, spare), _path, _shortest, _owners, _claims.Auctions);
        _growth = new ArrayGrowth(state, orders, searches, commit, _requests, spare, _claims.Auctions);
        _gangGrowth = new GangGrowth(state, searches, spare, _shortest);
    }

    public Never Never { get; }

    /// <summary>Null until the first pass.</summary>
    public Pass? Last { get; private set; }

    /// <summary>Lines of queues that the newest pass has looked at.</summary>
    public int LinesSeen { get; private set; }

    public ClaimExchange Claims => _claims.Exchange;

    public GangPass Gangs => _gangs;

    public GangGrowth GangGrowth => _gangGrowth;

    /// <remarks>
    /// Cost: O(changed lines + looks × (queues + nodes) + assignments × nodes at worst), where the looks are those of
    /// <see cref="LineLook"/> and of lines that are looked at by themselves. Jobs that look like one which has no
    /// chance cost nothing.
    /// </remarks>
    public void Run(Moment now, Effects effects)
    {
        _agenda.Reschedule(null);
        _agenda.BeginPass(_ledger.WakeRested(now.At));
        _ledger.UpdateTimeLeft(now.At);
        _state.BadNodes.BeginPass(now.At);
        _setups.Begin(now, effects);
        _claims.Begin(now);
        _shortest.Rank(now);
        if (_queue.BeginPass(now.At, _runTimes.Model) is { } start) _agenda.WakeFor(start);
        var limit = Math.Max(1, _settings.AssignmentsPerPass);
        _budget.Left = limit;
        _usage.Count(_ledger);
        _expiry.BeginPass(now);
        _requests.BeginPass();
        _commit.Apply(GangRestarts.Nominate(_state, _searches, now), now, effects);
        _shortest.Begin();
        _teams.BeginPass();
        _chances.BeginCounting();
        _turns.Clear();
        _owners.BeginPass();
        _keptApart.Clear();
        _overdue.BeginPass();
        LinesSeen = 0;
        foreach (var (name, _) in _queue.Queues)
        {
            if (_usage.Find(name) is var queue && queue < 0) continue;
            _turns.Add(
                queue,
                _queue.Serve(
                    name,
                    _state.Reservations.Calendar.All.Select(room => room.Key).Concat(_state.Auctions.Keys),
                    lines => Serve(lines, queue, now, effects)).GetEnumerator());
            _usage.Shares.SetActive(queue, true);
        }

        // Each step of a turn places one task; a queue whose turn is over has nothing more that could be placed in this
        // pass.
        while (_budget.Left > 0 && _usage.Shares.Next is var next && next >= 0)
        {
            if (_turns[next].MoveNext() && !_owners.IsWaiting(next))
            {
                _searches.Reserver.Started(next);
                _claims.Auctions.Limits.Started(next, now);
                continue;
            }

            _usage.Shares.SetActive(next, false);
            if (_usage.Tree.TopOf(next) is var top && top != next && !_usage.Shares.IsActive(top))
            {
                Lend(top, now, effects);
            }
        }

        _setups.Release();
        foreach (var queue in _turns.Keys) _usage.Shares.SetActive(queue, false);
        if (_budget.Left > 0) _commit.Apply(_shortest.ReachRest(), now, effects);
        if (_budget.Left > 0) _expiry.EndPass();
        _gangs.StartElastic(isWhole: _budget.Left > 0, now, effects);
        _growth.Run(_budget, now, effects);
        if (_budget.Left > 0) _commit.Apply(_gangGrowth.Nominate(now), now, effects);
        _returns.SendHomeless(now, effects);
        _claims.End(isWhole: _budget.Left > 0, now, effects);
        _shortest.End();
        _searches.EndPass();
        Last = new Pass(now.At, limit - _budget.Left, _budget.Left == 0);
        _agenda.Reschedule(_budget.Left == 0 || _chances.HaveNeighboursMoved ? now.At : _agenda.Next);
    }

    /// <summary>
    /// Lets the next borrowers of a cohort take their turns, after elastic arrays have used their quota.
    /// </summary>
    private void Lend(int top, Moment now, Effects effects)
    {
        if (_owners.ServesOwners(top) && _queue.Elastic.Count > 0)
        {
            _setups.Release();
            _growth.WithinQuota(
                queue => _usage.Tree.TopOf(queue) == top && !_owners.IsWaiting(queue), _budget, now, effects);
        }

        _owners.Resume(top);
    }

    /// <summary>
    /// A queue's turn: its lines in order, one step per task that was placed or must wait for owners.
    /// </summary>
    private IEnumerable<TaskId> Serve(LineWalk lines, int queue, Moment now, Effects effects)
    {
        var skip = new HashSet<TaskShape>();
        while (lines.TryNext(out var line, out var ofClass))
        {
            LinesSeen++;
            _commit.Apply(_shortest.Reach(queue, line), now, effects);
            foreach (var task in line.Again.Count == 0 ? [] : line.Again.Values.ToArray())
            {
                if (IsOfGang(task, line)) continue;

                // Its place may go to another task of the job, whose object lies there.
                while (_queue.Find(task.Task) is not null)
                {
                    if (_owners.MustWait(task.Task, queue, task.Shape, 1, now) || PlaceAgain(task, queue, now, effects))
                    {
                        yield return task.Task;
                        continue;
                    }

                    if (ofClass.Look is not null && _hasNoChance) lines.Close(ofClass);
                    break;
                }
            }

            if (line.Own?.Groups.Any(static group => group.Group.Template.IsGang) != false) _setups.Release();
            foreach (var placed in _gangs.ServeGangs(line, queue, now, effects)) yield return placed;

            if (ofClass.Look is { Gang.Members: > 0 } && _gangs.HasNoChance) lines.Close(ofClass);
            if (line.Claims is not null)
            {
                foreach (var claim in _claims.Host.Serve(line, queue, now, effects)) yield return claim;
            }

            if (line.Own is not { } job) continue;
            foreach (var group in job.Served)
            {
                if (group.Count == 0 || group.Group.Template.IsGang) continue;
                skip.Clear();       // equal shapes of other groups may be shorter, and fit in front of a reservation
                for (var index = group.Next(0, skip); index >= 0; index = group.Next(index + 1, skip))
                {
                    if (_budget.Left == 0) yield break;
                    var fresh = new TaskId(job.Job, index);
                    while (_owners.MustWait(fresh, queue, group.ShapeOf(index), 1, now)) yield return fresh;
                    if (PlaceFresh(job, group, index, queue, skip, now, effects))
                    {
                        yield return fresh;
                        if (job.PlaceOf(index) == TaskPlace.Fresh) index--;
                    }
                    else if (ofClass.Look is not null && _hasNoChance) lines.Close(ofClass);
                }
            }
        }

        _commit.Apply(_shortest.Reach(queue, null), now, effects);
    }

    private bool PlaceAgain(WaitingTask task, int queue, Moment now, Effects effects)
    {
        _hasNoChance = false;
        var job = task.Run is null ? _queue.Find(task.Task.Job)! : null;
        var candidate = new Candidate(job?.GroupOf(task.Task.Index), task.Task.Index, task);
        if (StartGates.Await(_state, candidate, now, GateKinds.Time) is not null) return false;
        if (job is null && _returns.SendsBackStranger(task, queue, effects)) return false;
        var template = task.Run?.Template ?? candidate.Group!.Group.Template;
        if (_deadlines.HasMissed(template, now))
        {
            if (job is not null) _deadlines.Miss(job, task.Task.Index, task.RestoreFrom, effects);
            else _returns.SendBack(task, $"Its deadline passed while it waited in {_state.Self}.", effects);
            return false;
        }

        if (StartGates.Await(_state, candidate, now, GateKinds.Task) is not null)
        {
            if (job is null) _returns.MaySendBack(task, queue, now, effects);
            return false;
        }

        if (_prefetcher.Waits(task.Task, now)) return false;
        var asker = _runTimes.AskerOf(task, template, queue, now);
        if (template.CopyTarget is { } copy) return _setups.StartCopy(task.Shape, asker, copy, now, effects);
        var shape = _neighbours.Among(task);
        using var view = _state.Reservations.Quota.SeenBy(asker, shape, now.At);
        var refusers = _refusals.Of(task, now);
        if (job is not null) refusers = refusers.AddRange(_refusals.ClosedTo(task.Queue, job.Spec.Tenant));
        refusers = _state.BadRegions.Avoid(refusers, shape, task.Task.Job, 1);
        _auction = _claims.Auctions.Begin(shape, asker, 1, refusers, now, effects);
        var room = _setups.Prepare(shape, asker);
        var choice = task.MoveTo is { } target ? _targets.Choose(target, shape, asker, refusers, now) : Choice.Nowhere;
        if (choice.IsNowhere) choice = _setups.ChooseByObject(task, shape, asker, refusers, now);
        if (choice.IsNowhere) choice = ChooseBesideBuilds(shape, asker, refusers, now, effects);
        else _commit.Release(task.Task);
        if (!choice.IsNowhere) return _setups.Start(shape, asker, choice, room, now, effects, ref _mayAskOn);
        if (task.Run is not null) _returns.MaySendBack(task, queue, now, effects);
        return false;
    }

    private bool PlaceFresh(
        QueuedJob job,
        FreshGroup group,
        int index,
        int queue,
        HashSet<TaskShape> skip,
        Moment now,
        Effects effects)
    {
        _hasNoChance = false;
        var candidate = new Candidate(group, index);
        var early = StartGates.Await(_state, candidate, now, GateKinds.Time);
        if (early is null && _deadlines.HasMissed(group.Group.Template, now))
        {
            _deadlines.Miss(job, index, null, effects);
            return false;
        }

        if ((early ?? StartGates.Await(_state, candidate, now, GateKinds.Task)) is { } gate)
        {
            if (!gate.DiffersWithin(group)) skip.Add(candidate.Shape.Plain);
            _hasNoChance = gate is QueueHoldGate;
            return false;
        }

        if (_prefetcher.Waits(new(job.Job, index), now)) return false;
        var beside = group.HasManyCopied ? _near.PlacesBeside(job.Spec.Tenant, job.Job, group.TemplateOf(index)) : "";
        if (beside.Length > 0 && _keptApart.Contains((group.ShapeOf(index), beside))) return false;
        var shape = _neighbours.Among(group.ShapeOf(index), job.Spec.Tenant, job.Job, group.TemplateOf(index));
        var asker = _runTimes.AskerOf(group, index, queue, now);
        if (group.Group.Template.CopyTarget is { } copy) return _setups.StartCopy(shape, asker, copy, now, effects);
        using var view = _state.Reservations.Quota.SeenBy(asker, shape, now.At);
        var closed = _state.BadRegions.Avoid(_refusals.ClosedTo(job.Spec.Queue, job.Spec.Tenant), shape, job.Job, 1);
        _auction = _claims.Auctions.Begin(shape, asker, 1, closed, now, effects);
        var room = _setups.Prepare(shape, asker);
        var choice = ChooseBesideBuilds(shape, asker, closed, now, effects);
        if (!choice.IsNowhere && _setups.Start(shape, asker, choice, room, now, effects, ref _mayAskOn)) return true;
        if (!choice.IsNowhere && shape.Needs.IsEmpty && choice.Node?.IsBeingSetUpFor(shape) != true) return false;
        if (choice.IsNowhere && _setups.FetchAhead(job, shape, asker, now, effects)) return true;

        // Within a pass nothing becomes free. Copies of another task may still stand where these must not.
        if (_mayAskOn || _state.Reservations.HasLater(asker.Task) || _claims.Auctions.HasLater(asker.Task))
        {
            return false;
        }

        if (beside.Length > 0) _keptApart.Add((group.ShapeOf(index), beside));
        else skip.Add(group.ShapeOf(index));
        return false;
    }

    private Choice ChooseBesideBuilds(
        TaskShape shape, Asker asker, ImmutableArray<RegionId> refusers, Moment now, Effects effects)
    {
        if (_auction.Award is { } award) return new Choice(null, award.Region);
        var choice = _auction.Waits ? Choice.Nowhere : Choose(shape, asker, refusers, now, effects);
        while (_setups.Claims(shape, asker, choice, now)) choice = Choose(shape, asker, refusers, now, effects);
        if (_auction.HasClaim) (_mayAskOn, _hasNoChance) = (true, false);
        if (choice.IsNowhere) _overdue.NoteUnplaced(asker.Task, asker.Queue, shape);
        var isDeferred = choice.Node is not null && _overdue.Defers(asker.Task, asker.Queue, shape, now);
        return isDeferred ? Choice.Nowhere : choice;
    }

    private Choice Choose(TaskShape shape, Asker asker, ImmutableArray<RegionId> closed, Moment now, Effects effects)
    {
        var request = new Request(shape, asker with { Withheld = _auction.Withheld }, 1, closed)
        {
            IsTask = true,
            Auctions = _claims.Auctions,
            Auction = _auction,
            MayBeAssigned = !_setups.CountsFetches,
        };
        var outcome = _fit.TryOwn(shape, asker, now) ? Outcome.Placed : _path.Serve(ref request, _fit, now, effects);
        (_auction, _mayAskOn) = (request.Auction, outcome == Outcome.Reserved);
        _hasNoChance = shape.Neighbours is null && outcome switch
        {
            Outcome.Deferred => !_setups.CountsFetches,
            Outcome.Unplaced => !_fit.IsKeptApart && !_path.MayReserve(request.Admitted ?? shape, asker.Queue),
            _ => false,
        };
        if (outcome != Outcome.Placed) return Choice.Nowhere;
        _commit.Release(asker.Task);
        return request.Region is { } region ? new Choice(null, region) : _fit.Place;
    }

    private static bool IsOfGang(WaitingTask task, QueueLine line) =>
        task.Run is { } run ? run.Gang is not null : line.Own?.GroupOf(task.Task.Index).Group.Template.IsGang == true;
}
