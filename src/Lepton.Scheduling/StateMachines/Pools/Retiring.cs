using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Pools;

/// <summary>
/// Gives machines back: the node retires and empties, the provider terminates, and then certificate and row go.
/// </summary>
internal sealed class Retiring(RegionId region, PoolBook book, bool hasLedger)
{
    /// <summary>A machine that is gone is remembered for so many lists, which may be late and still name it.</summary>
    private const int ListsRemembered = 5;

    /// <summary>The gone machines whose nodes are empty, and whether their certificates were revoked since.</summary>
    private readonly Dictionary<string, bool> _isRevoked = new(StringComparer.Ordinal);

    /// <summary>The machines that stay for their working files, and whether an event has said why.</summary>
    private readonly Dictionary<string, bool> _staying = new(StringComparer.Ordinal);

    public void GiveBack(RentedMachine machine, MachineEnd why, Moment now)
    {
        if (machine.Phase <= MachinePhase.Joined) book.Move(machine with { End = why }, MachinePhase.Draining, now.At);
    }

    /// <summary>The machine has gone by itself. A spot machine counts as reclaimed.</summary>
    public void GiveBackLost(RentedMachine machine, Moment now)
    {
        if (machine.Phase <= MachinePhase.Joined) book.Record(machine.Offer, record => record.Reclaimed(now.At));
        GiveBack(machine, MachineEnd.Vanished, now);
    }

    /// <summary>The provider no longer lists a machine that is being given back. Its files are gone with it.</summary>
    public void StopWaitingFor(RentedMachine machine, Moment now)
    {
        if (_staying.Remove(machine.Name)) book.Put(machine with { End = MachineEnd.Vanished }, now.At);
    }

    /// <summary>Ends all machines, whatever runs on them.</summary>
    public void WindDown(Moment now)
    {
        foreach (var machine in book.State.Machines.Where(machine => machine.Phase <= MachinePhase.Draining))
        {
            if (machine.End == MachineEnd.Budget) continue;
            book.Move(machine with { End = MachineEnd.Budget }, MachinePhase.Draining, now.At);
        }
    }

    /// <remarks>A machine is idle only by the region's word, so none is ended because the region is silent.</remarks>
    public void See(PoolNode node, PoolSettings rules, Moment now)
    {
        var machine = book.Find(node.Name)!;
        var isNeeded = node.WasUsed || node.IsAwaited || !CanBeIdle(machine);
        machine = machine with
        {
            IdleSince = node.WasUsed ? null : machine.IdleSince ?? now.At,
            SpareSince = isNeeded ? null : machine.SpareSince ?? now.At,
            UsedUsdMicrosPerHour = node.UsedUsdMicrosPerHour,
        };
        book.Put(machine, now.At);
        machine = book.Find(node.Name)!;
        if (node.Phase == NodePhase.Lost && machine.Offer.Market == Market.Spot)
        {
            GiveBackLost(machine, now);
        }
        else if (node.IsRemoved)
        {
            GiveBack(machine, MachineEnd.Removed, now);
        }
        else if (IsIdle(machine, rules, now.At)
            && book.AllocationOf(machine).All(one => one.Phase > MachinePhase.Joined || IsIdle(one, rules, now.At)))
        {
            GiveBack(machine, MachineEnd.Idle, now);
        }
    }

    public void Look(PoolSettings rules, Moment now, Effects effects)
    {
        foreach (var machine in book.State.Machines.Where(machine => machine.IsForgotten))
        {
            if (now.At - machine.Since < rules.ListEvery * ListsRemembered) continue;
            book.Remove(machine.Name);
            _staying.Remove(machine.Name);

            // A late message may have made the node's row anew.
            effects.Carry(NodeRow.KeyOf(new NodeId(region, machine.Name)), null);
        }
    }

    public Message? CallFor(RentedMachine machine, PoolSettings rules) => machine switch
    {
        { Phase: MachinePhase.Draining, End: MachineEnd.Budget } =>
            Retire(machine, rules) with { Grace = rules.Budget.WindDown / 2 },
        { Phase: MachinePhase.Draining } => Retire(machine, rules),
        { Phase: MachinePhase.Ending } when book.AllocationOf(machine).All(one => one.Phase >= MachinePhase.Ending) =>
            new TerminateMachine(rules.Name, machine.Name),
        { Phase: MachinePhase.Gone, IsForgotten: false } => _isRevoked.GetValueOrDefault(machine.Name, true)
            ? Retire(machine, rules)
            : new RevokeMachine(rules.Name, machine.Name),
        _ => null,
    };

    public void Take(Message sent, Reply reply, Moment now, Effects effects)
    {
        switch (sent)
        {
            case RetireNode order when book.Find(order.Node.Name) is { } machine:
                TakeFromNode(machine, order, reply, now, effects);
                break;
            case TerminateMachine order when reply is ProviderAnswer { Outcome: ProviderOutcome.Ok }
                && book.Find(order.Name) is { Phase: MachinePhase.Ending } machine:
                _isRevoked.Remove(machine.Name);
                book.Move(machine, MachinePhase.Gone, now.At);
                var text = $"Pool {order.Pool} has ended machine {machine.Name} ({machine.End}).";
                book.Tell("PoolMachineEnded", EventLevel.Info, text, now, effects);
                break;
            case RevokeMachine order when reply is Ack && _isRevoked.ContainsKey(order.Name):
                _isRevoked[order.Name] = true;
                break;
        }
    }

    /// <summary>A pending allocation is idle when no task waits for it any more.</summary>
    private static bool CanBeIdle(RentedMachine machine) =>
        machine is { Phase: MachinePhase.Joined } or { Phase: MachinePhase.Launched, IsPending: true };

    /// <summary>A machine that waiting tasks count on stays longer, but not for ever.</summary>
    private static bool IsIdle(RentedMachine machine, PoolSettings rules, DateTimeOffset now) =>
        now - machine.SpareSince >= rules.IdleFor
        || (machine.Phase == MachinePhase.Joined
            && now - machine.IdleSince >= rules.IdleFor + rules.JoinWithin && now - machine.Since >= rules.JoinWithin);

    private RetireNode Retire(RentedMachine machine, PoolSettings rules) =>
        new(new NodeId(region, machine.Name), machine.End) { RememberedFor = rules.ListEvery * ListsRemembered };

    private void TakeFromNode(RentedMachine machine, RetireNode order, Reply reply, Moment now, Effects effects)
    {
        // An answer about a machine that was never launched has left no row to keep an agent out.
        if (order.Why != machine.End) return;
        if (reply is NodeHoldsFiles holds) NoteStay(machine, holds.Why, order.Node, now, effects);
        if (machine.Phase == MachinePhase.Draining && order.IsOnlyIfEmpty
            && reply is Refused { Code: RefusalCode.StillRunning } or NodeHoldsFiles { IsRetired: false })
        {
            var used = machine with { End = MachineEnd.None, IdleSince = null, SpareSince = null };
            book.Move(used, MachinePhase.Joined, now.At);
        }
        else if (machine.Phase == MachinePhase.Draining && reply is NodeRetired { IsEmpty: true })
        {
            book.Move(machine with { IdleSince = machine.IdleSince ?? now.At }, MachinePhase.Ending, now.At);
        }
        else if (machine is { Phase: MachinePhase.Gone, IsForgotten: false }
            && reply is NodeRetired { IsEmpty: true } node)
        {
            // The certificate goes first, so an agent that has outlived its termination falls silent too.
            _isRevoked.TryAdd(machine.Name, false);
            if (node.IsSettled && _isRevoked[machine.Name]) Forget(machine, now, effects);
        }
    }

    private void NoteStay(RentedMachine machine, string? why, NodeId node, Moment now, Effects effects)
    {
        var wasTold = _staying.GetValueOrDefault(machine.Name);
        _staying[machine.Name] = why is not null;
        if (why is null || wasTold) return;
        var text = $"Pool {book.State.Name} keeps machine {machine.Name}, and pays for it. {why} "
            + $"To discard them: lepton node remove {node} --force";
        book.Tell("PoolMachineStays", EventLevel.Warning, text, now, effects);
    }

    private void Forget(RentedMachine machine, Moment now, Effects effects)
    {
        var row = NodeRow.KeyOf(new NodeId(region, machine.Name));
        _isRevoked.Remove(machine.Name);
        book.Put(machine with { IsForgotten = true }, now.At);
        effects.Carry(row, null);
        if (hasLedger) effects.Send(Address.Usage(region), new SenderGone(row), SendMode.Once);
    }
}
