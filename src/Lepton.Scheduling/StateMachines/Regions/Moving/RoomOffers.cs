using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Explaining;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Scheduling.Queueing.Reserving;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Committing;
using Lepton.Scheduling.StateMachines.Regions.Gates;
using Lepton.Scheduling.StateMachines.Regions.Searches;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Moving;

/// <summary>Room that this region keeps for tasks that run elsewhere and are about to come.</summary>
internal sealed class RoomOffers(
    IMovingView state, PlacedTaskTable placedTable, RegionSearches searches, Commit commit, ReservationExpiry expiry,
    Prefetcher prefetcher,
    GangTrial together)
{
    private readonly RegionId _self = state.Self;
    private readonly RegionSettings _settings = state.Settings;
    private readonly QueueUsage _usage = state.QueueUsage;
    private readonly ReservedNodes _reserved = new(state, searches);

    /// <returns><see cref="RoomKept"/>, or why there is none.</returns>
    public Reply Take(KeepRoom ask, Moment now, Effects effects)
    {
        // Work that moves within the region takes its quota along.
        var stays = state.Placed.Find(ask.Task) is { } placed && placed.Attempt == ask.WithinFrom && ask.WithinFrom > 0
            && placed.Region == _self;
        List<PlacedTask> leaving = stays ? state.MembersOf(state.Placed[ask.Task]) : [];
        return state.WithoutCharges(leaving, () => Reserve(ask, stays, now, effects));
    }

    private Reply Reserve(KeepRoom ask, bool stays, Moment now, Effects effects)
    {
        if (!state.Tenure.MayStart) return new Busy(_settings.ResendFirst);
        var (run, template) = (ask.Run, ask.Run.Template);
        var until = now.At + template.Grace + (_settings.NodeLease * 2);
        if (ask.IsRenewal && (state.Queue.Find(ask.Task) is { Run: not null, Claim: null }
            || (state.Placed.Find(ask.Task)?.Region == _self && !stays)))
        {
            return new RoomKept(until);     // The task has overtaken the message.
        }

        if (!state.Reservations.IsNumbered) expiry.BeginPass(now);
        if (ask.IsRenewal && state.Reservations.IsExpected(ask.Task))
        {
            commit.Extend(ask.Task, until);
            return new RoomKept(until) { CopyAhead = prefetcher.CopyAhead(ask, now, effects) };
        }

        var queue = _usage.Find(run.Queue);
        if (queue < 0)
        {
            return new Refused(
                RefusalCode.NotFound, $"Region {_self} has no queue {run.Queue}; its queues are {_usage.Names}.");
        }

        if (_usage.WhyClosed(queue, run, _self) is { } closed) return new Refused(RefusalCode.NotAllowed, closed);
        if (QueueHoldGate.Refusal(state, run.Queue) is { } reserved)
        {
            return new Refused(RefusalCode.LimitReached, reserved);
        }

        var plain = ask.Task.Owner == _self
            ? TaskShape.Of(template, run.Input, _settings.Fleet).OfTeam(run.Tenant)
            : TaskShape.OfGuest(run, _self);
        if (StartGates.Closing(state, plain) is { } gate)
        {
            return new Refused(RefusalCode.LimitReached, gate.Refusal(state, plain));
        }

        if (state.BadRegions.QuarantineOf(_self)?.Excludes(run.Tenant) == true)
        {
            return new Refused(RefusalCode.LimitReached, $"Region {_self} is in quarantine.");
        }

        if (ask.Replaces is { } task && state.Placed.Find(task) is { Quota.Amounts: not null } leaving)
        {
            return InPlaceOf(state.MembersOf(leaving), ask, plain, queue, until + leaving.Grace, now, effects);
        }

        if (state.Admission.Admit(plain, queue, ask.Members) is not { } admitted)
        {
            return new Refused(RefusalCode.LimitReached, $"Queue {run.Queue} has no quota left for it in {_self}.");
        }

        var shape = state.Neighbours.Among(admitted, run.Tenant, ask.Task.Job, template);
        var (placed, pieces) = together.Place(shape, queue, run, ask.Members, now);
        if (pieces.IsEmpty && ask.Members == 1 && BesideOthers(ask, shape, queue, now) is { } node)
            pieces = [new Piece(node, 1)];
        var goesAhead = ask.IsPlanned && pieces.Sum(piece => piece.Count) < ask.Members;
        if (goesAhead)
        {
            (placed, pieces) = _reserved.Ahead(run, () => together.Place(shape, queue, run, ask.Members, now));
        }

        if (pieces.Sum(piece => piece.Count) is var fitting && fitting < ask.Members)
        {
            var what = ask.Members == 1
                ? $"No node of {_self} has {Wording.Asked(template.Demand)} free now."
                : shape.HasRoles ? $"{_self} has no capacity for all roles of the gang now."
                : $"{_self} has capacity for {fitting} of {ask.Members} members now.";
            return new Refused(RefusalCode.DoesNotFit, what, "Try again later, or name another region.");
        }

        // Work that could preempt the task must not wait for a plan, a transfer or a save, so it may take the
        // reservation.
        var reservation = new Reservation(ask.Task, ReservationKind.Move, pieces, _usage.AmountsOf(placed), now)
        {
            Until = until,
            Request = ask.MayTakeLong || ask.IsPlanned ? new(plain, queue, run.Priority, ask.Members) : null,
        };
        commit.Apply(new Nomination(reservation) { DisplacesReservations = goesAhead }, now, effects);
        return new RoomKept(until) { CopyAhead = prefetcher.CopyAhead(ask, now, effects) };
    }

    /// <summary>Reserves the capacity of the other half of a swap, which its own owner stops.</summary>
    private Reply InPlaceOf(
        List<PlacedTask> leaving, KeepRoom ask, TaskShape shape, int queue, DateTimeOffset until, Moment now,
        Effects effects)
    {
        var staying = leaving.FindAll(member => member is { Quota.IsLeaving: false, Quota.IsReleased: false });
        foreach (var member in staying) placedTable.SetLeaving(member, true);
        var (each, pieces) = state.Models.Of(shape).Select(model => (model.Amounts, Pieces: Pack(model, ask.Members)))
            .FirstOrDefault(one => !one.Pieces.IsEmpty
                && _usage.QuotasOf(shape).Planned.HasUnused(queue, Amounts.Times(one.Amounts, ask.Members)));
        foreach (var member in staying) placedTable.SetLeaving(member, false);
        if (each is null)
        {
            return new Refused(RefusalCode.DoesNotFit, $"It does not fit the place of {ask.Replaces} in {_self}.");
        }

        var reservation = new Reservation(ask.Task, ReservationKind.Move, pieces, each, now) { Until = until };
        commit.Apply(new Nomination(reservation) { DisplacesReservations = true }, now, effects);
        return new RoomKept(until);
    }

    /// <summary>Packs members into what is free once the leaving tasks have gone. Empty if they do not fit.</summary>
    private ImmutableArray<Piece> Pack(ModelOption model, int members)
    {
        var pieces = ImmutableArray.CreateBuilder<Piece>();
        var nodes = model.Nodes.Where(
            node => node.Phase == NodePhase.Ready && !searches.Standby.IsOnStandby(node.Number));
        foreach (var piece in nodes.Select(Fitting).OrderByDescending(one => one.Count).TakeWhile(one => one.Count > 0))
        {
            pieces.Add(piece with { Count = Math.Min(members, piece.Count) });
            if ((members -= piece.Count) <= 0) return pieces.ToImmutable();
        }

        return [];

        Piece Fitting(NodeEntry node)
        {
            var free = searches.Times.FreeAfterStops(node);
            var owners = state.Reservations.Calendar.HoldersOn(node.Number);
            foreach (var reserved in owners.Select(state.Reservations.ActiveFor).OfType<NodeReservation>())
            {
                Amounts.Add(free, reserved.TotalOn(node.Number), -1);
            }

            return new(node.Number, Amounts.Fitting(model.Amounts, free, members));
        }
    }

    /// <summary>A node where room is kept for others, and more is free than they need.</summary>
    private int? BesideOthers(KeepRoom ask, TaskShape shape, int queue, Moment now)
    {
        var waiting = state.WaitingGuest(new AttemptId(ask.Task, 0), ask.Run, now);
        var asker = state.RunTimes.AskerOf(waiting, ask.Run.Template, queue, now);
        return searches.Picker.Choose(shape, asker, now).Node?.Number;
    }
}
