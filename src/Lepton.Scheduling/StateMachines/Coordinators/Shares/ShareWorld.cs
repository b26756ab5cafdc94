using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Queueing.FairShare;

namespace Lepton.Scheduling.StateMachines.Coordinators.Shares;

/// <summary>Equal tasks or gangs that hold quota in one region.</summary>
/// <param name="Amounts">What each of them holds.</param>
internal sealed record Holder(int Region, int Queue, long[] Amounts, ShareUse Use)
{
    /// <summary>How many of them the plan lets stay.</summary>
    public int Staying { get; set; } = Use.State == ShareUseState.Leaving ? 0 : Use.Count;
}

/// <summary>Equal tasks or gangs that wait, as all regions see them.</summary>
internal sealed class Waiter(int queue, ShareRequest request, List<Opening> openings)
{
    public int Queue => queue;

    public ShareRequest Request => request;

    public List<Opening> Openings => openings;

    /// <summary>Of this one and those behind it in its queue, the one that needs least; null for surplus.</summary>
    public Waiter? Smallest { get; set; }

    /// <summary>How many of them the plan has not served.</summary>
    public int Left { get; set; }

    /// <summary>Equal for work of one queue that needs the same, and has the same offers.</summary>
    public string Likeness => field ??= $"{queue} {request.IsFirm} {request.IsSurplus} " + string.Join(
        ' ', openings.Select(at => (at.Region, string.Join(' ', at.Amounts), at.Free, at.Offer.Victims.Length)));

    public Contender Contender => new(
        Queue,
        new(Request.IsSurplus ? int.MinValue : Request.Priority, Request.SubmittedAt, Request.First.Job)
        {
            Rank = Request.Rank,
        },
        Openings[0].Amounts);
}

/// <summary>One region's offer to a waiter.</summary>
internal sealed record Opening(int Region, long[] Amounts, ShareOffer Offer, bool Reserves)
{
    /// <summary>How many more tasks fit without a victim.</summary>
    public int Free { get; set; } = Offer.Free;
}

/// <summary>The reports of the regions, joined to one region that has all their quotas and work.</summary>
internal sealed class ShareWorld
{
    private readonly Dictionary<(ShareRole, bool IsFirm, int Node, int Kind), SharePool> _byNode = [];
    private readonly Dictionary<(FleetQuotaKey, RegionId From, RegionId To), long> _given = [];

    public ShareWorld(IEnumerable<ShareReport> reports)
    {
        Reports = [.. reports.Where(report => report.Position is not null).OrderBy(report => report.Region)];
        foreach (var told in Reports.SelectMany(report => report.Transfers))
        {
            _given[(told.Quota, told.From, told.To)] = Math.Max(told.Amount, Given(told.Quota, told.From, told.To));
        }

        Unheard = [.. Reports.Select(UnheardBy)];
        Pools =
        [
            .. from one in Reports.Index().SelectMany(at => WithUnheard(at.Index), (at, share) => (at.Index, share))
               group one by one.share.Quota into same
               let byRegion = same.ToDictionary(one => one.Index, one => one.share)
               select new SharePool(same.Key, [.. Reports.Select((_, region) => byRegion.GetValueOrDefault(region))]),
        ];
        var ofQueues = Pools.Where(pool => pool.Key.Role != ShareRole.Budget).ToLookup(pool => pool.Key.Queue);
        var queues = Reports.SelectMany(report => report.Position!.Queues).DistinctBy(queue => queue.Name);
        Desk = new([.. queues.Select(queue => queue with { Quotas = [.. Joined(ofQueues[queue.Name])] })]);
        foreach (var pool in ofQueues.SelectMany(same => same))
        {
            var (node, kind) = (Tree.Find(pool.Key.Queue), Desk.Kinds.NumberOf(pool.Key.Kind));
            _byNode[(pool.Key.Role, pool.Key.IsFirm, node, kind)] = pool;
        }

        Kinds = [.. _byNode.Keys.Select(key => key.Kind).Distinct()];
        Capacity = [.. Reports.Select((report, region) => AmountsOf(region, report.Position!.Capacity))];
        Desk.CountElsewhere(Kinds.Select(k => new QueueUse("", Desk.Kinds.NameOf(k), Capacity.Sum(one => one[k]), 0)));
        Holders =
        [
            .. from at in Reports.Index()
               from use in at.Item.Position!.Uses
               where Desk.Find(use.Queue) > 0
               select new Holder(at.Index, Desk.Find(use.Queue), AmountsOf(at.Index, use.Amounts), use),
        ];
    }

    /// <summary>A region's number is its place here.</summary>
    public ShareReport[] Reports { get; }

    /// <summary>The transfers that each region has not heard of. The pools count them already.</summary>
    public ImmutableArray<ShareTransfer>[] Unheard { get; }

    public SharePool[] Pools { get; }

    /// <summary>The tasks that the plan before has found starving. What overtook them may have ended since.</summary>
    public IReadOnlyCollection<TaskId> Starving { get; init; } = [];

    /// <summary>The queues with the guarantees of all regions, and without limits.</summary>
    public QueueUsage Desk { get; }

    public QueueTree Tree => Desk.Tree;

    /// <summary>The numbers of the kinds that have shares.</summary>
    public int[] Kinds { get; }

    public long[][] Capacity { get; }

    public Holder[] Holders { get; }

    public SharePool? PoolOf(ShareRole role, bool isFirm, int node, int kind) =>
        _byNode.GetValueOrDefault((role, isFirm, node, kind));

    public long Given(FleetQuotaKey quota, RegionId from, RegionId to) => _given.GetValueOrDefault((quota, from, to));

    /// <summary>The part of an amount that a region's nodes can use.</summary>
    public long Usable(int region, int kind, long amount) =>
        Reports[region].Position!.CanRent ? amount : Math.Min(amount, Capacity[region][kind]);

    /// <summary>A queue and its cohorts, upwards.</summary>
    public IEnumerable<int> PathOf(int node)
    {
        for (; node > QueueTree.Root; node = Tree.ParentOf(node)) yield return node;
    }

    /// <summary>Whether a queue has a quota of its own in some region, so that each region judges it alone.</summary>
    public bool IsRegional(int queue) => Kinds.Any(kind =>
        PoolOf(ShareRole.Nominal, false, queue, kind)?.Shares.Any(share => share?.Floor > 0) == true);

    public long[] AmountsOf(int region, ImmutableArray<long> told)
    {
        var amounts = new long[Desk.Kinds.Count];
        foreach (var (name, amount) in Reports[region].Position!.Kinds.Zip(told))
        {
            if (Desk.Kinds.Find(name) is { } kind) amounts[kind] = amount;
        }

        return amounts;
    }

    /// <summary>Work counts once, although each region in which it has a claim reports it.</summary>
    public IEnumerable<Waiter> Waiters() =>
        from at in Reports.Index()
        from request in at.Item.Position!.Requests
        group (Region: at.Index, Request: request) by (request.First.Job, request.Group, request.IsSurplus) into same
        let first = same.MinBy(one => (Reports[one.Region].Region != same.Key.Job.Owner, one.Request.Since)).Request
        let openings = same.SelectMany(
            one => one.Request.Offers,
            (one, offer) => new Opening(one.Region, AmountsOf(one.Region, offer.Amounts), offer, one.Request.Reserves))
            .Where(opening => opening.Amounts.Any(amount => amount > 0)).ToList()
        let left = same.Max(one => one.Request.Count) - same.Sum(one => one.Request.Held)
        where left > 0 && openings.Count > 0 && Desk.Find(first.Queue) > 0
        select new Waiter(Desk.Find(first.Queue), first, openings) { Left = left };

    private static IEnumerable<QuotaSettings> Joined(IEnumerable<SharePool> pools) =>
        from pool in pools
        group pool by pool.Key.Kind into same
        let nominal = same.FirstOrDefault(pool => pool.Key.Role == ShareRole.Nominal)
        select new QuotaSettings(same.Key, nominal?.Shares.Sum(share => share?.Floor ?? 0) + nominal?.Sum ?? 0);

    private ImmutableArray<ShareTransfer> UnheardBy(ShareReport report)
    {
        var known = report.Transfers.ToDictionary(one => (one.Quota, one.From, one.To), one => one.Amount);
        return
        [
            .. from told in _given
               let key = told.Key
               where (key.From == report.Region || key.To == report.Region)
                   && told.Value > known.GetValueOrDefault(key)
               select new ShareTransfer(key.Item1, key.From, key.To, told.Value),
        ];
    }

    private IEnumerable<ShareStatus> WithUnheard(int region)
    {
        var report = Reports[region];
        var more = Unheard[region].ToLookup(one => one.Quota, one => (one.To == report.Region ? 1 : -1) * (one.Amount
            - report.Transfers.Where(known => known with { Amount = one.Amount } == one).Sum(known => known.Amount)));
        return report.Position!.Shares.Select(share => more[share.Quota].Sum() is not 0 and var amount
            ? share with { Amount = share.Amount + amount, Unused = share.Unused + amount }
            : share);
    }
}
