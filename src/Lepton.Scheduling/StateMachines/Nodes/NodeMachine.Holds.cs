using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Nodes;

/// <content>What a person wants of the node: cordoned, drained, resumed.</content>
public sealed partial class NodeMachine
{
    private bool _leaving;

    private Reply OnHold(HoldNode wish, Moment now, Effects effects)
    {
        if (_row is null) return NeverHeardOf();
        if (_row.IsRetired)
        {
            if (wish.Hold == NodeHold.Removed) GiveUpFiles(effects);
            return wish.Hold == NodeHold.Removed
                ? Describe()
                : new Refused(RefusalCode.Conflict, $"The pool of node {node} is giving its machine back.");
        }

        var isRepeat = wish.Number == _row.HoldNumber
            && (wish.At is not null && _row.ScheduledDrain is { } known ? wish.At == known.At : wish.Hold == _row.Hold);
        if (!isRepeat && wish.Number != _row.HoldNumber + 1) return new Stale("hold", wish.Number, _row.HoldNumber + 1);
        if (!isRepeat && wish.At is { } at)
        {
            _row = _row with { HoldNumber = wish.Number, ScheduledDrain = new(at, wish.Deadline, wish.Reason) };
            _news.Touch();
        }
        else if (!isRepeat)
        {
            // The end of an evacuation resumes the node too, and must not cancel its maintenance.
            var isResumed = wish.Hold == NodeHold.None && _row.BeforeEvacuation is null;
            if (isResumed || wish.Hold == NodeHold.Removed) _row = _row with { ScheduledDrain = null };
            _row = _row with { Hold = wish.Hold, HoldNumber = wish.Number, HoldReason = wish.Reason };
            _row = _row with { BeforeEvacuation = wish.BeforeEvacuation };
            _row = _row with { GivesUpFiles = wish.Hold == NodeHold.Removed && _row.Held is not null };
            foreach (var live in _grants.Values) live.WaitsForSave = null;
            _row = _row with { DrainDeadline = wish.Hold == NodeHold.Draining ? now.At + wish.Deadline : null };
            if (wish.Hold == NodeHold.None && _row.Repair is { Step: RepairStep.Draining } repair) _row = _row with { Repair = repair with { Step = RepairStep.Declined } };
            TurnIfHeard(now);
            _news.Touch();
        }

        // A repeat, too: an older activation may answer from what it remembers, but it cannot write.
        effects.Save();
        WatchScheduledDrain(now, effects);
        if (_row.Hold == NodeHold.Draining) Drain(now, effects);
        return Describe();
    }

    private Reply OnRetire(RetireNode order, Moment now, Effects effects)
    {
        var isLate = order.SentAt + order.RememberedFor <= now.At;
        if (_row is null && (isLate || order.Why == MachineEnd.NotLaunched)) return new NodeRetired(true, true);
        if (order.IsOnlyIfEmpty && _row is { IsRetired: false }
            && (_grants.Count > 0 || _prefetches.AreWanted(now) || Expired.KeepMachine(_row, now.At)))
        {
            return new Refused(RefusalCode.StillRunning, $"Node {node} still has work.");
        }

        if (order.Why is MachineEnd.Vanished or MachineEnd.Removed) GiveUpFiles(effects);

        // An idle machine that has to stay may as well take work.
        var mayWork = order.Why == MachineEnd.Idle && _row is { IsRetired: false, Phase: not NodePhase.Lost };
        if (mayWork && HeldFiles() is { } stays) return stays;

        // The row keeps out an agent that joins only now.
        _row ??= new NodeRow { Node = node, Epoch = Epoch.None.Next(), Phase = NodePhase.Lost, ChangedAt = now.At };
        if (!_row.IsRetired)
        {
            _row = _row with { IsRetired = true, Hold = NodeHold.Removed, HoldNumber = _row.HoldNumber + 1 };
            _row = _row with { HoldReason = "its pool gives the machine back", DrainDeadline = null };
            TurnIfHeard(now);
            _news.Touch();
            effects.Save();
        }

        // A repeat needs no write: an outdated activation of a retired node can only know of too many grants.
        if (order.Grace is { } grace)
        {
            LetGo($"The budget of the pool of node {node} is used up.", now, effects);
            foreach (var live in _grants.Values) live.KillAt ??= now.At + grace;
        }

        var isEmpty = _grants.Count == 0;
        if (isEmpty && HeldFiles() is { } waits) return waits;

        // Files that are withheld from the store go with the machine.
        if (isEmpty) GiveUpFiles(effects);
        return new NodeRetired(isEmpty, isEmpty && _row.Phase == NodePhase.Lost && _meter.IsSettled);
    }

    private NodeHoldsFiles? HeldFiles() => _row?.OnlyCopies is { } why
        ? new(_row.IsRetired, _row is { Held.IsMoving: true, Phase: not NodePhase.Lost } ? null : why)
        : null;

    private void GiveUpFiles(Effects effects)
    {
        if (_row is not { Held: not null, GivesUpFiles: false }) return;
        _row = _row with { GivesUpFiles = true };
        effects.Save();
    }

    private void Drain(Moment now, Effects effects)
    {
        var reason = string.IsNullOrEmpty(_row!.HoldReason) ? "" : $": {_row.HoldReason.TrimEnd('.')}";
        var isBeforeDeadline = now.At < _row.DrainDeadline;
        // A service replaces its replicas first. Only a deadline that has passed ends them.
        var sparesReplicas = isBeforeDeadline || _row.DrainDeadline is null;
        LetGo($"Node {node} is being drained{reason}.", now, effects, isBeforeDeadline, sparesReplicas);
        if (isBeforeDeadline) effects.WakeAt(_row.DrainDeadline!.Value);
    }

    /// <summary>The region decides, because it sees the saves of all members of a gang.</summary>
    private bool WaitsForSave(LiveGrant live, string why, Effects effects)
    {
        if (live.WaitsForSave is { } known) return known;
        var maySave = live.FetchTold.LastSave is not null
            || live.Run is { Gang: not null, Template.CheckpointEvery: not null };
        if (!maySave || !live.SimplyRuns) return false;
        var ask = new StopAtSave(live.Grant.Attempt, _row!.DrainDeadline!.Value, why.TrimEnd('.'));
        effects.Send(Address.Of(node.Region), ask, SendMode.UntilAnswered);
        live.WaitsForSave = true;
        return true;
    }

    private void WatchScheduledDrain(Moment now, Effects effects)
    {
        if (_row?.ScheduledDrain is not { } drain) return;
        if (now.At < drain.At)
        {
            effects.WakeAt(drain.At);
            return;
        }

        _row = _row with { ScheduledDrain = null };
        _news.Touch();
        effects.Save();
        if (_row.Hold == NodeHold.Removed) return;
        _row = _row with { Hold = NodeHold.Draining, HoldReason = drain.Reason, BeforeEvacuation = null };
        _row = _row with { DrainDeadline = drain.At + drain.Deadline };
        TurnIfHeard(now);
        Drain(now, effects);
    }

    private void WatchDrainDeadline(Moment now, Effects effects)
    {
        WatchScheduledDrain(now, effects);
        if (_row is { Hold: NodeHold.Draining, DrainDeadline: not null }) Drain(now, effects);
    }

    /// <summary>Only a node that is heard changes at once; the others do with their next beat.</summary>
    private void TurnIfHeard(Moment now)
    {
        if (_row!.Phase is not (NodePhase.Ready or NodePhase.Cordoned or NodePhase.Draining) || _leaving) return;
        if (HeardPhase() is var phase && phase != _row.Phase) _row = _row with { Phase = phase, ChangedAt = now.At };
    }

    /// <summary>The phase of a node whose agent is heard and stays.</summary>
    private NodePhase HeardPhase() => _row!.Hold switch
    {
        NodeHold.Removed => NodePhase.Cordoned,
        NodeHold.Draining => NodePhase.Draining,
        _ when _row.Repair is { Step: RepairStep.Draining } || _row.RepairRun is { Outcome: null } => NodePhase.Draining,
        NodeHold.Cordoned => NodePhase.Cordoned,
        _ when _news.Cluster is { Closed: not null } => NodePhase.Cordoned,
        _ when Expired.AreAwaited => NodePhase.Joining,
        _ => _startsNothing ? NodePhase.Suspect : NodePhase.Ready,
    };

    /// <summary>Everything that runs is asked to end with its grace; what was never handed out is over at once.</summary>
    private void LetGo(
        string why, Moment now, Effects effects, bool onlyPreemptible = false, bool sparesReplicas = false)
    {
        foreach (var live in _grants.Values)
        {
            if (live.End is not null) continue;
            if (sparesReplicas && live.Grant.Service is not null && !live.NeverHandedOut) continue;
            if (onlyPreemptible && live.Grant.IsPreemptible != true && !live.NeverHandedOut) continue;
            if (onlyPreemptible && WaitsForSave(live, why, effects)) continue;
            if (live.Grant.StopAsked is null) live.StopWhy ??= why;
            TellEviction(live, isSpotNotice: false, effects);
            AskToStop(live, AttemptEndCause.Preempted, false, effects);
            if (live.NeverHandedOut) End(live, AttemptEnd.Bare(AttemptEndCause.NotStarted, $"{why} Attempt {live.Grant.Attempt} had not begun.", now.At), effects);
        }
    }
}
