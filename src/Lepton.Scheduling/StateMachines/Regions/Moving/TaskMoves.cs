using System.Diagnostics.CodeAnalysis;
using Lepton.Model;
using Lepton.Scheduling.Explaining;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Committing;
using Lepton.Scheduling.StateMachines.Regions.Gates;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Moving;

/// <summary>
/// Running tasks of this region that go on somewhere else. Room is kept at the target first; only then the task is told to
/// save what it has done and stop. If the target is gone by then, it goes on wherever there is room.
/// </summary>
internal sealed class TaskMoves(IMovingView state, Commit commit, RoomOffers offers)
{
    /// <summary>A move that has begun outlasts a restart of its target.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(2);

    private readonly RegionId _self = state.Self;
    private readonly SortedDictionary<TaskId, OpenMove> _open = [];

    /// <summary>When the targets of long moves are asked again; null if there is no such move.</summary>
    public DateTimeOffset? Next { get; private set; }

    /// <summary>Room for it is asked for at this moment.</summary>
    public bool IsAsking(PlacedTask placed) => _open.ContainsKey(SpeakerOf(placed));

    public void Take(MoveTask move, CallId call, Moment now, Effects effects)
    {
        if (move.Rehearse is { } attempt) effects.Reply(call, Rehearse(move.Task, attempt, now, effects));
        else Begin(move, reply => effects.Reply(call, reply), now, effects);
    }

    /// <summary>Continues the moves that were accepted before a restart.</summary>
    public void Restore(Moment now)
    {
        foreach (var (move, attempt) in state.Tenure.Row.Moves.OrEmpty())
        {
            Next = now.At;
            if (OwnPlaced(move.Task) is not { } placed || placed.Attempt != attempt) continue;
            _open[SpeakerOf(placed)] = new(move, state.MembersOf(placed), RoomFor(move, placed)) { KeptAt = now.At };
        }
    }

    /// <param name="tell">Hears <see cref="MoveBegun"/>, or why it stays, in this cycle or a later one.</param>
    public void Begin(MoveTask move, Action<Reply> tell, Moment now, Effects effects)
    {
        if (!MayMove(move, out var placed, out var refused))
        {
            tell(refused);
            return;
        }

        // A client repeats a request whose answer was late.
        if (!move.WaitsForSave && (placed.Stop.IsPreempted || placed.Member.Broken)
            && state.Moves.TargetOf(move.Task) == move.To)
        {
            tell(Begun(placed, move.To));
            return;
        }

        var speaker = SpeakerOf(placed);
        if (_open.GetValueOrDefault(speaker) is { Tell: null } begun && begun.Members.Contains(placed))
        {
            tell(new Refused(RefusalCode.Conflict, $"Task {move.Task} is moving to {begun.Move.To} already."));
            return;
        }

        if (_open.Remove(speaker, out var earlier))
        {
            earlier.Tell?.Invoke(new Refused(RefusalCode.Conflict, "Somebody asked for another move meanwhile."));
        }

        // A move has its price in the plan, or is a person's choice, so it waits for no copy.
        if (!placed.Shape.Inputs.IsEmpty) state.Copies.Open(move.Task.Job, move.To);
        Ask(_open[speaker] = new(move, state.MembersOf(placed), RoomFor(move, placed)) { Tell = tell }, now, effects);
    }

    /// <summary>Keeps the target of a task whose first large checkpoint was saved for the move.</summary>
    public void Hear(TaskFetches news, Moment now, Effects effects)
    {
        var task = news.Attempt.Task;
        if (news.Progress?.Kind != TransferKind.CheckpointUpload || state.Moves.TargetOf(task) is not { } to) return;
        if (OwnPlaced(task) is not { } placed || placed.Region == to || IsAsking(placed)) return;
        if (!placed.Stop.IsPreempted && !placed.Member.Broken) return;
        var move = new MoveTask(task, to, true, "") { Model = state.Moves.ModelIn(to, task, now.At) };
        _open[SpeakerOf(placed)] = new(move, state.MembersOf(placed), RoomFor(move, placed)) { IsStopping = true };
        Store(now, effects);
    }

    /// <summary>Renews the capacity at the targets, until the attempts have ended.</summary>
    public void Look(Moment now, Effects effects)
    {
        foreach (var open in _open.Values.Where(one => one.Tell is null).ToList())
        {
            if (open.Running(state).Count == 0) _open.Remove(open.Speaker);
            else Ask(open, now, effects);
        }

        Next = null;
        Store(now, effects);
    }

    /// <summary>The target has answered, or kept silent.</summary>
    public void TakeAnswer(RegionId target, KeepRoom sent, Reply reply, Moment now, Effects effects)
    {
        if (!_open.TryGetValue(sent.Task, out var open) || open.Move.To != target) return;
        if (sent.IsRenewal != open.Tell is null) return;
        var refused = reply is RoomKept kept ? Continue(open, kept, now, effects)
            : open.IsStopping || now.At - open.KeptAt < s_patience ? null
            : WhyNoRoom(target, reply);
        if (refused is not null || !sent.MayTakeLong) _open.Remove(sent.Task);       // the room lapses by itself
        if (open.Tell is { } tell)
        {
            var first = open.Members[0];
            if (refused is null) state.Moves.Count(first.Task.Job, now.At);
            tell((Reply?)refused ?? Begun(first, target));
            open.Tell = null;
        }
        else if (refused is not null)
        {
            foreach (var member in open.Running(state))
            {
                (member.Move.CopyAhead, member.Move.MoveFailure) = (null,
                    $"The move to {target} was given up. {refused.Text}");
                state.Moves.Forget(member.Task);
            }
        }

        Store(now, effects);
    }

    /// <summary>Null also if a buddy has taken the job over.</summary>
    private PlacedTask? OwnPlaced(TaskId task) => state.Queue.Find(task.Job) is null ? null : state.Placed.Find(task);

    private void Ask(OpenMove open, Moment now, Effects effects)
    {
        var (room, to) = (open.NextAsk(), open.Move.To);
        if (to == _self) TakeAnswer(to, room, offers.Take(room, now, effects), now, effects);
        else effects.Send(Address.Of(to), room, SendMode.Once);
    }

    /// <summary>Stops the task once nothing is left to copy ahead. Returns why the move cannot continue.</summary>
    private Refused? Continue(OpenMove open, RoomKept kept, Moment now, Effects effects)
    {
        var (move, copy) = (open.Move, open.IsStopping ? null : kept.CopyAhead);
        if (!open.IsStopping)
        {
            if (!MayMove(move, out var placed, out var refused)) return refused;
            if (!open.Members.Contains(placed)) return new(RefusalCode.Conflict, $"Task {move.Task} has restarted.");
            if (copy is { Phase: PrefetchPhase.Failed }) return new(RefusalCode.NotReady, copy.Failure ?? "");
            if (copy?.Phase != PrefetchPhase.Downloading || !placed.Preemptible || placed.Stop.IsPreempted
                || placed.Member.Broken)
            {
                var stop = new StopProposal(move.Task, Words(move), AttemptEndCause.Migrated);
                refused = commit.Apply(Nomination.ToStop(stop with { WaitsForSave = move.WaitsForSave }), now, effects);
                if (refused is not null) return refused;
                (open.IsStopping, copy) = (true, null);
            }
        }

        open.KeptAt = now.At;
        foreach (var member in open.Running(state))
        {
            (member.Move.CopyAhead, member.Move.MoveFailure) = (copy?.Progress, null);
            state.Moves.Set(member.Task, move.To, kept.Until, move.Model);
        }

        return null;
    }

    private void Store(Moment now, Effects effects)
    {
        var begun = _open.Values.Where(open => open.Tell is null).Select(open => open.Stored).ToList();
        if (begun.Count > 0) effects.WakeAt(Next ??= now.At + state.Settings.RegionBeatEvery);
        if (begun.SequenceEqual(state.Tenure.Row.Moves.OrEmpty())) return;
        state.Tenure.Moves = [.. begun];
        effects.Save();
    }

    /// <summary>The number of the attempt makes the request safe to repeat.</summary>
    private Reply Rehearse(TaskId task, int attempt, Moment now, Effects effects)
    {
        if (OwnPlaced(task) is not { } placed || placed.Attempt != attempt)
        {
            return new Refused(RefusalCode.AlreadyEnded, $"Attempt {attempt} of task {task} does not run.");
        }

        var stop = new StopProposal(task, "stopped for a rehearsal", AttemptEndCause.Migrated) { IsForced = true };
        var refused = placed.Stop.IsPreempted || placed.Member.Broken ? null
            : commit.Apply(Nomination.ToStop(stop), now, effects);
        return refused ?? (Reply)Begun(placed, placed.Region);
    }

    private KeepRoom RoomFor(MoveTask move, PlacedTask placed)
    {
        var run = MoveTable.OnModel(RunOf(placed), placed.Shape, move.Model);
        if (move.Offers is { } offers)
        {
            run = run with { Template = run.Template with { Spot = SpotChoice.Only, Offers = offers } };
        }

        return new(SpeakerOf(placed), run, placed.Gang?.Members.Length ?? 1)
        {
            IsPlanned = move.Model is not null,
            Replaces = move.Replaces,
            WithinFrom = placed.Region == move.To ? state.LeaderOf(placed).Attempt : 0,
        };
    }

    private bool MayMove(
        MoveTask move, [NotNullWhen(true)] out PlacedTask? placed, [NotNullWhen(false)] out Refused? refused)
    {
        placed = state.Placed.Find(move.Task);
        refused = placed is null || placed.Attempt == 0
            ? new Refused(RefusalCode.NotFound, $"Task {move.Task} does not run.", "Only running tasks are moved.")
            : WhyNot(move, placed);
        return refused is null;
    }

    private Refused? WhyNot(MoveTask move, PlacedTask placed)
    {
        var task = move.Task;
        if (task.Owner != _self)
        {
            return new Refused(RefusalCode.NotOwner, $"Task {task} belongs to {task.Owner}: that region moves it.");
        }

        if (placed.Region == move.To && move.Offers is null)
        {
            return new Refused(RefusalCode.Conflict, $"Task {task} is in {move.To} already.");
        }

        if (StartGates.MustStay(state, placed))
        {
            return new Refused(
                RefusalCode.Conflict,
                $"Task {task} might not start again: it is held, or its job has left queue {placed.QueueName}.",
                "Release the hold, or let this attempt end where it is.");
        }

        if (!state.Settings.Fleet.Contains(move.To))
        {
            var fleet = string.Join(", ", state.Settings.Fleet.Order());
            return new Refused(RefusalCode.NotFound, $"There is no region {move.To}.", $"Regions are {fleet}.");
        }

        if (state.Peers.Find(move.To)?.Summary is { } target
            && AbilityWording.Against(placed.Shape.Rules.Needs, target) is { } unable)
        {
            return new Refused(
                RefusalCode.Conflict,
                $"Task {task} cannot run in {move.To}: {unable.Evidence}.",
                $"Upgrade {move.To}, or name another region.");
        }

        if (!placed.Shape.Allows(move.To) || (placed.Shape.PinnedTo is { } pin && pin != move.To))
        {
            return new Refused(
                RefusalCode.Conflict,
                $"Task {task} may not run in {move.To}.",
                "Its regions, residency or data keep it away (lepton explain names them).");
        }

        if (KeptAwayFrom(move.To, placed) is { } verdict)
        {
            return new Refused(
                RefusalCode.Conflict,
                $"Task {task} may not be beside what is in {move.To}: {verdict.Evidence}.",
                "Name another region.");
        }

        var keeps = placed.Saves.CheckpointEvery is not null || placed.Saves.SavedAt is not null
            || placed.Template.CheckpointPath is not null;
        return keeps || move.Restart ? null : new Refused(
            RefusalCode.Conflict,
            placed.Saves.IgnoresCheckpoints
                ? $"Task {task} does not read its checkpoints and would restart from the beginning there."
                : $"Task {task} has no checkpoint.every and may restart from the beginning there.",
            "Allow that with --restart.");
    }

    /// <summary>What this region alone knows: where the other tasks of the job are.</summary>
    private Verdict? KeptAwayFrom(RegionId to, PlacedTask placed)
    {
        if (state.Peers.Find(to) is not { } peer) return null;
        var shape = state.Neighbours.Among(placed.Shape.Plain, placed.Tenant, placed.Task.Job, placed.Template);
        var tasks = placed.Gang?.Members.Length ?? 1;
        return shape.Neighbours?.Against(peer, tasks) is { } term ? NearWording.Against(term, peer) : null;
    }

    private static Refused WhyNoRoom(RegionId to, Reply reply) => reply switch
    {
        Refused refused => refused,
        Busy => new Refused(RefusalCode.NotReady, $"Region {to} has just started.", "Try again in a moment."),
        _ => new Refused(RefusalCode.RegionUnreachable, $"Region {to} does not answer."),
    };

    private static MoveBegun Begun(PlacedTask placed, RegionId to) =>
        new(placed.Region, to, [.. TasksOf(placed).Select(task => task.Index)], placed.Grace);

    private static string Words(MoveTask move) =>
        move.Why.Length == 0 ? $"moved to {move.To}" : $"moved to {move.To}: {move.Why}";

    /// <summary>The first member of a gang that waits speaks for all: so it is called at the target.</summary>
    private static TaskId SpeakerOf(PlacedTask placed) => TasksOf(placed).First();

    private static IEnumerable<TaskId> TasksOf(PlacedTask placed) =>
        placed.Gang is { } gang ? gang.Members.Select(i => new TaskId(placed.Task.Job, i)) : [placed.Task];

    private RunSpec RunOf(PlacedTask placed) => state.Queue.Find(placed.Task.Job)!.RunOf(placed.Task.Index, null);
}
