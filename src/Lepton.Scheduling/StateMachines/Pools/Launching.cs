using Lepton.Model;
using Lepton.Scheduling.Explaining;
using Lepton.Scheduling.Placement.Renting;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Pools;

/// <summary>Brings the machines of a pool from wanted to joined, and learns from those that fail.</summary>
internal sealed class Launching(PoolBook book, Retiring retiring)
{
    /// <summary>So many machines in a row that never join pause the pool.</summary>
    public const int FailuresToPause = 3;

    /// <summary>A pause lasts so many times as long as an offer is avoided.</summary>
    public const int PauseTimes = 10;

    /// <summary>The first machine of an allocation is launched for all of them.</summary>
    public Message? CallFor(RentedMachine machine) =>
        machine.Phase == MachinePhase.Wanted && (machine.Allocation ?? machine.Name) == machine.Name
            ? new LaunchMachine(machine.Name, machine.Offer) { Others = book.AllocationOf(machine).Count() - 1 }
            : null;

    public void Want(WantedMachines wanted, PoolSettings rules, MachineNames names, Moment now, Effects effects)
    {
        // The region planned by a state that may have changed since.
        var (offer, count) = (wanted.Offer, wanted.Count);
        if (book.State.PriceOf(rules.TypeOf(offer.Type), offer) is not { } price) return;
        if (!new PoolLimits(rules, book.State, now.At).Allows(offer, count, price)) return;
        string? batch = null;
        for (var i = 0; i < count; i++)
        {
            var name = names.Next(rules.Name, now.At);
            batch ??= wanted.IsForGang && count > 1 ? name : null;
            var machine = new RentedMachine(name, offer, price, now.At) { Since = now.At, IdleSince = now.At };
            if (rules.TypeOf(offer.Type)!.Allocation is not null)
            {
                machine = machine with { Allocation = batch ?? name, PendingReason = "waiting for Slurm" };
            }

            book.Put(machine with { Batch = batch }, now.At);
        }

        var text = $"Pool {rules.Name} launches {Wording.Count(count, "machine")}: {offer}.";
        book.Tell("PoolLaunches", EventLevel.Info, text, now, effects);
    }

    public void Take(LaunchMachine launch, ProviderAnswer answer, PoolSettings rules, Moment now, Effects effects)
    {
        if (answer.Outcome == ProviderOutcome.Unknown || book.Find(launch.Name) is not { } machine) return;
        if (answer.Outcome == ProviderOutcome.Ok)
        {
            foreach (var one in book.AllocationOf(machine)) Confirm(one, answer.Id, one.PendingReason, now);
            return;
        }

        if (machine.Phase != MachinePhase.Wanted) return;
        book.Move(machine with { End = MachineEnd.NotLaunched }, MachinePhase.Gone, now.At);
        CountFailedLaunch(machine, answer, rules, now, effects);
    }

    /// <summary>The provider has accepted the launch, and the machine has ended before it joined.</summary>
    /// <param name="why">Null: the provider gives no reason.</param>
    public void Lose(RentedMachine machine, ProviderAnswer? why, PoolSettings rules, Moment now, Effects effects)
    {
        why ??= new(
            machine.Offer.Market == Market.Spot ? ProviderOutcome.NoCapacity : ProviderOutcome.Refused,
            "The provider no longer lists it.");
        retiring.GiveBackLost(machine, now);
        var answer = why with { Text = $"Machine {machine.Name} ended before it joined. {why.Text}" };
        CountFailedLaunch(machine, answer, rules, now, effects);
        if (why.Outcome == ProviderOutcome.Refused) Fail(rules, now, effects);
    }

    private void CountFailedLaunch(
        RentedMachine machine, ProviderAnswer answer, PoolSettings rules, Moment now, Effects effects)
    {
        book.Change(state => state with { FailedLaunches = state.FailedLaunches + 1 });
        if (answer.Outcome == ProviderOutcome.NoCapacity) book.Record(machine.Offer, one => one.After(false, now.At));
        if (Avoid(machine.Offer, answer.Outcome, answer.Text, rules, now))
        {
            var text = $"Pool {rules.Name} got no {machine.Offer} ({answer.Outcome}): {answer.Text}";
            book.Tell("PoolLaunchFailed", EventLevel.Warning, text, now, effects);
        }

        var others = book.State.Machines.Where(other => machine.Batch is not null && other.Batch == machine.Batch);
        foreach (var other in others) retiring.GiveBack(other, MachineEnd.GangIncomplete, now);
    }

    /// <summary>The machine exists, and is paid for from the time when it was wanted or allocated.</summary>
    /// <param name="pendingReason">Null: it has started. A late list cannot make it pending again.</param>
    public void Confirm(RentedMachine machine, string? id, string? pendingReason, Moment now)
    {
        if (!machine.IsPaid) return;
        if (machine.IsPending ? machine.Phase == MachinePhase.Wanted : machine.PaidUntil is null)
        {
            book.Change(state => state with { Launches = state.Launches + 1 });
            book.Record(machine.Offer, one => one.After(had: true, now.At));
        }

        if (machine.IsPending)
        {
            var at = pendingReason is null ? now.At : (DateTimeOffset?)null;
            machine = machine with { PendingReason = pendingReason, AllocatedAt = at };
        }

        var paidUntil = machine.PaidUntil ?? (pendingReason is null ? machine.StartedAt : null);
        var confirmed = machine with { Id = id ?? machine.Id, PaidUntil = paidUntil };
        if (machine.Phase == MachinePhase.Wanted) book.Move(confirmed, MachinePhase.Launched, now.At);
        else book.Put(confirmed, now.At);
    }

    public void See(PoolNode node, PoolSettings rules, Moment now)
    {
        if (book.Find(node.Name) is not { IsOnItsWay: true } machine || node.Spec is not { } spec) return;
        Confirm(machine, null, null, now);
        var type = rules.TypeOf(machine.Offer.Type);
        if (node.Phase != NodePhase.Ready || node.UnhealthySince is not null || type?.IsWhole(spec) == false) return;
        machine = book.Find(node.Name)!;
        book.Move(machine, MachinePhase.Joined, now.At);
        var real = spec with { Environments = [], CachedInputs = [] };
        var learnt = new LearntType(machine.Offer.Type, real, now.At - machine.StartedAt, now.At)
        {
            Declared = type?.Node,
        };
        book.Change(state => state with
        {
            Failures = 0,
            Learnt = [.. state.Learnt.Where(l => l.Type != learnt.Type && rules.TypeOf(l.Type) is not null), learnt],
        });
    }

    public void Look(PoolSettings rules, Moment now, Effects effects)
    {
        if (book.State.Avoided.Any(avoided => avoided.Until <= now.At))
        {
            book.Change(state => state with { Avoided = state.Avoided.RemoveAll(avoided => avoided.Until <= now.At) });
        }

        foreach (var late in book.State.Machines.Where(machine => machine.IsOnItsWay))
        {
            if (late is { IsPending: true, Phase: MachinePhase.Launched })
            {
                LimitPending(late, rules, now);
                continue;
            }

            if (now.At - late.StartedAt < rules.JoinWithin) continue;
            var why = $"Machine {late.Name} did not join with its devices within {Wording.Seconds(rules.JoinWithin)}.";
            retiring.GiveBack(late, MachineEnd.NeverJoined, now);
            Avoid(late.Offer, ProviderOutcome.Refused, why, rules, now);
            book.Tell("PoolMachineLate", EventLevel.Warning, why, now, effects);
            Fail(rules, now, effects);
        }
    }

    /// <summary>A long wait is no failure. It counts as a lack of capacity, so the next offer is tried.</summary>
    private void LimitPending(RentedMachine machine, PoolSettings rules, Moment now)
    {
        if (rules.TypeOf(machine.Offer.Type)?.Allocation?.MaxPending is not { } limit) return;
        if (now.At - machine.WantedAt < limit) return;
        retiring.GiveBack(machine, MachineEnd.PendingTooLong, now);
        var why = $"Machine {machine.Name} did not start within {Wording.Seconds(limit)}: {machine.PendingReason}.";
        Avoid(machine.Offer, ProviderOutcome.NoCapacity, why, rules, now);
    }

    private void Fail(PoolSettings rules, Moment now, Effects effects)
    {
        book.Change(state => state with { Failures = state.Failures + 1 });
        if (book.State.Failures < FailuresToPause || book.State.PausedUntil > now.At) return;
        var until = now.At + (rules.AvoidFor * PauseTimes);
        book.Change(state => state with { PausedUntil = until });
        var text = $"Pool {rules.Name} launches nothing until {Wording.Time(until)}: "
            + $"{book.State.Failures} machines in a row did not join. Check their image and their way to the region.";
        book.Tell("PoolPaused", EventLevel.Error, text, now, effects);
    }

    /// <returns>False: it was avoided already.</returns>
    private bool Avoid(MachineOffer offer, ProviderOutcome outcome, string why, PoolSettings rules, Moment now)
    {
        var others = book.State.Avoided.RemoveAll(known => known.Offer == offer && known.Outcome == outcome);
        var isNew = others.Length == book.State.Avoided.Length;
        var avoided = new AvoidedOffer(offer, outcome, why, now.At + rules.AvoidFor);
        book.Change(state => state with { Avoided = others.Add(avoided) });
        return isNew;
    }
}
