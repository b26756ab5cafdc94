using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Placement.Renting;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Queueing.FairShare;

namespace Lepton.Scheduling.Explaining;

/// <summary>What another region's summary says to a shape: as old as the picture.</summary>
/// <remarks>A summary can only rule work out. Whether it can run there, the region says in its bid.</remarks>
internal static class OtherRegion
{
    public static (Verdict Verdict, RegionVerdict Region) Judge(
        TaskShape shape, Peer peer, PeerBook peers, DateTimeOffset now, string? queue = null, int members = 1)
    {
        var verdict = shape.RolesOf(members).Select(role => OfRole(role, peer, peers, now)).MaxBy(Explainer.TierOf)!;
        if (shape.Differ(members) && !verdict.IsLasting && HasNodes(peer, peers, now)
            && !shape.RolesOf(members).Any(role => PeerPools.CouldHold(peer, role.Shape))
            && !PeerBook.CouldHoldRoles(peer.Summary!, shape, members))
        {
            verdict = new(
                PendingReason.Unsatisfiable,
                $"{Wording.Count(peer.Summary!.Nodes, "node")} of {peer.Region} cannot hold all roles together",
                "ask for fewer members, or less for each");
        }

        if (members > 1 && verdict.Reason == PendingReason.BehindInQueue
            && !peers.MayTake(peer, shape, members, [], now)
            && !(shape is { NeedsDevices: true, HasRoles: false } && peers.MayTakeMixed(peer, shape, members, [], now)))
        {
            verdict = new(
                PendingReason.GangIncomplete,
                $"asked {members} members at the same time; not all of them fit in what {peer.Region} reported free "
                + $"{Wording.Seconds(now - peer.HeardAt)} ago",
                "wait for capacity, or ask for fewer members, or less for each");
        }

        if (!Explainer.IsForGood(verdict.Reason) && peers.IsReachable(peer, now) && peer.HoldOf(shape.Team) is { } team)
        {
            verdict = BudgetWords.Held(team, peer.Region);
        }

        if (!Explainer.IsForGood(verdict.Reason) && peers.IsReachable(peer, now) && peer.Summary is { } summary)
        {
            verdict = MemoryWording.AddTo(verdict, shape, summary);
            var isAvoided = summary.Quarantine?.Excludes(shape.Team) == true && shape.Allowed.Length > 1;
            if (isAvoided) verdict = BrokenRegionWords.StartsFail(peer.Region, summary.Quarantine!.Until!.Value);
            var full = summary.DiskHold;
            if (full?.Holds(shape.Team) == true) verdict = DiskWords.Held(peer.Region, full, shape.Team);
            if (summary.StoreTrouble is { } why) verdict = BrokenRegionWords.StoreFails(peer.Region, why);
        }

        if (!Explainer.IsForGood(verdict.Reason) && peer.Summary is { IsEvacuated: true })
        {
            verdict = EvacuationWords.Held(peer.Region, peer.Summary.Nodes);
        }

        if (queue is not null && shape.Allows(peer.Region) && OpenQueueList.Refuses(peer.Summary, queue, shape.Team))
        {
            verdict = new(
                PendingReason.Misconfigured,
                $"region {peer.Region} has no queue {queue} that takes tasks of team {shape.Team}",
                "name another queue, or configure this one there");
        }

        var nodes = peer.Summary?.Nodes ?? 0;
        return (verdict, new RegionVerdict(peer.Region, verdict.Reason, verdict.Evidence, nodes, 0, [], now - peer.HeardAt));
    }

    /// <summary>Its summary shows room, and the region itself knows better.</summary>
    public static Verdict SentBack(Refusal refusal) => new(
        refusal.FitsNever ? PendingReason.Unsatisfiable
        : refusal.Reason == SendBackReason.OverBudget ? PendingReason.BudgetExhausted
        : refusal.Reason == SendBackReason.OverQuota ? PendingReason.QuotaExceeded
        : PendingReason.NoEligibleNode,
        $"{refusal.Region} has sent it back{(refusal.Why.Length > 0 ? $": {refusal.Why.TrimEnd('.')}" : "")}",
        refusal.FitsNever
            ? "change what the task asks, or add a node that can run it"
            : $"wait: {refusal.Region} is asked again at {Wording.Time(refusal.Until)} at the latest",
        RegionAdvice.AllowOthers);

    /// <summary>Its summary shows capacity, and its bid declines without a cause.</summary>
    public static Verdict Declined(RegionId region) => new(
        PendingReason.NoEligibleNode,
        $"{region} has free capacity, but answers that it cannot run the task",
        $"ask {region} for the cause: lepton submit --dry-run");

    private static bool HasNodes(Peer peer, PeerBook peers, DateTimeOffset now) =>
        peers.IsReachable(peer, now) && peer.Summary!.Total != Capacity.Zero;

    private static Verdict OfRole(RoleShape role, Peer peer, PeerBook peers, DateTimeOffset now)
    {
        var (shape, verdict) = (role.Shape, Reason(role.Shape, peer, peers, now));
        if (role.Count > 1 && !verdict.IsLasting && HasNodes(peer, peers, now)
            && PeerBook.MostOf(peer, shape) is var most && most < role.Count)
        {
            verdict = new(
                PendingReason.Unsatisfiable,
                $"asked {role.Count} members of {Wording.Asked(shape.Demand)} at the same time; "
                + $"{Wording.NodesHold(peer.Summary!.Nodes, peer.Region)} at most {most}",
                "ask for fewer members, or less for each");
        }

        verdict = PoolWords.AddTo(verdict, shape, peer, role.Count);
        var isOfRole = role.Name != "" && verdict.Reason == PendingReason.Unsatisfiable;
        return isOfRole ? verdict with { Evidence = $"role {role.Name}: {verdict.Evidence}" } : verdict;
    }

    private static Verdict Reason(TaskShape shape, Peer peer, PeerBook peers, DateTimeOffset now)
    {
        var asked = Wording.Asked(shape.Demand);
        var age = Wording.Seconds(now - peer.HeardAt);
        if (shape.Residency is { } residency && !residency.Allows(peer.Region)) return OwnRegion.Outside(residency, peer.Region);
        if (!shape.Allows(peer.Region))
        {
            return shape.PinnedTo is { } pin
                ? new(PendingReason.RegionNotAllowed, $"its input is a file in {pin}", "move the input to a store that other regions can read")
                : OwnRegion.NotWithData(shape, peer.Region)
                    ?? new(
                        PendingReason.RegionNotAllowed,
                        OwnRegion.OnlyIn(shape),
                        $"add {peer.Region} to the regions of the task");
        }

        if (!peers.IsReachable(peer, now) || peer.Summary is not { } summary)
        {
            var contact = peer.WasHeard ? $"last seen {age} ago" : $"not seen since this region started {age} ago";
            return new(
                PendingReason.RegionUnreachable,
                $"region {peer.Region} {contact}; limit {Wording.Seconds(peers.SilentAfter)}",
                "wait for contact",
                RegionAdvice.AllowOthers);
        }

        // What joins later may have anything: such a region rules nothing out.
        if (summary.Total == Capacity.Zero)
        {
            return new(
                PendingReason.NoEligibleNode,
                $"asked {asked}; region {peer.Region} has no node that has reported its size",
                "wait for its nodes, or start an agent there");
        }

        if (AbilityWording.Against(shape.Rules.Needs, summary) is { } unable) return unable;
        if (!shape.Rules.MayEnforceIn(summary))
        {
            return new(
                PendingReason.Unsatisfiable,
                $"asked nodes with isolation: {IsolationText.Of(shape.Rules.Isolation)}; the {Wording.Count(summary.Nodes, "node")} of {peer.Region} enforce {string.Join(" or ", summary.Isolations.Select(IsolationText.Of))}",
                RuleWording.HelpIsolation(shape.Rules));
        }

        if (shape.Neighbours?.Against(peer) is { } term) return NearWording.Against(term, peer);
        if (!shape.Spot.MayRunIn(summary))
        {
            var has = summary.HasSpot ? "only" : "no";
            var help = new Placement.Filters.SpotMarket().Words(shape).Help;
            return new(PendingReason.Unsatisfiable, $"region {peer.Region} has {has} spot nodes", help);
        }

        if (!PeerBook.HasNodesFor(peer, shape))
        {
            return new(
                PendingReason.Unsatisfiable,
                $"asked {RuleWording.Nodes(shape.Rules)}; {Wording.Count(summary.Nodes, "node")} of {peer.Region}: {RuleWording.Why(shape.Rules, summary)}",
                "change what the task asks of nodes or tolerates, or start an agent with such labels (--label) or without taints");
        }

        if (!PeerBook.HasDevices(summary, shape.Demand))
        {
            return new(
                PendingReason.Unsatisfiable,
                $"asked {asked}; {peer.Region} has {DeviceWording.Pools(summary, shape.Demand, free: false)}",
                "ask for devices that the region has, or for fewer");
        }

        if (!PeerBook.CouldEverFit(peer, shape.Demand))
        {
            return new(
                PendingReason.Unsatisfiable,
                $"asked {asked}; the nearest of {Wording.Count(summary.Nodes, "node")} of {peer.Region} has {NodeSizes.Nearest(summary, shape.Demand.Capacity)} in all",
                Wording.Shrink(shape.Demand, NodeSizes.Nearest(summary, shape.Demand.Capacity)));
        }

        if ((shape.PinnedTo == peer.Region && !peers.TakesPinned(peer, shape.Demand, now))
            || PeerBook.HasEnoughToBuildFor(peer, shape))
        {
            return new(
                PendingReason.InsufficientCapacity,
                $"asked {asked}; {peer.Delegated} is delegated to {peer.Region} already, limit {PeerBook.PinnedLimit(peer)}",
                "wait until a task ends there");
        }

        if (shape.PinnedTo != peer.Region && summary.ReadyNodes == 0)
        {
            return new(PendingReason.NoEligibleNode, $"asked {asked}; 0 of {Wording.Count(summary.Nodes, "node")} of {peer.Region} are ready", "wait for the nodes");
        }

        if (shape.PinnedTo != peer.Region && !PeerBook.HasDevicesFree(peer, shape.Demand))
        {
            return new(
                PendingReason.InsufficientCapacity,
                $"asked {asked}; {peer.Region} has {DeviceWording.Pools(summary, shape.Demand, free: true)} as "
                + $"reported {age} ago",
                "wait until a task ends, or ask for fewer or other devices");
        }

        return shape.PinnedTo == peer.Region || peers.HasRoom(peer, shape.Demand, now)
            ? new(
                PendingReason.BehindInQueue, $"asked {asked}; {peer.Region} has {peer.Free} free as reported {age} ago",
                "nothing: it is placed in the order of the queue")
            : new(
                PendingReason.InsufficientCapacity,
                $"asked {asked}; {peer.Region} has {peer.Free} free of {summary.Total} as reported {age} ago",
                "wait until a task ends, or ask for less");
    }
}
