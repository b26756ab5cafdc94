using System.Diagnostics.CodeAnalysis;
using Lepton.Model;
using Lepton.Scheduling.Explaining;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Books;
using Lepton.Scheduling.StateMachines.Regions.Orders;

namespace Lepton.Scheduling.StateMachines.Regions.Moving;

/// <summary>
/// Running tasks of this region that go on somewhere else. Room is kept at the target first; only then the task is told to
/// save what it has done and stop. If the target is gone by then, it goes on wherever there is room.
/// </summary>
internal sealed class TaskMoves(RegionBooks books, OrderDesk orders, RoomOffers offers)
{
    private readonly RegionId _self = books.Self;
    private readonly Dictionary<TaskId, (MoveTask Move, Action<Reply> Tell)> _asking = [];

    /// <summary>Room for it is asked for at this moment.</summary>
    public bool IsAsking(Flight flight) => _asking.ContainsKey(SpeakerOf(flight));

    public void Take(MoveTask move, CallId call, Moment now, Effects effects) =>
        Begin(move, reply => effects.Reply(call, reply), now, effects);

    /// <param name="tell">Hears <see cref="MoveBegun"/>, or why it stays, in this cycle or a later one.</param>
    public void Begin(MoveTask move, Action<Reply> tell, Moment now, Effects effects)
    {
        if (!MayMove(move, out var flight, out var refused))
        {
            tell(refused);
            return;
        }

        var speaker = SpeakerOf(flight);
        if (_asking.Remove(speaker, out var earlier))
        {
            earlier.Tell(new Refused(RefusalCode.Conflict, "Somebody asked for another move meanwhile."));
        }

        var run = MoveBook.OnModel(RunOf(flight), flight.Shape, move.Model);
        var room = new KeepRoom(speaker, run, flight.Gang?.Members.Length ?? 1) { IsPlanned = move.Model is not null };
        _asking.Add(speaker, (move, tell));
        if (move.To == _self) TakeAnswer(room, offers.Take(room, now), now, effects);
        else effects.Send(Address.Of(move.To), room, SendMode.Once);
    }

    /// <summary>The target has answered, or kept silent.</summary>
    public void TakeAnswer(KeepRoom sent, Reply reply, Moment now, Effects effects)
    {
        if (!_asking.Remove(sent.Task, out var asked)) return;
        var (move, tell) = asked;
        if (reply is not RoomKept kept)
        {
            tell(WhyNoRoom(move.To, reply));
            return;
        }

        if (!MayMove(move, out var flight, out var refused)
            || (refused = orders.Stop(new StopProposal(move.Task, Words(move), AttemptEndCause.Migrated), effects)) is not null)
        {
            tell(refused);       // the room is free again by itself
            return;
        }

        foreach (var task in TasksOf(flight)) books.Moves.Set(task, move.To, kept.Until, move.Model);
        books.Moves.Count(move.Task.Job, now.At);
        var indexes = TasksOf(flight).Select(task => task.Index);
        tell(new MoveBegun(flight.Region, move.To, [.. indexes], flight.Grace));
    }

    private bool MayMove(MoveTask move, [NotNullWhen(true)] out Flight? flight, [NotNullWhen(false)] out Refused? refused)
    {
        flight = books.Flights.Find(move.Task);
        refused = flight is null || flight.Attempt == 0
            ? new Refused(RefusalCode.NotFound, $"Task {move.Task} does not run.", "Only running tasks are moved.")
            : WhyNot(move, flight);
        return refused is null;
    }

    private Refused? WhyNot(MoveTask move, Flight flight)
    {
        var task = move.Task;
        if (task.Owner != _self)
        {
            return new Refused(RefusalCode.NotOwner, $"Task {task} belongs to {task.Owner}: that region moves it.");
        }

        if (flight.Region == move.To) return new Refused(RefusalCode.Conflict, $"Task {task} is in {move.To} already.");
        if (!books.Settings.Fleet.Contains(move.To))
        {
            var fleet = string.Join(", ", books.Settings.Fleet.Order());
            return new Refused(RefusalCode.NotFound, $"There is no region {move.To}.", $"Regions are {fleet}.");
        }

        if (books.Peers.Find(move.To)?.Summary is { } target
            && AbilityWording.Against(flight.Shape.Rules.Needs, target) is { } unable)
        {
            return new Refused(
                RefusalCode.Conflict,
                $"Task {task} cannot run in {move.To}: {unable.Evidence}.",
                $"Upgrade {move.To}, or name another region.");
        }

        if (!flight.Shape.Allows(move.To) || (flight.Shape.PinnedTo is { } pin && pin != move.To))
        {
            return new Refused(
                RefusalCode.Conflict,
                $"Task {task} may not run in {move.To}.",
                "Its regions, residency or data keep it away (lepton explain names them).");
        }

        if (KeptAwayFrom(move.To, flight) is { } verdict)
        {
            return new Refused(
                RefusalCode.Conflict,
                $"Task {task} may not be beside what is in {move.To}: {verdict.Evidence}.",
                "Name another region.");
        }

        var keeps = flight.CheckpointEvery is not null || flight.SavedAt is not null
            || flight.Template.CheckpointPath is not null;
        return keeps || move.Restart ? null : new Refused(
            RefusalCode.Conflict,
            $"Task {task} has no checkpoint.every and may restart from the beginning there.",
            "Allow that with --restart.");
    }

    /// <summary>What this region alone knows: where the other tasks of the job are.</summary>
    private Verdict? KeptAwayFrom(RegionId to, Flight flight)
    {
        if (books.Peers.Find(to) is not { } peer) return null;
        var shape = books.Neighbours.Among(flight.Shape.Plain, flight.Tenant, flight.Task.Job, flight.Template);
        var tasks = flight.Gang?.Members.Length ?? 1;
        return shape.Neighbours?.Against(peer, tasks) is { } term ? NearWording.Against(term, peer) : null;
    }

    private static Refused WhyNoRoom(RegionId to, Reply reply) => reply switch
    {
        Refused refused => refused,
        Busy => new Refused(RefusalCode.NotReady, $"Region {to} has just started.", "Try again in a moment."),
        _ => new Refused(RefusalCode.RegionUnreachable, $"Region {to} does not answer."),
    };

    private static string Words(MoveTask move) =>
        move.Why.Length == 0 ? $"moved to {move.To}" : $"moved to {move.To}: {move.Why}";

    /// <summary>The first member of a gang that waits speaks for all: so it is called at the target.</summary>
    private static TaskId SpeakerOf(Flight flight) => TasksOf(flight).First();

    private static IEnumerable<TaskId> TasksOf(Flight flight) =>
        flight.Gang is { } gang ? gang.Members.Select(i => new TaskId(flight.Task.Job, i)) : [flight.Task];

    private RunSpec RunOf(Flight flight) => books.Queue.Find(flight.Task.Job)!.RunOf(flight.Task.Index, null);
}
