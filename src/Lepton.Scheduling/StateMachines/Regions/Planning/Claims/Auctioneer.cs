using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Committing;
using Lepton.Scheduling.StateMachines.Regions.Planning.Shortest;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Planning.Claims;

/// <summary>What its auction lets a pass do with an own task or gang.</summary>
/// <param name="Refusers">The regions to which it must not be sent without a bid.</param>
internal readonly record struct AuctionTurn(ImmutableArray<RegionId> Refusers)
{
    /// <summary>The region that reserves free capacity for it, and for how many members.</summary>
    public (Peer Region, int Members)? Award { get; init; }

    /// <summary>It must not start here either.</summary>
    public bool Waits { get; init; }

    /// <summary>See <see cref="Asker.Withheld"/>.</summary>
    public ClaimRights Withheld { get; init; }

    /// <summary>It has a claim, so the next equal task is worth a look too.</summary>
    public bool HasClaim { get; init; }

    /// <summary>A bid is awaited or has won, or it waits for its checkpoint's region. It is not sent to wait.</summary>
    public bool IsBound { get; init; }
}

/// <summary>Makes claims for the own work that a pass cannot place, and awards them in their turn.</summary>
/// <remarks>Only work that passes its gates reaches this class, and a claim ends when a pass misses it.</remarks>
internal sealed class Auctioneer(
    IPlanningView state, Commit commit, AuctionRules rules, Bidder bidder, ShortestFirst shortest)
{
    /// <summary>Preempted work waits so many transfer times for the region of its checkpoint.</summary>
    private const double Patience = 16;

    /// <summary>The tasks of a larger group take free capacity without comparing bids.</summary>
    private const int ComparedTasks = 8;

    private readonly SortedDictionary<TaskId, Auction> _all = state.Auctions;
    private readonly Dictionary<JobId, int> _lastAwarded = [];
    private long _pass;
    private int _awarded;

    public ClaimLimits Limits { get; } = new(state);

    private bool IsOff => state.Fleet.Regions.IsEmpty && _all.Count == 0;

    public void BeginPass(Moment now)
    {
        (_pass, _awarded) = (_pass + 1, 0);
        _lastAwarded.Clear();
        rules.BeginPass();
        Limits.BeginPass(now);
        if (_all.Count == 0) return;
        foreach (var (task, _) in _all.Where(one => one.Value.Winner is not null)) _lastAwarded[task.Job] = task.Index;
    }

    /// <summary>Whether a later task of the same job has an award, so that a pass must not skip it.</summary>
    public bool HasLater(TaskId task) =>
        _lastAwarded.Count > 0 && _lastAwarded.GetValueOrDefault(task.Job) > task.Index;

    /// <summary>Runs the auction of a task or gang before the pass looks for a place.</summary>
    /// <param name="most">The members that it can have.</param>
    public AuctionTurn Begin(
        TaskShape shape, in Asker asker, int most, ImmutableArray<RegionId> refusers, Moment now, Effects effects)
    {
        if (IsOff || asker.Task.Owner != state.Self) return new(refusers);
        refusers = state.Fleet.WithoutQuota(refusers, shape, asker);
        var auction = Find(shape, asker, most, isSurplus: false, now) ?? OpenToCompare(shape, asker, most, now);
        if (auction is null) return Unclaimed(shape, asker, refusers);

        Update(auction, shape, asker, most, now);
        var waitsElsewhere = auction.PatientUntil > now.At && auction.Checkpoint.Region != state.Self;
        if (auction.Winner is null
            && (IsBehindEqual(auction, shape, asker) || !Compare(auction, shape, asker, waitsElsewhere, now, effects)))
        {
            return Count(auction, shape, asker, refusers, now) with { Waits = true };
        }

        // Free capacity is sooner than what is being freed for it elsewhere.
        var ready = !auction.HasRival ? null : auction.Bids.Where(one => one.Value?.Kind == BidKind.Ready)
            .Select(one => (RegionId?)one.Key).OrderBy(region => region != auction.Winner).FirstOrDefault();
        if (ready is { } host && !(auction.Winner == state.Self && auction.Home.Bid.Kind == BidKind.Ready))
        {
            commit.Release(asker.Task);
            return Send(auction, host, now);
        }

        var isAway = auction.Winner is { } winner && winner != state.Self;
        if (isAway || waitsElsewhere) commit.Release(asker.Task);
        var waits = waitsElsewhere || (isAway && auction.ComparesFirst);
        return Count(auction, shape, asker, refusers, now) with { Waits = waits };
    }

    /// <summary>Makes a claim for work that has found no free capacity, unless it has one.</summary>
    public AuctionTurn Claim(in AuctionTurn turn, TaskShape shape, in Asker asker, int most, Moment now)
    {
        if (IsOff || turn.HasClaim || asker.Task.Owner != state.Self || !MayOpen(shape, asker, false, now)) return turn;
        var auction = Open(shape, asker, comparesFirst: false, isSurplus: false);
        Update(auction, shape, asker, most, now);
        return Count(auction, shape, asker, turn.Refusers, now);
    }

    /// <summary>Claims spare capacity for a task beyond the minimum of its elastic array.</summary>
    public AuctionTurn ClaimSpare(TaskShape shape, in Asker asker, Moment now)
    {
        if (IsOff) return new([]);
        if (_all.GetValueOrDefault(asker.Task)?.SeenIn == _pass) return new([]) { HasClaim = true };
        var auction = Find(shape, asker, 1, isSurplus: true, now);
        if (auction is null && !MayOpen(shape, asker, true, now)) return new([]);
        auction ??= Open(shape, asker, comparesFirst: false, isSurplus: true);
        Update(auction, shape, asker, 1, now);
        if (auction.Bids.Values.Any(bid => bid?.Kind == BidKind.Ready)) rules.Decide(auction, now);
        return auction.Winner is { } host && auction.Bids.GetValueOrDefault(host)?.Kind == BidKind.Ready
            ? Send(auction, host, now)
            : Count(auction, shape, asker, [], now);
    }

    /// <summary>Ends the claims of work that has started, or that a whole pass has not found waiting.</summary>
    public void EndPass(bool isWhole, Moment now)
    {
        if (_all.Count == 0) return;
        foreach (var (task, auction) in _all.Where(one => one.Value.Claim.Running is null).ToList())
        {
            if (state.Placed.Find(task) is { } placed)
            {
                // The host keeps the capacity only while the claim stands, so that lasts until the task has arrived.
                if (placed.Region == auction.Winner && placed.Bids.IsDefault) placed.Bids = auction.Ranking;
                auction.StandOnlyIn(region => region == placed.Region);
                if (auction.Bids.Count == 0 || placed.StartedAt is not null || placed.After > auction.Claim.LastAttempt
                    || now.At - placed.Since > ClaimExchange.RenewEvery)
                {
                    rules.Close(task);
                }
            }
            else if (auction.SeenIn != _pass)
            {
                if (isWhole) Close(auction);
            }
            else if (auction.Winner is null && IsFreeing(auction))
            {
                rules.AwardReserved(auction, now);
            }
        }
    }

    /// <summary>Whether capacity is reserved here for other reasons than a bid.</summary>
    private bool IsFreeing(Auction auction) => auction.Home.Bid.Kind is not (BidKind.Ready or BidKind.Freeing)
        && state.Reservations.Of(auction.Claim.Task) is { Nodes.IsActive: true, AwaitsAward: false };

    /// <summary>Whether nobody bids for it, and the pass has just found nothing here for an equal new task.</summary>
    private bool IsBehindEqual(Auction auction, TaskShape shape, in Asker asker) =>
        auction is { ReservesIn: null, ComparesFirst: false, Claim: { LastAttempt: 0, MostMembers: 1 } }
        && shape is { Neighbours: null, Needs.IsEmpty: true } && !auction.HasRival
        && Limits.Ahead(shape, asker) is { } ahead && state.Queue.Find(ahead) is null
        && !state.Reservations.IsActive(ahead) && !state.Reservations.Calendar.TryGet(asker.Task, out _);

    /// <summary>Lets the home bid if others compete, and awards. False while the work must wait for bids.</summary>
    private bool Compare(Auction auction, TaskShape shape, Asker asker, bool isAway, Moment now, Effects effects)
    {
        var (isAnswered, home) = (auction.IsAnswered(now.At), auction.Home);
        var wasOpen = shortest.HasOpenBid(asker.Queue);
        var isOpen = auction.ComparesFirst && (!isAnswered || wasOpen);
        if (!auction.HasRival && !isOpen && !home.Bid.HoldsCapacity)
        {
            if (auction.ReservesIn is null) return true;
            if (isAway) home.Answer(BidKind.Closed);
            else if (!state.Reservations.IsActive(asker.Task)) bidder.Describe(home, shape, asker, now);
            if (isAnswered) rules.PlaceReservation(auction, now);
            return true;
        }

        var withheld = ClaimRights.All & ~auction.RightsOf(state.Self);
        if (isAway) home.Answer(BidKind.Closed);
        else bidder.Bid(home, shape, asker with { Withheld = withheld }, now, effects);
        var isFree = auction.Bids.Values.Append(home.Bid).Any(bid => bid?.Kind == BidKind.Ready);
        if (home.Bid.Kind == BidKind.Undecided && now.At < auction.AnswersBy) isAnswered = false;
        if (!isAnswered && (auction.ComparesFirst || !isFree))
        {
            state.Agenda.WakeFor(auction.AnswersBy);
            return false;
        }

        rules.Decide(auction, now);
        if (auction.Winner is null) return !isOpen;

        // The pass searches again, now with the right to stop victims.
        if (home.Bid.Kind == BidKind.Ready || shortest.Assignments.IsOffer(asker.Task)) commit.Release(asker.Task);
        shortest.NoteOpenBid(asker.Queue, wasOpen);
        return true;
    }

    private AuctionTurn Send(Auction auction, RegionId host, Moment now)
    {
        rules.AwardFree(auction, host, now);
        return new([]) { Award = (state.Peers.Find(host)!, auction.Bids[host]!.Members), HasClaim = true };
    }

    /// <summary>A region that cannot start an equal task ahead gets no later one, whatever its summary says.</summary>
    private AuctionTurn Unclaimed(TaskShape shape, in Asker asker, ImmutableArray<RegionId> refusers)
    {
        if (Limits.Ahead(shape, asker) is not { } ahead) return new(refusers);
        var full = FullFor(ahead).Union(FullFor(Limits.First(shape, asker)));
        return new(refusers.AddRange(full)) { Withheld = ClaimRights.Reserve };

        IEnumerable<RegionId> FullFor(TaskId task) => _all.GetValueOrDefault(task)?.Bids
            .Where(one => one.Value?.Kind == BidKind.Later).Select(one => one.Key) ?? [];
    }

    private AuctionTurn Count(
        Auction auction, TaskShape shape, in Asker asker, ImmutableArray<RegionId> refusers, Moment now)
    {
        var (isPatient, isAnswered) = (auction.PatientUntil > now.At, auction.IsAnswered(now.At));
        Limits.Count(shape, asker, isOpen: auction.Winner is null && !isPatient);
        if (auction.Winner is { } winner && ++_awarded > ClaimLimits.PerQueue) auction.StandOnlyIn(winner.Equals);
        var rights = auction.RightsOf(state.Self) | (auction.Winner is null && isAnswered ? ClaimRights.Stop : 0);
        var isBound = isPatient || auction.Winner is not null;
        return new(isBound ? state.Settings.Fleet : refusers.AddRange(AwaitedBidders(auction)))
        {
            Withheld = ClaimRights.All & ~rights,
            HasClaim = true,
            IsBound = isBound || !isAnswered,
        };
    }

    /// <summary>The regions that can get the task only by an award.</summary>
    /// <remarks>Only a returned task tells the owner that a set-up has failed, so a closed bid bars nothing.</remarks>
    private IEnumerable<RegionId> AwaitedBidders(Auction auction)
    {
        var hasFailed = state.Setups.HasFailed(auction.Claim.Task.Job);
        return auction.Bids.Where(one => !hasFailed || one.Value?.Kind != BidKind.Closed).Select(one => one.Key)
            .Concat(auction.YieldsTo.Select(placed => placed.Region));
    }

    /// <summary>Finds the auction of a task, and ends it if the task has changed or has left the head.</summary>
    private Auction? Find(TaskShape shape, in Asker asker, int most, bool isSurplus, Moment now)
    {
        if (_all.Count == 0 || !_all.TryGetValue(asker.Task, out var auction)) return null;
        var (claim, waiting) = (auction.Claim, state.Queue.Find(asker.Task));
        var isSame = claim.LastAttempt == (waiting?.LastAttempt ?? 0) && auction.Run.IsSurplus == isSurplus
            && (claim.LeastMembers, claim.MostMembers) == (asker.Members, most)
            && (claim.Running is not null ? auction.Winner is not null
                : auction.Shape.Spot == shape.Spot && Equals(auction.Shape.Offers, shape.Offers));

        // A restart whose host has declined would get a new auction, and the same award at the speed of the link.
        var isKept = auction.Winner is not null || auction.PatientUntil > now.At
            || (auction is { ComparesFirst: true, Awards: > 0 } && now.At - asker.Since < state.Settings.NodeLease);
        if (isSame && (isKept || Limits.Allows(shape, asker, isSurplus, now))) return auction;
        Close(auction);
        return null;
    }

    private void Close(Auction auction)
    {
        var task = auction.Claim.Task;
        if (auction.Home.Bid.Kind == BidKind.Ready && auction.Winner is null) commit.Release(task);
        if (state.Reservations.PreemptibleOf(task) is { AwaitsAward: true }) commit.Release(task);
        rules.Close(task);
    }

    /// <summary>Opens an auction for work whose place matters more than a round trip between regions.</summary>
    private Auction? OpenToCompare(TaskShape shape, in Asker asker, int most, Moment now)
    {
        var waiting = state.Queue.Find(asker.Task);
        if (waiting is { MoveTo: not null } or { Setups: > 0 }) return null;
        var isRanked = state.QueueUsage.Tree.MaxWaitOf(asker.Queue) is not null;
        if (waiting is null && !isRanked && most == asker.Members) return null;
        if (state.Reservations.IsActive(asker.Task) || Limits.IsFull) return null;

        var group = state.Queue.Find(asker.Task.Job)!.GroupOf(asker.Task.Index).Group;
        var able = Able(shape, asker, now);
        if (able.IsEmpty) return null;

        // A host that has stopped a guest for another size or model has the capacity for its restart.
        var restartsIn = waiting is { Cause: AttemptEndCause.Migrated } || (waiting?.Cause == AttemptEndCause.Resized
            && group.Template.IsGang) ? waiting.RanIn : null;
        var restarts = restartsIn is { } host && able.Contains(host) && now.At - asker.Since < state.Settings.NodeLease;
        var patientUntil = PatientUntil(waiting, asker with { Members = most }, able);
        var hasChoice = most > asker.Members
            || (isRanked && group.Template.YieldsToShorter() && group.Count <= ComparedTasks * asker.Members);
        var compares = (hasChoice && shape.Neighbours is not { HasRegionWishes: true })
            || waiting is { Refusals.IsEmpty: false };
        if (!restarts && patientUntil <= now.At && !(compares && MayOpen(shape, asker, false, now))) return null;

        var auction = Open(shape, asker, comparesFirst: true, isSurplus: false);
        auction.PatientUntil = patientUntil;
        if (restarts) rules.Award(auction, restartsIn!.Value, now);
        return auction;
    }

    private DateTimeOffset PatientUntil(WaitingTask? waiting, in Asker asker, ImmutableArray<RegionId> able)
    {
        if (waiting?.Cause is not (AttemptEndCause.Preempted or AttemptEndCause.Resized)
            || state.Regions.CheckpointOf(asker) is not ({ } home, var bytes) || !CheckpointProfile.IsLarge(bytes))
        {
            return default;
        }

        var transfer = able.Add(state.Self).Remove(home).Min(to => state.Links.Cost(home, to, bytes).Seconds);
        return waiting.QueuedAt.AddSeconds(Math.Min(Patience * transfer, TimeSpan.SecondsPerDay));
    }

    private bool MayOpen(TaskShape shape, in Asker asker, bool isSurplus, Moment now) =>
        !Limits.IsFull && !state.Reservations.IsActive(asker.Task) && Limits.Allows(shape, asker, isSurplus, now)
        && !Limits.IsAboutToStart(asker, now) && !Able(shape, asker, now).IsEmpty;

    private Auction Open(TaskShape shape, in Asker asker, bool comparesFirst, bool isSurplus)
    {
        var failures = state.KeepsFailing(asker.Task, asker.Members) ? CrashLoop.Failures : 0;
        var moves = state.Queue.Find(asker.Task)?.MovesLeft;
        return rules.Open(asker.Task, shape, Adjust, comparesFirst);

        RunSpec Adjust(RunSpec run) => run with
        {
            Template = moves is { } left ? run.Template with { MaxMoves = Math.Max(0, left) } : run.Template,
            EarlyFailures = failures,
            Guest = new(null, isSurplus),
        };
    }

    /// <summary>A region that has sent the task back once may bid. One that does so again gets a pause.</summary>
    private ImmutableArray<RegionId> Able(TaskShape shape, in Asker asker, Moment now)
    {
        var closed = state.Refusals.ClosedTo(state.QueueUsage.Tree.NameOf(asker.Queue), shape.Team);
        for (var index = asker.Task.Index; index < asker.Task.Index + asker.Members; index++)
        {
            if (state.Queue.Find(new TaskId(asker.Task.Job, index)) is not { } member) continue;
            var refusals = state.Refusals.Standing(member, now).Where(one => one.Times > 1).Select(one => one.Region);
            closed = closed.AddRange(refusals);
        }

        closed = state.BadRegions.Avoid(closed, shape, asker.Task.Job, asker.Members);
        var (by, auction) = (asker, state.Auctions.GetValueOrDefault(asker.Task));
        return rules.Able(shape, asker.Members, closed, auction, () => bidder.IsRuledOut(shape, by, now), now);
    }

    private void Update(Auction auction, TaskShape shape, in Asker asker, int most, Moment now)
    {
        var waiting = state.Queue.Find(asker.Task);
        (auction.SeenIn, auction.Shape) = (_pass, shape);
        auction.NoteWork(asker.Since, state.Regions.CheckpointOf(asker with { Members = most }));
        rules.ReviewReservation(auction, isFirst: Limits.Ahead(shape, asker) is null);
        auction.Home.Renew(auction.Claim with
        {
            LastAttempt = waiting?.LastAttempt ?? 0,
            LeastMembers = asker.Members,
            MostMembers = most,
            Rank = state.Queue.LineOf(asker.Task)!.Rank,
            Done = state.WorkOf(asker.Task).Done,
            TransferSeconds = BidRanking.TransferSeconds(state, auction, state.Self),
            Cause = waiting?.Cause,
            Running = null,
        });
        var able = Able(shape, asker, now);
        if (auction.PatientUntil <= now.At || !IsWorthWaiting(auction, shape, asker, able))
        {
            auction.PatientUntil = default;
        }
        else
        {
            able = able.RemoveAll(region => region != auction.Checkpoint.Region);
            state.Agenda.WakeFor(auction.PatientUntil);
        }

        var reserved = state.Reservations.PreemptibleOf(asker.Task);
        if (rules.ReopenIfDelayed(auction, reserved?.StopAt, now) && reserved is { StopAt: not null })
        {
            commit.Amend(reserved with { AwaitsAward = true });
        }

        rules.Review(auction, rules.YieldToEarlier(auction, able, now), state.Reservations.IsActive(asker.Task), now);
    }

    /// <summary>Patience ends at maxWait, and when the region of the checkpoint expects no start within it.</summary>
    private bool IsWorthWaiting(Auction auction, TaskShape shape, in Asker asker, ImmutableArray<RegionId> able)
    {
        if (auction.Checkpoint.Region is not { } region || auction.Claim.Rank < 0) return false;
        if (!(region == state.Self ? bidder.CouldRun(shape, asker) : able.Contains(region))) return false;
        var bid = region == state.Self ? auction.Home.Bid : auction.Bids.GetValueOrDefault(region);
        return bid?.Kind != BidKind.Closed && (bid?.Kind != BidKind.Later || bid.Start <= auction.PatientUntil
            || state.QueueUsage.Tree.MaxWaitOf(asker.Queue) is not null);
    }
}
