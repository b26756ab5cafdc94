using Lepton.Model;
using Lepton.Scheduling.Estimation;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Queueing.Spot;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Regions.State;

/// <summary>Reads from the state what <see cref="SpotPolicy"/> needs to know of a group, for one moment.</summary>
/// <remarks>
/// A task must leave time for the tasks of its array that cannot run beside it on demand, and for the steps that
/// depend on it. Cost: O(placed tasks) once, O(nodes + offers) for each shape, and O(groups) for each group.
/// </remarks>
internal sealed class SpotPlans(ISearchesView state, Moment now)
{
    private readonly Dictionary<(TaskShape, string Queue, int Members, int Together, object?), SpotSupply> _shared = [];
    private readonly Dictionary<FreshGroup, SpotSupply> _supplies = [];
    private readonly Dictionary<FreshGroup, DateTimeOffset?> _ends = [];
    private readonly Dictionary<FreshGroup, SpotFunds> _funds = [];

    /// <summary>The placed tasks of each own job.</summary>
    private ILookup<JobId, PlacedTask> Placed => field ??= state.Placed.Values
        .Where(placed => placed.Task.Owner == state.Self).ToLookup(placed => placed.Task.Job);

    public static int MembersOf(FreshGroup group) => Math.Max(1, group.Group.Template.GangLeast);

    /// <summary>The tasks or gangs of a group that have not ended.</summary>
    public static int OpenOf(FreshGroup group) =>
        Math.Max(1, (group.Group.Count - group.Settled) / Math.Max(1, group.Group.Template.GangSize));

    public static List<WaitingTask> AgainOf(FreshGroup group) =>
        [.. group.Owner.Line?.Again.Values.Where(task => group.Group.Contains(task.Task.Index)) ?? []];

    /// <summary>Whether a deadline, its own or that of a later step, chooses the group's machines.</summary>
    public bool Decides(FreshGroup group) =>
        (group.Group.Template.Spot == SpotChoice.Allow || group.Owner.Spec.Quote is not null)
        && EndOf(group) != DateTimeOffset.MaxValue;

    public IEnumerable<PlacedTask> PlacedOf(QueuedJob job) => Placed[job.Job].OrderBy(placed => placed.Task);

    /// <summary>The members of each running task or gang of a group.</summary>
    public IEnumerable<List<PlacedTask>> RunningOf(FreshGroup group) => PlacedOf(group.Owner)
        .Where(placed => !placed.IsSetup && group.Group.Contains(placed.Task.Index))
        .GroupBy(placed => placed.Gang?.First ?? placed.Task.Index, (_, members) => members.ToList());

    public SpotSupply SupplyOf(FreshGroup group)
    {
        if (_supplies.TryGetValue(group, out var known)) return known;
        var (job, members) = (group.Owner, MembersOf(group));
        var raised = job.Line?.Again.Values.FirstOrDefault(task => group.Group.Contains(task.Task.Index));
        var shape = group.ShapeBeforeChoice(group.Group.Template.IsGang ? group.Group.First
            : raised?.Task.Index ?? group.Group.First);
        shape = state.Neighbours.Among(shape, job.Spec.Tenant, job.Job, group.Group.Template);
        var work = new Workload(group.Learns, group.Group.Template, WorkDone.None);
        var closed = state.BadRegions.Avoid(
            state.Refusals.ClosedTo(job.Spec.Queue, job.Spec.Tenant), shape, job.Job, members).AddRange(Unfit(group));
        var isOwn = !closed.IsEmpty || shape.Neighbours is not null || state.Ranking.MayRank(work);
        var key = (shape, job.Spec.Queue, members, LanesOf(group), isOwn ? group : null);
        if (!_shared.TryGetValue(key, out var supply))
        {
            var regions = shape.Allowed.Except(closed).Where(region => IsOpen(region, shape, job, members)).ToList();

            // Tasks whose inputs lie in several regions may not all be able to use one region's machines.
            var offers = group.OnlyShape is null && !shape.HasRoles
                ? []
                : new FleetOffers(state, shape, work, members, LanesOf(group), now).In(regions);
            supply = _shared[key] = SpotSupply.Of(state, shape, members, regions, offers);
        }

        return _supplies[group] = supply;
    }

    /// <summary>Null: the run time that the unit, or a step after it, has left is not known.</summary>
    public SpotPolicy? PolicyOf(SpotUnit unit)
    {
        var group = unit.Group;
        if (DeadlineOf(group) is not { } deadline || WorkOf(unit) is not { } work) return null;
        var (pauses, offers) = (group.Owner.Spot?.Pauses, new List<SpotOffer>());
        foreach (var offer in SupplyOf(group).Offers)
        {
            var pause = pauses?.GetValueOrDefault(offer.Id) ?? default;
            if (pause.Until <= now.At) offers.Add(offer);
            else if (!pause.IsRefused) offers.Add(offer with { IsOpen = false });
        }

        return new(deadline, offers, Carry, work with { Funds = FundsOf(group) }, now.At);

        TransferCost Carry(RegionId from, RegionId to) =>
            TransferCost.Of(state.Links.Cost(from, to, unit.Checkpoint.Bytes));
    }

    /// <summary>The offer of the machine that a placed task has or waits for; null: it is of no known one.</summary>
    public SpotOffer? OfferOf(FreshGroup group, PlacedTask placed)
    {
        var named = placed.Template.Offers?.Rents.FirstOrDefault(offer => offer.Region == placed.Region)?.Offer;
        var machine = placed.Region == state.Self ? MachineOffer.Of(placed.EntryIn(state.Ledger)?.Spec)
            : placed.Cost.Rate is { } rate ? rate.Offer ?? (rate.Rent is null ? null : named)
            : named?.Market == Market.Spot && placed.Template.Offers!.WaitsThere ? null
            : named;
        return SupplyOf(group).Offers.Find(offer => offer.Machines.Any(one => one.Covers(placed.Region, machine)));
    }

    public SpotWork? WorkOf(SpotUnit unit) => SpotWork.Of(
        EstimateOf(unit.Group), unit.Kept, unit.Reported, EndOf(unit.Group) - unit.Group.Owner.SubmittedAt) is { } work
        ? work with
        {
            CheckpointIn = unit.Checkpoint.Region,
            HasSpotNodes = SupplyOf(unit.Group).SpotNodes > 0
                && (unit.Group.OnlyShape is not null || !SupplyOf(unit.Group).HasOtherNodes),
            HasOtherNodes = SupplyOf(unit.Group).HasOtherNodes,
        }
        : null;

    /// <summary>Null: the run time of the group, or of a step after it, is not known.</summary>
    public SpotDeadline? DeadlineOf(FreshGroup group) =>
        EndOf(group) is { } end && end != DateTimeOffset.MaxValue && SpanOf(group, without: 1) is { } others
            ? new SpotDeadline(end - others, RestartOf(group), group.Group.Template.CheckpointEvery)
            : null;

    /// <summary>The share of so much money, and of the work that is left, for each unit that runs at a time.</summary>
    public SpotFunds Share(FreshGroup group, double usd, TimeSpan kept)
    {
        var lanes = Math.Clamp(SupplyOf(group).Rented, 1, LanesOf(group));
        var seconds = ((EstimateOf(group)?.TotalSeconds ?? 0) * OpenOf(group)) - kept.TotalSeconds;
        var work = TimeSpan.FromSeconds(Math.Clamp(seconds / lanes, 0, int.MaxValue));
        return new(usd / lanes, work, SupplyOf(group).PriceOfWidth(lanes));
    }

    /// <summary>
    /// Similar runs only raise the spec's estimate, because what is learned from a task that resumed is too short.
    /// </summary>
    public TimeSpan? EstimateOf(FreshGroup group) =>
        state.RunTimes.EstimateOf(group, now) is { Basis: <= EstimateBasis.SameClass } learned
        && learned.High > group.Group.Template.ExpectedRun
            ? learned.High
            : group.Group.Template.ExpectedRun;

    public TimeSpan RestartOf(FreshGroup group) =>
        SpotDeadline.RestartOf(group.Group.Template.Grace, SupplyOf(group).JoinWithin)
        + (group.Owner.Spot?.TransferTime ?? TimeSpan.Zero);

    /// <summary>How many tasks or gangs of a group its spec lets run at a time.</summary>
    public static int LanesOf(FreshGroup group) => Math.Min(
        OpenOf(group),
        group.Owner.Spec.Parallelism is > 0 and var most ? Math.Max(1, most / MembersOf(group)) : int.MaxValue);

    private bool IsOpen(RegionId region, TaskShape shape, QueuedJob job, int members) => region == state.Self
        ? !state.Admission.IsClosedTo(shape) && (state.QueueUsage.Find(job.Spec.Queue) is not (>= 0 and var queue)
            || state.Admission.Beyond(shape, queue, members) is null)
        : state.Peers.Find(region) is { Summary: not null };

    /// <summary>The regions that have sent a task of the group back because they could never run it.</summary>
    private IEnumerable<RegionId> Unfit(FreshGroup group) => AgainOf(group)
        .SelectMany(task => state.Refusals.Standing(task, now))
        .Where(refusal => refusal.FitsNever).Select(refusal => refusal.Region).Distinct();

    private SpotFunds? FundsOf(FreshGroup group)
    {
        if (group.Owner is not { Spec.Quote: { } quote, Spot.Meter: { } meter } job) return null;
        if (_funds.TryGetValue(group, out var known)) return known;
        var (number, size) = (job.NumberOf(group), Math.Max(1, group.Group.Template.GangSize));
        var waiting = AgainOf(group).GroupBy(task => (task.Task.Index - group.Group.First) / size)
            .Select(members => members.Max(task => job.Spot.KeptOf(task.Task.Index)));
        var kept = RunningOf(group).Select(members => SpotUnit.Running(group, members, now.At).Kept).Concat(waiting)
            .Sum(time => Math.Min(time.TotalSeconds, EstimateOf(group)?.TotalSeconds ?? 0));
        var usd = (quote.Ceilings[number] / 1e6) - meter.UsdOf(number, now.At);
        return _funds[group] = Share(group, usd, TimeSpan.FromSeconds(kept));
    }

    /// <summary>When all tasks of the group must have ended; null: a later step has no estimate.</summary>
    private DateTimeOffset? EndOf(FreshGroup group)
    {
        if (_ends.TryGetValue(group, out var known)) return known;
        DateTimeOffset? end = group.Group.Template.Due ?? DateTimeOffset.MaxValue;
        foreach (var next in group.Owner.Groups)
        {
            if (!next.Group.DependsOn.OrEmpty().Contains(group.Name)) continue;
            var last = EndOf(next);
            if (last == DateTimeOffset.MaxValue) continue;
            var begin = last - SpanOf(next, without: 0);
            if (begin is null || begin < end) end = begin;
        }

        // Many long steps would leave the calendar.
        return _ends[group] = end < DateTimeOffset.UnixEpoch ? DateTimeOffset.UnixEpoch : end;
    }

    /// <summary>How long the group's open tasks take on demand, in rounds of as many as one region runs.</summary>
    /// <remarks>Their estimate may be too low as well.</remarks>
    /// <param name="without">Rounds that are not counted.</param>
    private TimeSpan? SpanOf(FreshGroup group, int without)
    {
        long width = LanesOf(group);
        if (SupplyOf(group).OnDemand.DefaultIfEmpty().Max() is > 0 and var room) width = Math.Min(width, room);
        if (group.Elastic is { } range) width = Math.Clamp(range.Min, 1, width);
        var rounds = Math.Max(0, ((OpenOf(group) + width - 1) / width) - without);

        // A span of centuries would leave the calendar.
        var seconds = ((EstimateOf(group) * (1 + SpotWork.Error)) + RestartOf(group))?.TotalSeconds * rounds;
        return seconds is { } known ? TimeSpan.FromSeconds(Math.Min(known, int.MaxValue)) : null;
    }
}
