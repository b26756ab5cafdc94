using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Placement.Filters;
using Lepton.Scheduling.Placement.Neighbours;
using Lepton.Scheduling.Placement.Renting;

namespace Lepton.Scheduling.Explaining;

/// <summary>What pools do for a task that finds no room, or why they do nothing.</summary>
internal static class PoolWords
{
    /// <summary>The verdict of a region's nodes, with what its pools add to it.</summary>
    public static Verdict AddTo(Verdict nodes, TaskShape shape, RegionId self, RentBook pools, int members = 1)
    {
        if (pools.IsEmpty || !shape.Allows(self) || !IsOfRoom(nodes.Reason)) return nodes;
        var hasNone = nodes.Reason is PendingReason.Unsatisfiable or PendingReason.NoEligibleNode;
        if (Of(shape, members, pools) is not { } words) return hasNone ? NoType(nodes, shape, self, pools) : nodes;
        var start = hasNone
            ? $"asked {Wording.Asked(shape.Demand)}; no node of {self} is ready for it"
            : nodes.Evidence;
        var reason = hasNone || words.Reason == PendingReason.BudgetExhausted ? words.Reason : nodes.Reason;

        // No end of a task frees a domain for the copies of a majority.
        var needsDomain = reason == PendingReason.SpreadImpossible && shape.Neighbours!.Musts.Any(one => one.IsLasting)
            && !pools.Awaited.ContainsKey((shape.Plain, members));
        return new(reason, $"{start}; {words.Evidence}", needsDomain ? nodes.Next : words.Next);
    }

    /// <summary>The verdict of another region's nodes, unless its pools change it.</summary>
    public static Verdict AddTo(Verdict nodes, TaskShape shape, Peer peer, int members = 1)
    {
        if (nodes.Reason is not (PendingReason.Unsatisfiable or PendingReason.NoEligibleNode)) return nodes;
        if (!PeerPools.CouldHold(peer, shape, members)) return nodes;
        if (NearWording.WithoutTarget(shape, peer.Region, census => census.In(peer.Region)) is { } alone) return alone;
        if (PeerPools.Against(peer, shape, members) is { } term)
        {
            var excludesItself = term.Kind != NearKind.Near && term.Census.In(peer.Region) == 0;
            return excludesItself ? nodes : NearWording.Against(term, peer);
        }

        if (PeerPools.IsOverBudget(peer, shape))
        {
            return new(
                PendingReason.BudgetExhausted,
                $"asked {Wording.Asked(shape.Demand)}; the pools of {peer.Region} have no budget for such a machine",
                "wait until the budget renews, or raise it: lepton pools");
        }

        var can = PeerPools.MayTake(peer, shape, members) ? "can rent a machine for it" : "can rent no more for it now";
        return new(
            PendingReason.InsufficientCapacity,
            $"asked {Wording.Asked(shape.Demand)}; a pool of {peer.Region} {can}",
            "wait, or look at the pools: lepton pools");
    }

    /// <summary>When the machines for a task are expected; null: none come, or their time is not known.</summary>
    public static StartEstimate? StartOf(TaskShape shape, int members, RentBook pools, DateTimeOffset now)
    {
        var coming = pools.Awaited.GetValueOrDefault((shape.Plain, members))?[^1]
            ?? (Cheapest(shape, members, pools) is { } open ? new ComingMachine(open, now) : null);
        if (coming is not { As: { IsAllocation: false, JoinsAfter: { } takes } }) return null;
        DateTimeOffset After(TimeSpan span) => coming.StartedAt + span > now ? coming.StartedAt + span : now;
        var latest = coming.As.Pool.JoinWithin > takes ? coming.As.Pool.JoinWithin : takes;
        return new StartEstimate(After(takes / 2), After(takes), After(latest));
    }

    private static bool IsOfRoom(PendingReason reason) => reason is PendingReason.Unsatisfiable
        or PendingReason.NoEligibleNode or PendingReason.InsufficientCapacity or PendingReason.Fragmented
        or PendingReason.GangIncomplete or PendingReason.SpreadImpossible;

    private static Verdict? Of(TaskShape shape, int members, RentBook pools)
    {
        const string wait = "wait for the machines: lepton pools";
        if (pools.Awaited.TryGetValue((shape.Plain, members), out var coming))
        {
            var last = coming.FindLast(one => one.PendingReason is not null) ?? coming[^1];
            var when = last.PendingReason ?? Takes(last.As, pools.At - last.StartedAt);
            return new(
                PendingReason.InsufficientCapacity,
                $"pool {last.As.Pool.Name} starts {Wording.Count(coming.Count, "machine")} for such tasks "
                + $"({last.As.Offer}), {when}",
                wait);
        }

        if (shape.RolesOf(members).MaxBy(role => role.Size) is { } most) (shape, members) = (most.Shape, most.Count);
        if (Cheapest(shape, members, pools) is { } open)
        {
            var (count, left) = (open.MachinesFor(shape, members), PoolLimitWords.Left(pools.LimitsOf(open)));
            var when = open.IsAllocation ? "after a wait in Slurm's queue" : Takes(open, TimeSpan.Zero);
            return new(
                PendingReason.InsufficientCapacity,
                $"pool {open.Pool.Name} can rent {Wording.Count(count, "machine")} ({open.Offer}) for "
                + $"{TeamBudget.Usd(count * open.UsdMicrosPerHour)} an hour, {when}"
                + (left is null ? "" : $"; it has {left}"),
                wait);
        }

        if (pools.Replacing is var (claimed, pool, machines) && claimed.Equals(shape.Plain))
        {
            return new(
                PendingReason.InsufficientCapacity,
                $"pool {pool} is full, and drains {Wording.Count(machines.Count, "machine")} to rent for such tasks: "
                + string.Join(", ", machines.Take(3)),
                wait);
        }

        var bars = pools.Fitting(shape)
            .Select(one => PoolLimitWords.WhyNot(
                pools.LimitsOf(one), one.Offer, one.MachinesFor(shape, members), one.UsdMicrosPerHour)!)
            .DistinctBy(bar => bar.Evidence).ToList();
        return bars.Count == 0 ? null : new(
            bars.All(bar => bar.Reason == bars[0].Reason) ? bars[0].Reason : PendingReason.InsufficientCapacity,
            string.Join("; ", bars.Take(3).Select(bar => bar.Evidence)),
            bars[0].Next);
    }

    private static RentableNode? Cheapest(TaskShape shape, int members, RentBook pools) => pools.Fitting(shape)
        .Where(one => pools.LimitsOf(one).Allows(one.Offer, one.MachinesFor(shape, members), one.UsdMicrosPerHour))
        .MinBy(one => one.MachinesFor(shape, members) * one.UsdMicrosPerHour);

    private static string Takes(RentableNode node, TimeSpan waited) =>
        node.JoinsAfter - waited is { Ticks: > 0 } left
            ? $"ready in about {Rounded(left)}"
            : $"ready within {Rounded(node.Pool.JoinWithin - waited)}";

    private static string Rounded(TimeSpan span) =>
        Wording.Seconds(TimeSpan.FromSeconds(Math.Ceiling(span.TotalSeconds)));

    private static Verdict NoType(Verdict nodes, TaskShape shape, RegionId self, RentBook pools)
    {
        if (shape.Offers is not null && pools.Fitting(shape.Renting(null)).Length > 0)
        {
            return new(
                PendingReason.PriceAboveLimit,
                $"asked {Wording.Asked(shape.Demand)}; its deadline still allows cheaper machines than those of {self}",
                "give it an earlier deadline, or set spot: never");
        }

        if (pools.All.Where(o => NodeFit.IsLargeEnough(shape, o.Node)).ToList() is [var first, ..] large
            && large.TrueForAll(o => o.Node.Spec?.Takes(shape.Team) == false))
        {
            return nodes with
            {
                Evidence = $"{nodes.Evidence}; pool {first.Pool.Name} takes no tasks of team {shape.Team}",
                Next = [$"ask an operator to add {shape.Team} to `teams` of that pool"],
            };
        }

        var types = pools.All.DistinctBy(o => o.Offer.Type).Take(3).Select(o => $"{o.Offer.Type} has {Has(o)}");
        var none = $"no machine type of the pools of {self} could run it ({string.Join("; ", types)})";
        var lacksTime = pools.All
            .Any(o => NodeFit.IsLargeEnough(shape, o.Node) && EndsInTime.IsTooShort(shape, o.Node));
        return nodes with
        {
            Evidence = $"{nodes.Evidence}; {none}",
            Next = lacksTime ? [EndsInTime.Help] : [.. nodes.Next, "add a machine type for it to a pool"],
        };
    }

    private static string Has(RentableNode one) => one.Node.Total + string.Concat(
        one.Node.Devices.Groups.Select(group => $", {group.Devices.Length} {group.Looks.Model}"))
        + (one.Node.TimeLeft is { } time ? $", for a timeLimit of up to {Wording.Seconds(time)}" : "");
}
