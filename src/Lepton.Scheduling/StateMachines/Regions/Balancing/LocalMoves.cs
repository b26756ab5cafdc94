using Lepton.Model;
using Lepton.Scheduling.Balancing;
using Lepton.Scheduling.Explaining;
using Lepton.Scheduling.Placement.Devices;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Scheduling.Queueing.Reserving;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Books;
using Lepton.Scheduling.StateMachines.Regions.Moving;
using Lepton.Scheduling.StateMachines.Regions.Orders;
using Lepton.Scheduling.StateMachines.Regions.Rooms;

namespace Lepton.Scheduling.StateMachines.Regions.Balancing;

/// <summary>
/// Moves running work to other nodes of this region, so that whoever waits finds room and less GPU stays unused. Room
/// is kept at the target first; only then a task is told to save what it has done and stop.
/// </summary>
internal sealed class LocalMoves(RegionBooks books, OrderDesk orders, RoomKeeper keeper, Movable movable)
{
    /// <summary>Work moves without anybody waiting once so much of all GPUs is in use.</summary>
    private const double Crowded = 0.7;

    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly LayoutReader _reader = new(books, keeper, movable);
    private readonly GreedyBalancer _balancer = new();
    private readonly Queue<DateTimeOffset> _moved = [];
    private readonly Dictionary<TaskId, int> _proposed = [];
    private DateTimeOffset _helpAt;
    private DateTimeOffset _tightenAt;

    private RebalancingSettings Settings => books.Settings.Rebalancing;

    /// <summary>
    /// Tasks that would have to move so that this one, or the gang that it speaks for, could start; 0: none would help.
    /// </summary>
    public int ProposedFor(TaskId speaker) => _proposed.GetValueOrDefault(speaker);

    /// <summary>After a pass: whoever found no room in it may be helped.</summary>
    public void Run(Moment now, Effects effects)
    {
        if (Settings.Within == RebalancingMode.Off || !books.Tenure.MayStart) return;
        if (keeper.Unserved.Count == 0)
        {
            _proposed.Clear();
        }
        else
        {
            if (now.At >= _helpAt) Help(now, effects);

            // What has just begun may move later, though nothing else changes.
            if (!(books.Agenda.PlanAt <= _helpAt)) books.Agenda.PlanAt = _helpAt;
        }

        if (now.At >= _tightenAt && Settings.Within == RebalancingMode.Automatic) Tighten(now, effects);
    }

    private void Help(Moment now, Effects effects)
    {
        _helpAt = now.At + Settings.Every;
        _proposed.Clear();
        if (LimitsAt(now) is not { } limits) return;
        var picture = _reader.Read(now);
        var plan = _balancer.Plan(picture.Layout, limits);
        foreach (var (room, moves) in Proved(picture, plan)) MakeRoom(picture, room, moves, now, effects);
    }

    private void Tighten(Moment now, Effects effects)
    {
        _tightenAt = now.At + Settings.Every;
        if (LimitsAt(now) is not { } limits) return;
        var picture = _reader.Read(now);
        if (!IsCrowded(picture.Layout.Nodes)) return;
        var plan = _balancer.Plan(picture.Layout with { Wishes = [] }, limits with { Moves = 1, PacksTighter = true });
        using (var trial = new Trial(books))
        {
            if (!Prove(picture, plan.Moves, trial)) return;
        }

        Carry(picture, plan.Moves, "less GPU stays unused so", now, effects);
    }

    /// <summary>Null: as many have moved in this hour as may.</summary>
    private BalanceLimits? LimitsAt(Moment now)
    {
        while (_moved.TryPeek(out var at) && at <= now.At - Hour) _moved.Dequeue();
        var left = Settings.MovesPerHour - _moved.Count;
        return left <= 0 ? null : new BalanceLimits { Moves = left, Margin = Settings.Margin, PacksTighter = false };
    }

    /// <summary>Whoever can be helped, all of them at the same time.</summary>
    private List<(RoomMade Room, List<LocalMove> Moves)> Proved(LocalPicture picture, LocalPlan plan)
    {
        var proved = new List<(RoomMade, List<LocalMove>)>();
        using var trial = new Trial(books);
        foreach (var room in plan.Rooms)
        {
            var moves = plan.Moves.Where(move => move.For == room.Wish).ToList();
            if (moves.Count > 0 && Prove(picture, moves, trial)) proved.Add((room, moves));
        }

        return proved;
    }

    private void MakeRoom(LocalPicture picture, RoomMade room, List<LocalMove> moves, Moment now, Effects effects)
    {
        var (shape, asker) = picture.Waiting[room.Wish];
        if (Settings.Within != RebalancingMode.Automatic)
        {
            _proposed[asker.Task] = moves.Count;
            return;
        }

        var whom = asker.Members == 1
            ? $"task {asker.Task}, which asks for {Wording.Asked(shape.Demand)}"
            : $"the gang of task {asker.Task}, {asker.Members} times {Wording.Asked(shape.Demand)}";
        if (Carry(picture, moves, $"frees capacity for {whom}", now, effects) is not { } until) return;
        var pieces = room.Nodes.CountBy(node => node).OrderBy(n => n.Key).Select(n => new Piece(n.Key, n.Value));
        keeper.Hold(asker.Task, [.. pieces], books.Desk.AmountsOf(shape), until, now);
    }

    /// <summary>They fit at their targets, by the rules that placement goes by, beside all that was tried before.</summary>
    private bool Prove(LocalPicture picture, IReadOnlyList<LocalMove> moves, Trial trial)
    {
        foreach (var move in moves)
        {
            var (flight, node) = (picture.Tasks[move.Task], books.Ledger.Nodes[move.To.Node]);
            if (node.HeldFor is not null) return false;
            var (job, template) = (flight.Task.Job, flight.Template);
            var shape = books.Neighbours.Among(flight.Shape.Plain, flight.Tenant, job, template);
            if (books.AdmitAgain(flight, shape) is not { } admitted) return false;
            var place = books.Picker.PickHeld(admitted, node);
            if (place.IsNowhere) return false;
            trial.Charge(flight.Queue, Amounts.Times(flight.Amounts!, -1));
            trial.Charge(flight.Queue, books.Desk.Granted(shape, place));
            trial.Place(job, flight.Tenant, template, shape, place);
        }

        return true;
    }

    /// <returns>Until when all are expected to have arrived; null: nothing moves.</returns>
    private DateTimeOffset? Carry(
        LocalPicture picture, IReadOnlyList<LocalMove> moves, string why, Moment now, Effects effects)
    {
        if (moves.Count == 0) return null;
        var until = now.At + moves.Max(move => picture.Tasks[move.Task].Grace) + (books.Settings.NodeLease * 2);
        var begun = false;
        foreach (var move in moves)
        {
            var (flight, node) = (picture.Tasks[move.Task], books.Ledger.Nodes[move.To.Node]);
            var stop = new StopProposal(flight.Task, $"moved to {node.Id}: {why}", AttemptEndCause.Migrated);
            if (orders.AtSave.Stop(stop, now, effects) is not null) continue;
            var leavesBy = (flight.StopsBy ?? now.At) + flight.Grace + flight.TransferTime;
            if (leavesBy + (books.Settings.NodeLease * 2) is var later && later > until) until = later;
            keeper.Expect(flight.Task, [new Piece(node.Number, 1)], books.Desk.AmountsOf(flight.Shape), until, now);
            books.Moves.Set(flight.Task, books.Self, until);
            books.Moves.Count(flight.Task.Job, now.At);
            _moved.Enqueue(now.At);
            begun = true;
        }

        return begun ? until : null;
    }

    private static bool IsCrowded(NodePool nodes)
    {
        var (free, all) = (0L, 0L);
        for (var node = 0; node < nodes.Count; node++)
        {
            free += nodes.GpuFree(node);
            all += nodes.Gpus(node) * NodePool.WholeGpu;
        }

        return all > 0 && all - free >= Crowded * all;
    }
}
