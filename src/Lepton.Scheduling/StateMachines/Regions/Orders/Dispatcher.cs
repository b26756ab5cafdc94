using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Estimation;
using Lepton.Scheduling.Explaining;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Gates;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Orders;

/// <summary>
/// The only place that starts, stops and gives back work. Whoever wants something done says so as a proposal; the
/// dispatcher checks it against the state, updates it and sends the order, or refuses with a reason and changes
/// nothing.
/// </summary>
internal sealed class Dispatcher(IOrdersView state, PlacedTaskTable placedTable, GuestTable guestTable, GangGate gate)
{
    private readonly RegionId _self = state.Self;
    private readonly RegionSettings _settings = state.Settings;
    private readonly Tenure _tenure = state.Tenure;
    private readonly Agenda _agenda = state.Agenda;
    private readonly NodeLedger _ledger = state.Ledger;
    private readonly TaskQueue _queue = state.Queue;
    private readonly QueueUsage _usage = state.QueueUsage;
    private readonly RunTimes _runTimes = state.RunTimes;
    private readonly NeighbourTable _neighbours = state.Neighbours;
    private readonly IPlacedTasks _placed = state.Placed;
    private readonly GangGate _gate = gate;
    private readonly SetupGate _setups = new(state);
    private long _order;

    private static readonly Refused Unbuilt = new(RefusalCode.NotReady, "Its node is not set up for it yet.");

    /// <summary>Number that the next order will have.</summary>
    public long NextOrder => _order + 1;

    public SaveStops AtSave => field ??= new(state, placedTable, this);

    public FetchAhead Ahead { get; } = new(state);

    public SentGuests Sent { get; } = new(state);

    /// <summary>What a start would run, with its gang and its checkpoint.</summary>
    public RunSpec RunOf(in StartProposal start)
    {
        var (task, before) = (start.By.Task, _queue.Find(start.By.Task));
        var run = before?.Run ?? _queue.Find(task.Job)!.RunOf(task.Index, before?.RestoreFrom);
        if (start.Gang is not null) run = run with { Gang = start.Gang with { IsJudgedByJob = true } };
        return before?.Run is null && start.Restore is { } sets ? sets.ApplyTo(run, run.RankInWorld()) : run;
    }

    /// <summary>Whether a start would become a set-up attempt, or wait for one.</summary>
    public bool BuildsFirst(in StartProposal start) => _queue.Find(start.By.Task)?.Run?.Gang is null
        && _setups.StepOf(start, WaitingShape(start.By.Task)!) != SetupStep.Start;

    /// <returns>Null when the order is on its way; else why not.</returns>
    public Refused? Start(in StartProposal start, Moment now, Effects effects)
    {
        if (WhyNone() is { } none) return none;
        if (WhyNot(start, now) is { } refused) return refused;
        var step = _setups.StepOf(start, WaitingShape(start.By.Task)!);
        if (step == SetupStep.Wait) return Unbuilt;
        Send(start, now, effects, isSetup: step == SetupStep.Build);
        return null;
    }

    /// <summary>Lets a task that has no room yet build its environment meanwhile. False: nothing was ordered.</summary>
    public bool BuildAhead(in Asker asker, TaskShape shape, Moment now, Effects effects)
    {
        if (WhyNone() is not null || _setups.Ahead(asker.Task, shape) is not { } node) return false;
        Send(new StartProposal(asker, new Choice(node, null)), now, effects, isSetup: true);
        return true;
    }

    /// <summary>Lets a task fetch the object of its split to a node that has all else it needs.</summary>
    public bool FetchAhead(in Asker asker, NodeEntry node, Moment now, Effects effects)
    {
        if (WhyNone() is not null) return false;
        Send(new StartProposal(asker, new Choice(node, null)) { OnlyFetches = true }, now, effects, isSetup: true);
        return true;
    }

    /// <summary>Starts all, or none.</summary>
    public Refused? Start(ReadOnlySpan<StartProposal> together, Moment now, Effects effects)
    {
        if (WhyNone() is { } none) return none;
        foreach (ref readonly var start in together)
        {
            if (WhyNot(start, now) is { } refused) return refused;
        }

        if (BuildsFirst(together, now, effects) || Ahead.Defers(together, now, effects)) return Unbuilt;
        foreach (ref readonly var start in together) Send(start, now, effects);
        return null;
    }

    /// <returns>Null when it was told to stop; else why not.</returns>
    public Refused? Stop(in StopProposal stop, Effects effects)
    {
        if (stop.IsForced && _placed.Find(stop.Task) is { } urgent) AtSave.Hurry(urgent.Equals, effects);
        if (WhyNotStop(stop) is { } refused) return refused;
        var placed = _placed[stop.Task];
        if (placed.Gang is not null)
        {
            foreach (var member in state.MembersOf(placed)) placedTable.SetPreempted(member, stop.Cause);
            _gate.Break(placed, stop.Why, effects, stop.For);
            return null;
        }

        placedTable.SetPreempted(placed, true);
        placedTable.SetLeaving(placed, true);
        var attempt = new AttemptId(placed.Task, placed.Attempt);
        var words = $"{char.ToUpperInvariant(stop.Why[0])}{stop.Why[1..]}.";
        var order = new StopMember(attempt, words) { Cause = stop.Cause, For = stop.For };
        effects.Send(Address.Of(placed.Task, _self), order, SendMode.UntilAnswered);
        return null;
    }

    /// <summary>Why a stop would be refused; null if it would not.</summary>
    public Refused? WhyNotStop(StopProposal stop) => _placed.Find(stop.Task) switch
    {
        null => new(RefusalCode.NotFound, $"Task {stop.Task} does not run by the order of {_self}."),
        { Stop.IsPreempted: true } or { Member.Broken: true } =>
            new(RefusalCode.Conflict, $"Task {stop.Task} was told to stop already."),
        var placed => state.MembersOf(placed).Select(one => WhyNotStop(one, stop)).OfType<Refused>().FirstOrDefault(),
    };

    /// <returns>Null when it goes back; else why not.</returns>
    public Refused? SendBack(in SendBackProposal back, Effects effects)
    {
        if (_queue.Find(back.Task) is not { Run: not null, Claim: null } guest)
        {
            return new Refused(RefusalCode.NotFound, $"No task {back.Task} of another region waits in {_self}.");
        }

        _queue.TakeAgain(guest.Task);
        var order = new SendBack(new AttemptId(guest.Task, guest.LastAttempt), back.Why) { Reason = back.Reason };
        effects.Send(Address.Of(guest.Task, _self), order, SendMode.UntilAnswered);
        return null;
    }

    /// <summary>
    /// Owners repeat an offer that this region has taken, run and forgotten with its store: it must not run again under
    /// the same number.
    /// </summary>
    public void SendBackIfItMayHaveRun(TaskId task, Effects effects)
    {
        if (_queue.Find(task)?.Run is not { } run || !_tenure.Row.MayHaveRun(run)) return;
        var why = $"The store of {_self} is an older copy, or began empty, since this attempt was sent there: "
            + "it may have run.";
        SendBack(new SendBackProposal(task, why), effects);
    }

    /// <summary>
    /// The deadline of a task has passed before it started: its record ends it and says so to the job.
    /// </summary>
    public void EndAsMissed(QueuedJob job, int index, string? restoreFrom, Effects effects)
    {
        var task = new TaskId(job.Job, index);
        _queue.TakeAgain(task);
        job.Move(index, TaskPlace.InFlight);
        placedTable.AddMissed(task);
        effects.Send(Address.Of(task), new MissDeadline(job.RunOf(index, restoreFrom)), SendMode.UntilAnswered);
    }

    public void ForgetMissed(TaskId task) => placedTable.ForgetMissed(task);

    /// <summary>The set-up of a waiting task fails everywhere: its record ends it, and its job stops.</summary>
    public void EndForSetup(QueuedJob job, WaitingTask waiting, int nodes, Effects effects)
    {
        _queue.TakeAgain(waiting.Task);
        job.Move(waiting.Task.Index, TaskPlace.Stopping);
        var order = new GiveUpSetup(new AttemptId(waiting.Task, waiting.LastAttempt), nodes);
        effects.Send(Address.Of(waiting.Task), order, SendMode.UntilAnswered);
    }

    public void TakeDispatchAnswer(Dispatch sent, Reply reply, Moment now, Effects effects)
    {
        var task = sent.Run.Task;
        if (!_placed.TryGetValue(task, out var placed) || placed.Order != sent.Order) return;
        switch (reply)
        {
            case Dispatched dispatched:
                placed.NoteAttempt(dispatched.Attempt.Number);
                if (placed.Member.Broken) _gate.StopMember(placed, effects);
                Sent.Tell(task, now, effects);
                break;
            case Refused { Code: RefusalCode.AlreadyEnded }:
                Settle(placed, effects);
                _agenda.PlanSoon(now, effects);
                break;
            case Refused { Code: RefusalCode.StillRunning }:
                // An attempt that we lost sight of: it will be heard of when it ends; what it has its node tells.
                placedTable.NoteOlderOrder(placed);
                _neighbours.FindGrant(placed);
                _agenda.PlanSoon(now, effects);
                break;
            case Stale stale when stale.Known > sent.RegionEpoch.Value
                && sent.RegionEpoch == _tenure.Row.Epoch && IsEpochOf(stale):
                _tenure.Replace();
                break;
            case Refused { Code: RefusalCode.NotFound } when task.Owner != _self:
                Settle(placed, effects);
                break;
            default:
                PutBack(placed, now.At + _settings.ResendLongest, Words(reply), now, effects);
                break;
        }
    }

    /// <summary>Removes a placed task. A gang that it was a member of may be broken by that.</summary>
    /// <param name="how">What became of it, for the other members of its gang.</param>
    /// <param name="isOver">
    /// It has ended for good, by its own success or not: members that run go on until their job ends them.
    /// </param>
    public void End(
        TaskId task, Effects effects, string how = "has finished", bool isOver = false, bool isSpotNotice = false)
    {
        if (placedTable.Take(task) is not { Gang: not null } placed) return;
        _gate.LoseMember(placed, how, isOver, isSpotNotice, effects);
    }

    /// <summary>
    /// A task may also call an order stale; only a newer region epoch means that this activation was replaced.
    /// </summary>
    private static bool IsEpochOf(Stale stale) => stale.IsRegionEpoch;

    private void Settle(PlacedTask placed, Effects effects)
    {
        End(placed.Task, effects, isOver: true);
        guestTable.Remove(placed.Task);
        if (_queue.Find(placed.Task.Job) is { } job && job.Has(placed.Task.Index))
        {
            job.Move(placed.Task.Index, TaskPlace.Settled);
        }
    }

    /// <summary>Into the queue again, as it was.</summary>
    private void PutBack(PlacedTask placed, DateTimeOffset notBefore, string why, Moment now, Effects effects)
    {
        if (placed.Node is { } node && placed.Region == _self) _ledger.Rest(node, now.At + _settings.HeartbeatEvery);
        End(placed.Task, effects, "could not be dispatched");
        var job = _queue.Find(placed.Task.Job);
        if (placed.Task.Owner == _self && (job is null || job.IsWithdrawn)) return;
        var waiting = placed.Before ?? new WaitingTask
        {
            Task = placed.Task,
            Shape = placed.IsSetup || job!.Spec.Revision > 0 ? job!.ShapeOf(placed.Task.Index) : placed.Shape,
            Queue = job!.Spec.Queue,
            Priority = job.Spec.Priority,
            SubmittedAt = job.SubmittedAt,
            QueuedAt = now.At,
            LastAttempt = 0,
        };
        _queue.Put(waiting with { NotBefore = notBefore, Message = why, QueuedAt = now.At });
        _agenda.PlanSoon(now, effects);
    }

    /// <summary>
    /// A gang starts when all its nodes have its environment. Until then, one member builds it on each node that lacks
    /// it. A gang of another region cannot give up single members, so it builds after its start.
    /// </summary>
    private bool BuildsFirst(ReadOnlySpan<StartProposal> members, Moment now, Effects effects)
    {
        if (members is not [{ Gang: not null }, ..]) return false;
        SetupStep StepOf(StartProposal member) => _setups.StepOf(member, WaitingShape(member.By.Task)!);
        if (members.ToArray().All(member => StepOf(member) == SetupStep.Start)) return false;
        foreach (var member in members)
        {
            _ledger.Retract(member.By.Task);
            state.Near.Leave(member.By.Task);
        }

        foreach (var member in members)
        {
            if (StepOf(member) == SetupStep.Build) Send(member, now, effects, isSetup: true);
        }

        return true;
    }

    private void Send(in StartProposal start, Moment now, Effects effects, bool isSetup = false)
    {
        var (asker, choice) = (start.By, start.Place);
        var task = asker.Task;
        var job = _queue.Find(task.Job);
        if (job is not null && !isSetup) state.Serve(job, now.At, begins: true);
        if (!isSetup) state.StartErrors.Started(task.Job, now.At);
        var run = RunOf(start);
        var before = _queue.TakeAgain(task);
        var isGuest = before?.Run is not null;
        state.Prefetches.Remove(task);
        if (!isSetup) _queue.TurnsOf(run.Queue)?.Started(run.User, now.At);
        if (!isGuest && before?.MovesLeft is { } left)
        {
            run = run with { Template = run.Template with { MaxMoves = Math.Max(0, left) } };
        }

        if (!isGuest && _usage.Tree.DisconnectOf(run.Queue) is { } policy) run = run with { QueueDisconnect = policy };
        if (choice.Region?.Summary is { } other) run = run with { SentUnder = other.RegionEpoch };
        if (choice.Region is not null) run = run with { Guest = new(before?.Checkpoint, start.IsSurplus) };
        if (before?.Done is { } done) run = run with { Done = done };
        if (before?.EarlyFailures > 0) run = run with { EarlyFailures = before.EarlyFailures };
        if (!isGuest && before?.Setups > 0)
        {
            run = run with { SetupsBefore = before.Setups, FetchedOn = before.FetchedOn };
        }

        var shape = before?.Shape ?? job!.ShapeOf(task.Index);
        if (isSetup)
        {
            run = start.OnlyFetches
                ? (run with { Template = run.Template with { Setup = null } }).ForSetup(Capacity.Zero)
                : run.ForSetup(SetupGate.DemandOn(
                    choice.Node!, shape, _usage.QuotasOf(shape), _usage.Find(run.Queue), run.Template.GangSize));
            choice = new Choice(choice.Node, null);
            shape = TaskShape.OfGuest(run, _self);
        }

        var template = run.Template;
        if (template.Deadline is { } deadline)
        {
            run = run with { Template = template with { TimeLimit = Earlier(template.TimeLimit, deadline - now.At) } };
        }

        if (choice.Region is { } to) run = MoveTable.OnModel(run, shape, state.Moves.ModelIn(to.Region, task, now.At));
        var after = isGuest ? before!.LastAttempt - 1 : before?.LastAttempt ?? 0;
        var asked = template.HasRoles() ? RunTimeKey.Of(asker.Learns.Class, template.Demand) : asker.Learns;
        var learns = RunTimes.Granted(asked, choice.Node, choice.Devices);
        var estimate = learns == asker.Learns ? asker.Estimate : _runTimes.Predict(learns, now.At);
        var placed = new PlacedTask
        {
            Task = task,
            Shape = shape,
            IsSetup = isSetup,
            IsSurplus = run.IsSurplus,
            FetchesObject = isSetup && run.Input is not null,
            FoundInputs = !shape.Inputs.IsEmpty && choice.Node is { } on && shape.Inputs.All(one => on.Has(one.Key)),
            Tenant = run.Tenant,
            Template = template,
            Region = choice.Region?.Region ?? _self,
            Node = choice.Node?.Id,
            After = after,
            Since = now.At,
            Order = ++_order,
            Given = (_tenure.Epoch, _order),
            Before = before,
            Done = run.Done,
            Gang = run.Gang,
            Priority = run.Priority,
            QueueName = run.Queue,
            Bound = isSetup ? (shape.Inputs.IsEmpty ? template.Setup?.TimeLimit : null)
                : learns == asker.Learns ? asker.Bound
                : RunTimes.BoundOf(run.Template, estimate),
            Learns = learns,
            Saves = { SavedSet = run.RestoreFrom, Checkpoint = before?.Checkpoint },
        };
        placedTable.Put(placed, asker.Queue, choice, now.At);
        if (!isGuest) job!.Move(task.Index, TaskPlace.InFlight);
        var order = new Dispatch(run, placed.Region, placed.Node, _tenure.Epoch, placed.Order, after)
        {
            AttemptsBehind = _tenure.Row.AttemptsBehind,
            HeldSince = !isGuest && task.IsBuddy() ? state.Buddies.OwnedSince : Epoch.None,
            Devices = choice.Devices.OrEmpty(),
            ExpectedRun = isSetup ? null : RunTimes.OfClass(estimate)?.Median ?? run.Template.ExpectedRun,
            Foretold = isSetup ? null : state.Foretold.Take(task),
            JudgesStart = state.FailedStarts.Judges(placed),
        };
        order = HourlyPrice.Priced(order, choice, shape, state.Settings, _ledger.Rentable, job?.Spending is not null);
        effects.Send(Address.Of(task, _self), order, SendMode.UntilAnswered);
    }

    private Refused? WhyNone() => _tenure.MayStart ? null : new Refused(
        RefusalCode.NotReady, $"Region {_self} starts nothing before it knows all that runs by its orders.");

    /// <summary>What speaks against a start, by the state as it is.</summary>
    private Refused? WhyNot(in StartProposal start, Moment now)
    {
        var task = start.By.Task;
        if (WaitingShape(task) is not { } shape)
        {
            return new Refused(RefusalCode.NotFound, $"Task {task} does not wait in {_self}.");
        }

        var candidate = Candidate.Of(state, task) with { IsSurplus = start.IsSurplus };
        var kinds = start.Place.Region is null ? GateKinds.Everywhere | GateKinds.Region : GateKinds.Everywhere;
        if (StartGates.Holding(state, candidate, now, kinds)?.Explain(state, candidate, now) is { } reserved)
        {
            return new Refused(RefusalCode.LimitReached, $"Task {task} is held: {reserved.Evidence}.");
        }

        if (start.Place.Region is { } peer) return shape.Allows(peer.Region) ? null : NotAllowed(task, peer.Region);
        if (!shape.Allows(_self)) return NotAllowed(task, _self);
        if (start.Place.Node is not { } node) return new Refused(RefusalCode.Invalid, $"No place is named for {task}.");
        var queue = start.By.Queue;
        if (queue >= 0 && !_usage.Quotas.HasUnused(queue, _usage.Granted(shape, start.Place)))
        {
            var name = _usage.Tree.NameOf(queue);
            return new Refused(RefusalCode.LimitReached, $"Queue {name} has no quota left for {task}.");
        }

        return _ledger.IsOffered(task, node) ? null : WhyNotOn(node, task, shape, start.Place.Devices);
    }

    /// <summary>The shape of a task that may be started; null when it does not wait.</summary>
    private TaskShape? WaitingShape(TaskId task)
    {
        if (_queue.Find(task) is { } waiting) return waiting.Shape;
        if (_queue.Find(task.Job) is not { } job || !job.Has(task.Index)) return null;
        return job.PlaceOf(task.Index) == TaskPlace.Fresh ? job.ShapeOf(task.Index) : null;
    }

    private static Refused? WhyNotOn(
        NodeEntry node, TaskId task, TaskShape shape, ImmutableArray<DeviceGrant> devices)
    {
        if (node.Phase != NodePhase.Ready)
        {
            return new Refused(RefusalCode.NotReady, $"{node.Id} is {node.Phase} and takes no task.");
        }

        if (shape.NeedsDevices == devices.IsDefaultOrEmpty)
        {
            var what = shape.NeedsDevices ? "no devices are" : "devices are";
            return new Refused(
                RefusalCode.Invalid, $"{task} asks for {Wording.Asked(shape.Demand)}, and {what} named.");
        }

        return node.Free.Fits(shape.Demand.Capacity) && node.Devices.HaveFree(devices) ? null : new Refused(
            RefusalCode.DoesNotFit, $"{node.Id} does not have {Wording.Asked(shape.Demand)} free, which {task} needs.");
    }

    private static Refused NotAllowed(TaskId task, RegionId region) =>
        new(RefusalCode.Conflict, $"Task {task} may not run in {region}.");

    /// <remarks>What runs beyond the minimum of an elastic task runs on that condition.</remarks>
    private static Refused? WhyNotStop(PlacedTask placed, in StopProposal stop) =>
        !placed.Preemptible && stop is { IsForced: false, Cause: not AttemptEndCause.Resized }
            ? new Refused(
                RefusalCode.Conflict, $"Task {placed.Task} may not be stopped for that: its preemption says so.")
        : placed.Attempt == 0 ? new Refused(RefusalCode.NotReady, $"Task {placed.Task} has not taken its order yet.")
        : null;

    private static TimeSpan Earlier(TimeSpan? limit, TimeSpan left) => limit is { } l && l < left ? l : left;

    private static string Words(Reply reply) => reply switch
    {
        Refused refused => refused.Text,
        Stale stale => $"stale {stale.What}: {stale.Given}, known {stale.Known}",
        _ => reply.GetType().Name,
    };
}
