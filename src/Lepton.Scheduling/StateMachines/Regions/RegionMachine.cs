using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Answers;
using Lepton.Scheduling.StateMachines.Regions.Answers.Advising;
using Lepton.Scheduling.StateMachines.Regions.Answers.Forecasting;
using Lepton.Scheduling.StateMachines.Regions.Balancing;
using Lepton.Scheduling.StateMachines.Regions.Committing;
using Lepton.Scheduling.StateMachines.Regions.Contact;
using Lepton.Scheduling.StateMachines.Regions.Gates;
using Lepton.Scheduling.StateMachines.Regions.Inspecting;
using Lepton.Scheduling.StateMachines.Regions.Intake;
using Lepton.Scheduling.StateMachines.Regions.Moving;
using Lepton.Scheduling.StateMachines.Regions.Orders;
using Lepton.Scheduling.StateMachines.Regions.Planning;
using Lepton.Scheduling.StateMachines.Regions.Pools;
using Lepton.Scheduling.StateMachines.Regions.Searches;
using Lepton.Scheduling.StateMachines.Regions.Spot;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions;

/// <summary>
/// A region: its queue, its picture of its nodes and of other regions, and who goes where. It stores nothing but its
/// epoch; everything else is read from the rows of the others at the start and told by them since. This class hands
/// each message to the part that it concerns.
/// </summary>
/// <remarks>
/// Plans only on its own tick, only after its seat has confirmed its epoch, and at most so many assignments at a time.
/// It writes its row, unchanged, with every batch of news that it acknowledges: the ETag is the fence between two
/// activations.
/// </remarks>
public sealed class RegionMachine : IStateMachine
{
    /// <summary>Pause asked of callers of an activation that another one has replaced.</summary>
    private static readonly TimeSpan ReplacedPause = TimeSpan.FromSeconds(1);

    private readonly RegionId _self;
    private readonly RegionState _state;
    private readonly Tenure _tenure;
    private readonly Agenda _agenda;
    private readonly GangGate _gate;
    private readonly Dispatcher _orders;
    private readonly Commit _commit;
    private readonly IdleWork _idle;
    private readonly StallWatch _stalls;
    private readonly BudgetWatch _budgets;
    private readonly QueuePass _pass;
    private readonly PoolPlanner _pools;
    private readonly SummaryWriter _summaries;
    private readonly Restarts _restarts;
    private readonly NodeFences _fences;
    private readonly RepairDrains _repairs;
    private readonly Quarantines _quarantines;
    private readonly PeerContact _contact;
    private readonly PeerLeases _leases;
    private readonly BuddyLeases _buddyLeases;
    private readonly BuddyTakeover _takeover;
    private readonly Announcement _announcement;
    private readonly OutageEnd _outageEnd;
    private readonly SilentNodes _silent;
    private readonly JobIntake _jobs;
    private readonly TaskNews _tasks;
    private readonly NodeChanges _nodes;
    private readonly Recounting _recounting;
    private readonly NewSettings _newSettings;
    private readonly RoomOffers _offers;
    private readonly TaskMoves _moves;
    private readonly SpotPlanner _spot;
    private readonly Prefetcher _prefetcher;
    private readonly CopyBuyer _buyer;
    private readonly WorkReporter _reporter;
    private readonly PlannedMoves _planned;
    private readonly LocalMoves _local;
    private readonly ShareMoves _shares;
    private readonly TaskExplainer _explainer;
    private readonly Explanations _explanations;
    private readonly OutlookWriter _outlooks;
    private readonly StartForecaster _starts;
    private readonly ReplicaReport _replicas;

    public RegionMachine(RegionId region, RegionSettings settings)
    {
        _self = region;
        _state = new RegionState(region, settings);
        StartGates.Install(_state);
        (_tenure, _agenda) = (_state.Tenure, _state.Agenda);
        _gate = new GangGate(_state, _state.Placed);
        _orders = new Dispatcher(_state, _state.Placed, _state.GuestTable, _gate);
        var (idle, searches) = (new IdleDevices(_state), new RegionSearches(_state));
        _idle = new IdleWork(_state, idle, _orders);
        _stalls = new StallWatch(_state);
        _budgets = new BudgetWatch(_state, _orders);
        _commit = new Commit(_state, _state.Placed, _state.Reservations, _orders, searches.Standby);
        var expiry = new ReservationExpiry(_state, _state.Placed, searches, _commit);
        _prefetcher = new Prefetcher(_state, _orders, searches, _commit);
        _newSettings = new NewSettings(_state, _state.Take, expiry, _orders.Sent);
        _shares = new ShareMoves(_state, _state.Take, searches, _commit, _budgets);
        _pass = new QueuePass(_state, _orders, searches, _commit, expiry, _prefetcher);
        _pools = new PoolPlanner(_state, searches, _commit);
        _summaries = new SummaryWriter(_state, searches.Work);
        _restarts = new Restarts(_state, _orders);
        _fences = new NodeFences(_state, _state.Placed, _gate, _restarts);
        _repairs = new RepairDrains(_state);
        _quarantines = new Quarantines(_state, _repairs);
        (_leases, _buddyLeases) = (new PeerLeases(_state), new BuddyLeases(_state));
        _takeover = new BuddyTakeover(_state, _state.Placed, _buddyLeases);
        _contact = new PeerContact(_state, _summaries, _restarts, _leases);
        _announcement = new Announcement(_state, _leases);
        (_outageEnd, _silent, _recounting) = (new OutageEnd(_state), new SilentNodes(_state), new Recounting(_state));
        _jobs = new JobIntake(_state, _orders, _pass.Gangs, new JobUpdates(_state, _state.Placed, _orders, _commit));
        _tasks = new TaskNews(_state, _state.GuestTable, _orders, _commit, _jobs, _recounting);
        _nodes = new NodeChanges(_state, _state.Placed, _idle, _silent, _tasks.TakeRuns);
        var (elastic, verdicts) = (new ElasticWords(_state, _pass), new Verdicts(_state, _fences, _pass));
        var (together, roomWords) = (new GangTrial(_state, searches), new RoomWords(_state, searches));
        _offers = new RoomOffers(_state, _state.Placed, searches, _commit, expiry, _prefetcher, together);
        _moves = new TaskMoves(_state, _commit, _offers);
        (_spot, _buyer, var movable) = (new(_state, _commit, _moves), new CopyBuyer(_state), new Movable(_state));
        _reporter = new WorkReporter(_state, movable, new ReservedNodes(_state, searches), _buyer);
        _planned = new PlannedMoves(_state, _reporter, movable, _moves);
        _local = new LocalMoves(_state, searches, movable);
        var gangWords = new GangWords(_state, _pass.Gangs, elastic);
        var advisor = new Advisor(_state, searches, roomWords, together);
        _starts = new StartForecaster(_state, searches, roomWords);
        _explanations = new(_state, _pass, verdicts, roomWords, gangWords, advisor, idle, elastic, _starts);
        _explainer = new TaskExplainer(_state, _explanations, new ProposalWords(_self, roomWords, _local).AddTo);
        _outlooks = new OutlookWriter(_state, verdicts, _pass.Never, roomWords, gangWords, together, _starts);
        _replicas = new ReplicaReport(_state, _explanations);
        (Self, Inspection) = (Address.Of(region), new RegionInspection(_state, _explanations, _local));
    }

    public Address Self { get; }

    public string RowKey => RegionRow.KeyOf(_self);

    public Row? Row => _tenure.RowOrNone;

    /// <summary>Lines of queues that the newest pass has looked at.</summary>
    internal int LinesSeen => _pass.LinesSeen;

    internal Estimation.WorkEstimator Estimator => _state.Estimator;

    internal Pass? LastPass => _pass.Last;

    internal RegionState State => _state;

    internal RegionInspection Inspection { get; }

    public ImmutableArray<RowScan> Scans(Row? own) => StoredRows.Scans(_self, _state.Settings);

    public void Restore(Row? own, IReadOnlyList<Row> scanned, Moment now, Effects effects)
    {
        _tenure.StartedAt = now.At;
        _restarts.Begin((RegionRow?)own, scanned.OfType<NodeRow>().Any(), now);
        effects.Save();
        var (isStandIn, claim) = (_state.Buddies.IsStandIn, new ClaimOwnership(_self, _tenure.Epoch));
        if (!isStandIn) effects.Send(Address.Seat(_self), claim, SendMode.UntilAnswered);
        _state.Peers.Restart(now.At);
        _leases.Restore(now);
        _shares.Restore(now);
        _state.Copies.Store.Restore();
        _state.Estimator.Steps.Restore(scanned.OfType<SpeedRow>());
        new Restorer(_state, _state.Placed, _state.GuestTable, _recounting, _orders.Sent)
            .Read(_takeover.Restore(scanned), now, effects);
        _buddyLeases.Restore();
        foreach (var ledger in scanned.OfType<UsageRow>()) _state.Usage.Hear(ledger.Totals);
        _budgets.Follow(now, effects);
        _takeover.RecallLeft(scanned, now);
        _gate.BreakWhatWasCut(effects);
        _moves.Restore(now);

        // A stand-in has neither seat nor nodes. Having the jobs is its right to plan.
        if (isStandIn) Confirm(now, effects);
        else _fences.Fence(now, effects);
    }

    public void Ask(Message message, CallId call, Moment now, Effects effects)
    {
        // A withdrawal says that no other task of the job has been dispatched.
        if (BuddyRoutes.JobIn(message) is { } job && _state.Buddies.IsOwn(job) && message is not AskOverlay
            && (_state.Buddies.IsAway(job) || (message is Withdraw && !_state.Buddies.HasAllOrders)))
        {
            effects.Reply(call, Replies.NotHeld(_self, _self));
            return;
        }

        switch (message)
        {
            case AskSummary: effects.Reply(call, _contact.Summary(now)); return;
            case AskRegion: effects.Reply(call, _summaries.View(now) with { AwaitedNodes = _silent.Awaited }); return;
            case AskPeers ask:
                _tasks.TakeRecovered(ask.Recovered, now, effects);
                effects.Reply(call, new PeersKnown(_summaries.Peers(now))
                {
                    IsEvacuated = _tenure.Row.IsEvacuated,
                    Replicas = _replicas.Write(ask.Replicas, now), UsdMicrosPerHour = _replicas.PriceOf(ask.Placed),
                });
                return;
            case AskQueues: effects.Reply(call, new QueueReport(_state).Write(now)); return;
            case AskWaiting: effects.Reply(call, new WaitingReport(_state, _explanations).Write(now)); return;
            case AskOverlay ask: effects.Reply(call, _explanations.Overlay(ask, now)); return;
            case AskFlights: effects.Reply(call, _explanations.PlacedTasks(now)); return;
            case ExplainTask ask: effects.Reply(call, _explainer.Explain(ask.Task, now)); return;
            case AskShares ask: effects.Reply(call, _shares.Report(ask, now)); return;
            case AskOutlook ask: effects.Reply(call, _outlooks.Write(ask, now)); return;
            case AskAdmission ask: effects.Reply(call, _outlooks.Admit(ask)); return;
            case AskReport: effects.Reply(call, _reporter.Report(now)); return;
            case AskSpeedScores: effects.Reply(call, _state.SpeedRecorder.Scores()); return;
            case AskMoves ask: effects.Reply(call, _planned.Progress(ask, now)); return;
        }

        if (_tenure.Standing == Standing.Replaced)
        {
            effects.Reply(call, new Busy(ReplacedPause));       // whoever repeats meets the activation that counts
            return;
        }

        // Nobody repeats these once they are acknowledged, and they are kept in memory only. The write is the proof
        // that this activation is the newest: an older one that still lives cannot write, and its callers repeat to the
        // one that counts.
        if (message is JobReady or Withdraw or JobClosed or TaskWaits or TaskSettled or GuestWaits or GangReady
            or MemberExited or UpdateGuest)
        {
            effects.Save();
        }

        _agenda.NoteChange(message);
        switch (message)
        {
            case JobReady ready: _jobs.TakeReady(ready, call, now, effects); break;
            case Withdraw withdraw: effects.Reply(call, _jobs.TakeOut(withdraw, now, effects)); break;
            case JobClosed closed:
                _spot.Close(closed.Job, now, effects);
                effects.Reply(call, _jobs.Forget(closed.Job, now, effects));
                break;
            case TaskWaits waits: effects.Reply(call, _tasks.TakeWaits(waits, now, effects)); break;
            case TaskSettled settled:
                _stalls.Settling(settled.Task, now, effects);
                _state.Copies.Jobs.Settling(settled, now, effects);
                effects.Reply(call, _tasks.TakeSettled(settled, now, effects));
                break;
            case MemberExited exited:
                _stalls.Settling(exited.Attempt.Task, now, effects);
                effects.Reply(call, _tasks.TakeExited(exited, now, effects));
                break;
            case MemberEvicted evicted: effects.Reply(call, _gate.TakeEvicted(evicted, effects)); break;
            case ActivityChanged report: effects.Reply(call, _stalls.Take(report, now, effects)); break;
            case TaskFetches fetches:
                effects.Reply(call, _tasks.TakeFetches(fetches, now, effects));
                _moves.Hear(fetches, now, effects);
                break;
            case PrefetchEnded ended: effects.Reply(call, _state.Prefetches.Take(ended.State, now, effects)); break;
            case StopAtSave ask: effects.Reply(call, _orders.AtSave.Take(ask, now, effects)); break;
            case JudgeStart ask: effects.Reply(call, _state.FailedStarts.Judge(ask, now.At)); break;
            case StoreChanged store: effects.Reply(call, _contact.Announce(store, now, effects)); break;
            case DiskMeasured disk: effects.Reply(call, DiskHolds.Take(_state, disk, now, effects)); break;
            case TaskRuns runs: effects.Reply(call, _tasks.TakeRuns(runs)); break;
            case TaskProgressed news: effects.Reply(call, ProgressReports.Take(_state, news, now, effects)); break;
            case TaskSaved saved: effects.Reply(call, _tasks.TakeSaved(saved, now, effects)); break;
            case GangReady ready: _gate.TakeGangReady(ready, call, effects); break;
            case GuestWaits waits:
                if (waits.Attempt.Task.IsBuddy()) _buddyLeases.Need(waits.Attempt.Task.Owner, now, effects);
                effects.Reply(call, _tasks.TakeGuest(waits, now, effects));
                break;
            case UpdateGuest news: effects.Reply(call, _jobs.Updates.Take(news, now, effects)); break;
            case HoldingNews news: effects.Reply(call, _takeover.Take(news, now, effects)); break;
            case TaskCopied copied: effects.Reply(call, _takeover.Take(copied, now, effects)); break;
            case NodeChanged change: effects.Reply(call, _nodes.Take(change, now, effects)); break;
            case StoreBehind behind: effects.Reply(call, _restarts.TakeBehind(behind, now, effects)); break;
            case ClaimList claims: effects.Reply(call, _pass.Claims.Take(claims, now, effects)); break;
            case BidList bids: effects.Reply(call, _pass.Claims.Take(bids, now, effects)); break;
            case GiveShares order: effects.Reply(call, _shares.Give(order, now, effects)); break;
            case MoveTask move: _moves.Take(move, call, now, effects); break;
            case OrderCopy order:
                effects.Reply(call, _state.Copies.Jobs.Take(order, now, effects));
                _agenda.PlanSoon(now, effects);
                break;
            case BuyCopy order: effects.Reply(call, _buyer.Take(order, now, effects)); break;
            case ReleaseCopy ask: effects.Reply(call, _state.Copies.Store.Take(ask, now, effects)); break;
            case ExpireCopies ask: effects.Reply(call, _state.Copies.Store.Take(ask, now, effects)); break;
            case KeepRoom ask: effects.Reply(call, _offers.Take(ask, now, effects)); break;
            case AskMachines ask: effects.Reply(call, _spot.Host.Take(ask, now)); break;
            case TakeSettings take:
                effects.Reply(call, _newSettings.Take(take, now, effects));
                _shares.Review(now, effects);
                _budgets.Follow(now, effects);
                break;
            case UsageChanged changed:
                effects.Save();
                effects.Reply(call, _budgets.Take(changed.Totals, now, effects));
                break;
            case AskGrowth when _tenure.Standing != Standing.Confirmed:
                effects.Reply(call, new Busy(ReplacedPause));
                break;
            case AskGrowth ask: _pools.Take(ask, call, now, effects); break;
            case Evacuate order: effects.Reply(call, EvacuationOrders.Take(_state, order, now, effects)); break;
            case CarryOut order: _planned.Take(order, call, effects); break;
            case RegionBeat beat: effects.Reply(call, _contact.TakeBeat(beat, now, effects)); break;
            case AnnounceOutage ask:
                if (_announcement.Take(ask, call, now, effects)) _contact.BeatSoon(now);
                break;
            default: effects.Reply(call, Replies.DoesNotTake(Self, message)); break;
        }
    }

    public void Answer(Address to, Message sent, Reply reply, Moment now, Effects effects)
    {
        _agenda.NoteChange(sent);
        switch (sent)
        {
            case ClaimOwnership claim: TakeSeatAnswer(claim, reply, now, effects); break;
            case Dispatch dispatch: _orders.TakeDispatchAnswer(dispatch, reply, now, effects); break;
            case RecallAttempt or UpdateGuest: _orders.Sent.TakeAnswer(sent, reply, now, effects); break;
            case RegionBeat beat: _contact.TakeBeatAnswer(to.Region, beat, reply, now, effects); break;
            case AskSummary: _contact.TakeSummary(to.Region, reply, now, effects); break;
            case RenewBuddyLease renew: _buddyLeases.TakeAnswer(to.Region, renew, reply, now, effects); break;
            case ClaimList or BidList when reply is Ack: _pass.Claims.Acknowledged(to, sent); break;
            case KeepRoom room: _moves.TakeAnswer(to.Region, room, reply, now, effects); break;
            case AskMachines or NoteRent: _spot.TakeAnswer(to.Region, sent, reply, now, effects); break;
            case Prefetch when reply is PrefetchState state: _state.Prefetches.Take(state, now, effects); break;
            case SubmitJob copy: _state.Copies.Jobs.TakeAnswer(copy, reply, now, effects); break;
            case AskSeat: _planned.TakeSeatWord(reply, now, effects); break;
            case FenceNode fence: _fences.TakeFence(fence, reply, now, effects); break;
            case DescribeJob ask: _jobs.TakeJobDescription(ask.Job, reply, now, effects); break;
            case DelegationLost lost when reply is Refused: _contact.TakeRefusal(lost); break;
            case ExtendLease order: _announcement.TakeAnswer(order, reply); break;
            case DescribeNode ask: _outageEnd.TakeAnswer(ask.Node, reply); break;
            case GroupsEnded or DecideRepair: break;        // heard; said again while nothing comes of it
        }
    }

    public void Tick(Moment now, Effects effects)
    {
        if (_tenure.Standing != Standing.Confirmed) return;
        if (_contact.NextBeat <= now.At)
        {
            _contact.Beat(now, effects);
            _buddyLeases.Beat(now, effects);
            _orders.Sent.Tell(now, effects);
            _shares.Review(now, effects);
            _buyer.Look(_summaries.Last, now, effects);
        }

        if (_recounting.Next <= now.At) _recounting.Recount(now, effects);
        if (_idle.IsDue(now)) _idle.Judge(now, effects);
        _stalls.Judge(now, effects);
        if (_budgets.Next <= now.At) _budgets.Look(now, effects);
        if (_announcement.Next <= now.At) _announcement.Look(now, effects);
        if (_outageEnd.Next <= now.At) _outageEnd.Look(now, effects);
        if (_silent.Next <= now.At) _silent.Look(now, effects);
        if (_state.SpeedRecorder.Next <= now.At) _state.SpeedRecorder.Save(now, effects);
        if (_orders.AtSave.Next <= now.At) _orders.AtSave.Look(now, effects);
        if (_moves.Next <= now.At) _moves.Look(now, effects);
        if (_prefetcher.Next <= now.At) _prefetcher.Look(now, effects);
        if (_orders.Ahead.Next <= now.At) _orders.Ahead.Look(now, effects);
        if (_agenda.PlanAt <= now.At && _fences.IsFenced(now, effects))
        {
            _agenda.NoteChange();
            if (_state.Usage.IsStale(now.At)) _budgets.Follow(now, effects);
            _pools.ForgetGone();
            _quarantines.Follow(now, effects);
            _spot.BeforePass(now);
            _pass.Run(now, effects);
            _spot.AfterPass(now, effects);
            Inspection.Note(_pass);
            if (_quarantines.Next is { } ends) _agenda.PlanBy(ends);
            _budgets.Expect(now);
            _repairs.Look(now, effects);
            _commit.Apply(_local.Nominate(now), now, effects);
            _orders.Ahead.AfterPass(now, effects);
            _starts.Check(now);
        }

        _pools.Answer(now, effects);
        _pass.Claims.Repeat(now, effects);
        effects.WakeAtFirst(
            _agenda.PlanAt, _contact.NextBeat, _recounting.Next, _idle.Next, _stalls.Next, _budgets.Next,
            _announcement.Next, _outageEnd.Next, _silent.Next, _state.SpeedRecorder.Next, _orders.AtSave.Next,
            _moves.Next, _prefetcher.Next, _orders.Ahead.Next);
    }

    private void TakeSeatAnswer(ClaimOwnership claim, Reply reply, Moment now, Effects effects)
    {
        _restarts.Remember(reply);
        if (claim.Region != _self || claim.OwnerEpoch != _tenure.Epoch || _tenure.Standing == Standing.Replaced) return;
        if (reply is SeatState) Confirm(now, effects);
        else _tenure.Replace();
    }

    private void Confirm(Moment now, Effects effects)
    {
        _tenure.Confirm();
        if (_state.Peers.Known.Any() || _state.Buddies.Leases.Count > 0) _contact.NextBeat = now.At;
        _recounting.Begin(now);
        _agenda.PlanSoon(now, effects);
    }
}
