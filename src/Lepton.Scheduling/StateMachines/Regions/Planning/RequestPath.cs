using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Committing;
using Lepton.Scheduling.StateMachines.Regions.Planning.Shortest;
using Lepton.Scheduling.StateMachines.Regions.Planning.Feasibility;
using Lepton.Scheduling.StateMachines.Regions.Searches;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Planning;

/// <summary>The steps that every request takes, until one of them serves it.</summary>
internal sealed class RequestPath(
    IPlanningView state, RegionSearches searches, Commit commit, ShortestFirst shortest,
    ReservationRequests reservations,
    TeamTurns teams, Never never)
{
    public Outcome Serve(ref Request request, IFit fit, Moment now, Effects effects)
    {
        var task = request.By.Task;
        if (request.MayBeAssigned && (request.Assigned = Assign(request, now, effects)) is { } assigned)
        {
            if (fit.TryAssigned(request, assigned, now)) return Outcome.Placed;
            if (shortest.Assignments.IsWorthWaiting(task, now)) return Outcome.Reserved;
            if (shortest.Assignments.Of(task) is not null) commit.Release(task);
        }

        if (fit.TryFree(ref request, now, effects) is not Outcome.Unplaced and var outcome) return outcome;
        var (shape, asker) = (request.Shape, request.By);
        if (request.Auctions is { } auctions)
        {
            request.Auction = auctions.Claim(request.Auction, shape, asker, request.Most, now);
            asker = asker with { Withheld = request.Auction.Withheld };
        }

        var admitted = request.IsTask ? request.Admitted : state.Admission.Admit(shape, asker.Queue, asker.Members);
        var isReserved = !(request.IsTask && searches.Unplaced.IsBeyondLimit(task, now))
            && reservations.Serve(shape, admitted, shortest.WithVictims(asker), now, effects);
        if (request.Auctions is not null && (request.Region = WaitsIn(request, now)) is not null) return Outcome.Placed;
        admitted = request.Admitted ?? admitted;
        if ((admitted is not null || isReserved) && (request.Auctions is not null || asker.May(ClaimRights.Reserve)))
        {
            teams.Await(admitted ?? shape, asker.Members, now);
        }

        return isReserved ? Outcome.Reserved : Outcome.Unplaced;
    }

    /// <summary>Whether this pass would still try a reservation for an equal request.</summary>
    public bool MayReserve(TaskShape shape, int queue) => reservations.MayReserve(shape, queue);

    private Shortest.Assignment? Assign(in Request request, Moment now, Effects effects)
    {
        var found = shortest.Assign(
            request.Shape, request.By, request.Most, request.Auction.Refusers, out var reservation);
        return reservation is null || commit.Apply(reservation, now, effects) is null ? found : null;
    }

    /// <summary>Another region whose pools would rent for the work, which then waits there.</summary>
    private Peer? WaitsIn(in Request request, Moment now)
    {
        var (shape, asker) = (request.Shape, request.By);
        var closed = request.Auction.IsBound ? state.Settings.Fleet : request.Closed;
        var mayRentHere = request.Admitted is not null && !RulesOutOwnPools(shape, asker, now);
        return state.Picker.PickRenting(shape, asker.Members, mayRentHere, closed, now.At);
    }

    /// <summary>An offer knows only its size, so it may fit work that the rules about neighbours never allow.</summary>
    private bool RulesOutOwnPools(TaskShape shape, in Asker asker, Moment now) =>
        shape.Neighbours is not null && !state.Ledger.Rentable.IsEmpty && shape.Allows(state.Self)
        && never.Why(shape, Work.Of(state, shape, asker), now) is not null;
}
