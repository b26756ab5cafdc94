using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Placement.Renting;
using Lepton.Scheduling.Queueing;

namespace Lepton.Scheduling.Explaining;

/// <summary>Why a task that could be placed is not: the verdict of every region of the fleet, and the one that counts.</summary>
/// <remarks>
/// The dominant reason is that of the allowed region with the earliest estimated start; a region that says it has room now counts as now. After those come
/// regions that answer and know no start, then silent ones, then those where it never can. Ties go by <see cref="Soonest"/>, to the own region, by name.
/// A fleet quota holds in all regions, so it counts as now where it keeps a task from free capacity, or is used up.
/// </remarks>
internal static class Explainer
{
    /// <summary>Nearest to a start first: tiers from the last to the first, as far as regions give them.</summary>
    private static readonly ImmutableArray<PendingReason> Soonest =
    [
        PendingReason.BehindInQueue,
        PendingReason.InsufficientCapacity,
        PendingReason.Fragmented,
        PendingReason.GangIncomplete,
        PendingReason.SpreadImpossible,
        PendingReason.QuotaExceeded,
        PendingReason.BudgetExhausted,
        PendingReason.PriceAboveLimit,
        PendingReason.NoEligibleNode,
        PendingReason.DiskFull,
        PendingReason.OnHold,
        PendingReason.RegionUnreachable,
        PendingReason.Unsatisfiable,
        PendingReason.Misconfigured,
    ];

    /// <param name="start">When it would start in the own region, as far as anybody knows; asked only where it decides.</param>
    /// <param name="refusals">What regions have said that sent it back.</param>
    /// <param name="causeIn">What a region has found itself, by its trial placement or in its bid.</param>
    public static (Verdict Dominant, ImmutableArray<RegionVerdict> Regions) Judge(
        TaskShape shape,
        RegionId self,
        NodeLedger ledger,
        PeerBook peers,
        DateTimeOffset now,
        Verdict? quota = null,
        Func<DateTimeOffset?>? start = null,
        ImmutableArray<Refusal> refusals = default,
        string? queue = null,
        int members = 1,
        IReadOnlyDictionary<RegionId, Bid?>? bids = null,
        PeerQuotas? quotas = null,
        Func<RegionId, Verdict?>? causeIn = null)
    {
        var (own, ownRegion) = OwnRegion.Judge(shape, self, ledger, members);
        var isJudged = shape.Allows(self) && quota?.Reason != PendingReason.RegionUnreachable;
        if (isJudged && causeIn?.Invoke(self) is { } lasting && (lasting.IsLasting || lasting.Reason != own.Reason))
        {
            (own, quota) = (lasting, null);
            ownRegion = ownRegion with { Reason = lasting.Reason, Evidence = lasting.Evidence };
        }

        var isFleetQuota = quotas is { IsOfFleet: true } && quota?.Reason == PendingReason.QuotaExceeded
            && (own.Reason == PendingReason.BehindInQueue
                || peers.Known.All(peer => !shape.Allows(peer.Region) || quotas.Lacking.ContainsKey(peer.Region)
                    || !peers.IsReachable(peer, now) || peer.Summary!.IsEvacuated));
        if (quota?.Reason == PendingReason.RegionUnreachable && shape.Allows(self))
        {
            // A stand-in knows only the names of its home's nodes, so it cannot judge them.
            (own, ownRegion) = (quota, new(self, quota.Reason, quota.Evidence, 0, 0, [], TimeSpan.Zero));
        }
        else if (quota is not null && shape.Allows(self) && (quota.Reason, own.Reason) is not (
            (_, PendingReason.Unsatisfiable)
            or (PendingReason.InsufficientCapacity, PendingReason.NoEligibleNode or PendingReason.SpreadImpossible)))
        {
            own = quota;
            ownRegion = ownRegion with { Reason = quota.Reason, Evidence = quota.Evidence };
        }

        var isOpen = peers.Fleet.Length > 0 && quota is null && !own.IsLasting
            && own.Reason is not PendingReason.BehindInQueue;
        var ownStart = isFleetQuota ? now : isOpen ? start?.Invoke() : null;
        var verdicts = new List<(RegionId Region, Verdict Verdict, DateTimeOffset? Start)> { (self, own, ownStart) };
        var regions = ImmutableArray.CreateBuilder<RegionVerdict>();
        regions.Add(ownRegion);
        foreach (var peer in peers.Fleet)
        {
            var (verdict, region) = OtherRegion.Judge(shape, peer, peers, now, queue, members);
            if (!verdict.IsLasting && peers.IsReachable(peer, now) && causeIn?.Invoke(peer.Region) is { } told)
            {
                verdict = told;
                region = region with { Reason = told.Reason, Evidence = told.Evidence };
            }

            var mayTake = verdict.Reason == PendingReason.BehindInQueue
                || (verdict.Reason == PendingReason.InsufficientCapacity && PeerPools.MayTake(peer, shape, members));
            if (!verdict.IsLasting && refusals.OrEmpty().FirstOrDefault(r => r.Region == peer.Region) is { } refusal
                && (mayTake || refusal.FitsNever))
            {
                (verdict, mayTake) = (OtherRegion.SentBack(refusal), false);
                if (peer.Summary is { } summary) verdict = MemoryWording.AddTo(verdict, shape, summary);
                region = region with { Reason = verdict.Reason, Evidence = verdict.Evidence };
            }

            // A bid that holds capacity has taken the quota that it needs.
            if (mayTake && quotas?.Lacking.GetValueOrDefault(peer.Region) is { } lack
                && bids?.GetValueOrDefault(peer.Region)?.HoldsCapacity != true)
            {
                verdicts.Add((peer.Region, lack, quotas.IsOfFleet ? now : null));
                regions.Add(region with { Reason = lack.Reason, Evidence = lack.Evidence });
                continue;
            }

            // A region's bid knows of quotas and reservations that its summary does not show.
            if (verdict.Reason == PendingReason.BehindInQueue
                && bids?.GetValueOrDefault(peer.Region)?.Kind is BidKind.Later or BidKind.Closed)
            {
                regions.Add(region with { Reason = PendingReason.NoEligibleNode });
                if (bids[peer.Region]!.Kind == BidKind.Closed) verdict = OtherRegion.Declined(peer.Region);
                if (!shape.Allows(self) || own.IsLasting) verdicts.Add((peer.Region, verdict, null));
                continue;
            }

            verdicts.Add((peer.Region, verdict, null));
            regions.Add(region);
        }

        return (Dominant(shape, self, peers, verdicts, now), regions.ToImmutable());
    }

    /// <summary>Of the verdicts of all regions, the own first, the one that counts.</summary>
    public static Verdict Dominant(
        TaskShape shape, RegionId self, PeerBook peers, IEnumerable<(RegionId Region, Verdict Verdict, DateTimeOffset? Start)> verdicts, DateTimeOffset now) =>
        verdicts.Where(v => shape.Allows(v.Region)).OrderBy(v => RankOf(v.Verdict, v.Start, now))
            .Select(v => v.Verdict).FirstOrDefault()
        ?? NowhereAllowed(shape, self, peers);

    /// <summary>Grows with the distance from a start.</summary>
    public static int TierOf(Verdict verdict) => Soonest.IndexOf(verdict.Reason);

    private static (int Class, DateTimeOffset Start, int Tier) RankOf(
        Verdict verdict, DateTimeOffset? start, DateTimeOffset now)
    {
        var (reason, tier) = (verdict.Reason, TierOf(verdict));
        if (verdict.IsLasting) return (3, DateTimeOffset.MaxValue, tier);
        if (reason == PendingReason.RegionUnreachable) return (2, DateTimeOffset.MaxValue, tier);
        var at = start ?? (reason == PendingReason.BehindInQueue ? now : null);
        return at is { } known ? (0, known > now ? known : now, tier) : (1, DateTimeOffset.MaxValue, tier);
    }

    /// <summary>Whether a region's verdict stays as it is, whatever ends there or joins of what there is.</summary>
    public static bool IsForGood(PendingReason reason) =>
        reason is PendingReason.Unsatisfiable or PendingReason.Misconfigured or PendingReason.RegionNotAllowed or PendingReason.ResidencyForbids;

    private static string Lies(TaskShape shape) => string.Join(" and ", shape.Data.All.ToArray().Select(d => d.Region));

    private static Verdict NowhereAllowed(TaskShape shape, RegionId self, PeerBook peers)
    {
        var fleet = string.Join(", ", peers.Fleet.ToArray().Select(p => p.Region).Append(self).Order());
        if (shape.Residency is { } residency && !peers.Fleet.ToArray().Select(p => p.Region).Append(self).Any(residency.Allows))
        {
            return new(PendingReason.ResidencyForbids, $"its job may be in {residency}; the fleet is {fleet}", "submit it again with a residency that the fleet has");
        }

        var barred = shape.Routes.OrEmpty().Where(r => r.Bar != RouteBar.None).Select(r => r.Words()).Take(3).ToList();
        if (barred.Count > 0)
        {
            var why = $"no region is left: {string.Join("; ", barred.Select(words => words.Why))}";
            return new(PendingReason.RegionNotAllowed, why, [.. barred.Select(words => words.Help).Distinct()]);
        }

        return new(
            PendingReason.RegionNotAllowed,
            shape.PinnedTo is { } pin
                ? $"its input is a file in {pin}, where it may not run or which is no region; the fleet has {peers.Fleet.Length + 1}: {fleet}"
                : shape.IsBoundToData
                ? $"must run where all of its data is, {Lies(shape)}, which is no region of the fleet that it may run "
                  + $"in; the fleet has {peers.Fleet.Length + 1}: {fleet}"
                : $"0 of {peers.Fleet.Length + 1} regions are allowed; the fleet is {fleet}",
            "change the regions or the input of the task");
    }
}
