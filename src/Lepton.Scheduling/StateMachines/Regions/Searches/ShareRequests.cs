using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Explaining;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Gates;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Searches;

/// <summary>Describes the work that waits for fleet quota, and how the region's nodes would take it.</summary>
/// <remarks>It asks the search for victims, with the guarantees of the whole fleet and without its limits.</remarks>
internal sealed class ShareRequests(ISearchesView state, RegionSearches searches)
{
    /// <summary>So many jobs of a queue are reported.</summary>
    private const int MostJobs = 256;

    /// <summary>So many tasks of a request are tried. If all fit, the capacity says how many more do.</summary>
    private const int MostTasks = 64;

    /// <summary>Each waiting task is offered so many sets of victims, because other work may take the first.</summary>
    private const int SetsOfTask = 4;

    /// <summary>The queues share so many steps of search. Later requests of a queue get no offer.</summary>
    private const long MostSteps = 400_000;

    private readonly QueueUsage _usage = state.QueueUsage;

    public ImmutableArray<ShareRequest> All(ShareUses uses, Moment now)
    {
        var all = ImmutableArray.CreateBuilder<ShareRequest>();
        var reserved = uses.Reservations.CountBy(reservation => reservation.Owner.Job).ToDictionary();
        var started = state.Placed.Values.AggregateBy(
            placed => placed.Task.Job, DateTimeOffset.MinValue, (last, one) => one.Since > last ? one.Since : last)
            .ToDictionary();
        QuotaBook? quotas = null;
        var queues = _usage.Tree.Queues.Where(uses.TakesPart).ToList();
        searches.Victims.BeginPass(now);
        foreach (var queue in queues)
        {
            var known = new Dictionary<(Wait, int Priority), ImmutableArray<ShareOffer>>();
            var steps = MostSteps / queues.Count;
            var lines = (state.Queue.LinesOf(_usage.Tree.NameOf(queue))?.Rows ?? [])
                .Where(line => line is not { Count: 0, Claims: null } || line.Own?.IsElastic == true).Take(MostJobs);
            foreach (var line in lines)
            {
                foreach (var same in WaitsOf(line, now).GroupBy(one => (one.Group, one.IsSurplus)))
                {
                    var (first, offers) = (same.First(), ImmutableArray<ShareOffer>.Empty);
                    var asker = Askers.Of(state, first.Task, now) with { Members = first.Members };
                    if (asker.Queue != queue) continue;
                    var (count, job) = (same.Sum(one => one.Count), line.Key.Job);
                    foreach (var one in same.DistinctBy(one => one.Shape).Where(_ => steps > 0))
                    {
                        var wait = one with { Task = default, Group = "", Count = Math.Min(count, MostTasks) };
                        var key = (wait, asker.Priority);
                        if (!known.TryGetValue(key, out var more))
                        {
                            quotas ??= WithoutLimits();
                            known[key] = more = Offers(wait, asker, quotas, uses, ref steps, now);
                        }

                        offers = offers.AddRange(more);
                    }

                    var reservedCount = Math.Min(count, reserved.GetValueOrDefault(job));
                    reserved[job] = reserved.GetValueOrDefault(job) - reservedCount;
                    all.Add(new(first.Task, first.Group, line.Queue, line.Key.Priority, line.Key.SubmittedAt, count)
                    {
                        Rank = line.Rank,
                        Since = asker.Since,
                        LastStart = started.GetValueOrDefault(job),
                        IsFirm = first.Shape.IsFirm,
                        IsSurplus = first.IsSurplus,
                        Held = reservedCount,
                        Reserves = same.Any(one => MayReserve(one.Task)),
                        Offers = offers,
                    });
                }
            }
        }

        return all.ToImmutable();
    }

    private bool MayReserve(TaskId task) =>
        (state.Auctions.GetValueOrDefault(task)?.RightsOf(state.Self)
            ?? state.Claims.All.GetValueOrDefault(task)?.Claim.Rights ?? ClaimRights.All).HasFlag(ClaimRights.Reserve);

    private IEnumerable<Wait> WaitsOf(QueueLine line, Moment now)
    {
        foreach (var wait in new CapacityWaits(state).In(line, now))
        {
            var (first, _, tasks, isGang) = wait;
            var group = (first.Group?.Template ?? first.Waiting!.Run!.Template).Group;
            yield return new(first.Id, group, wait.Among(state), isGang ? tasks : 1, isGang ? 1 : tasks, false);
        }

        foreach (var entry in line.Claims?.Values.AsEnumerable() ?? [])
        {
            var run = entry.Run!;
            var among = state.Neighbours.Among(entry);
            yield return new(entry.Task, run.Template.Group, among, entry.Claim!.LeastMembers, 1, run.IsSurplus);
        }

        foreach (var group in line.Own?.Groups.Where(one => one is { UnderWay: > 0, Template.Elastic: not null }) ?? [])
        {
            var more = Math.Min(group.Template.Elastic!.Max, group.Group.Count - group.Settled) - group.UnderWay;
            var first = new TaskId(line.Key.Job, group.Group.First);
            if (more > 0) yield return new(first, group.Template.Group, group.ShapeOf(first.Index), 1, more, true);
        }
    }

    /// <summary>The quotas of one region with the whole fleet's work, without the limits that move.</summary>
    private QuotaBook WithoutLimits()
    {
        var lifted = state.FleetShares.Layout!.Shares.Where(one => one is { Total: > 0, Quota.Role: ShareRole.Limit })
            .Select(one => new ShareAmount(one.Quota, QuotaBook.Unlimited / 4));
        return state.FleetShares.WholeQuotas([.. lifted]);
    }

    private ImmutableArray<ShareOffer> Offers(
        Wait wait, Asker asker, QuotaBook quotas, ShareUses uses, ref long steps, Moment now)
    {
        var shape = wait.Shape;
        if (!shape.Allows(state.Self) || state.Admission.IsClosedTo(shape)) return [];
        if (ShareReach.Against(state, shape, asker.Queue, asker.Members) is not null) return [];
        if (NearWording.WithoutTarget(shape, state.Self, census => census.Here) is not null) return [];
        var canRent = state.Ledger.Rentable.CanPayFor(shape, asker.Members) && !wait.IsSurplus;
        if (!state.Models.CouldRunOnReady(shape, asker.Members)) return canRent ? ToRent(shape, asker, uses) : [];
        var offers = ImmutableArray.CreateBuilder<ShareOffer>();
        if (state.HasElastic()) searches.Victims.BeginPass(now);      // A search uses up the surplus that it takes.
        foreach (var (_, amounts, search) in searches.Victims.OpenWith(quotas, shape, asker, wait.IsSurplus))
        {
            var (free, victims) = (0, ImmutableArray.CreateBuilder<ImmutableArray<ShareUse>>());
            var charged = new List<(int Queue, long[] Amounts)>();
            while (free + victims.Count < MostTasks && victims.Count / SetsOfTask < wait.Count
                && search.Find() is { } found)
            {
                if (found.Tasks.Count == 0 && victims.Count == 0) free++;
                else victims.Add([.. found.Tasks.Select(one => uses.Of(one, found.Surplus.Contains(one.Task), now))]);
                search.Advance();
                var from = charged.Count;
                charged.AddRange(found.Tasks.Select(one => (one.Queue, Amounts.Times(one.Amounts, -1))));
                charged.Add((asker.Queue, amounts));
                foreach (var (queue, change) in charged.Skip(from)) quotas.Charge(queue, change);
            }

            foreach (var (queue, change) in charged) quotas.Release(queue, change);
            steps -= search.Steps + state.Placed.Here;
            offers.Add(new(uses.AmountsOf(amounts), free == MostTasks ? int.MaxValue : free, victims.ToImmutable())
            {
                CanRent = canRent,
            });
        }

        return offers.Count > 0 || !canRent ? offers.ToImmutable() : ToRent(shape, asker, uses);
    }

    /// <summary>No node need have the model of a machine yet, and that model may have a quota.</summary>
    private ImmutableArray<ShareOffer> ToRent(TaskShape shape, Asker asker, ShareUses uses)
    {
        var charges = state.Models.WithRentable(shape)
            .Where(model => shape is { NeedsDevices: true, HasRoles: false }
                && state.Ledger.Rentable.Fitting(model.Narrow(shape)).Length > 0)
            .Select(model => Amounts.Times(model.Amounts, asker.Members))
            .DefaultIfEmpty(state.Admission.Charges(shape, asker.Queue, asker.Members).First());
        return [.. charges.Select(charge => new ShareOffer(uses.AmountsOf(charge), 0, []) { CanRent = true })];
    }

    private readonly record struct Wait(
        TaskId Task, string Group, TaskShape Shape, int Members, int Count, bool IsSurplus);
}
