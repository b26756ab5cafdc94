using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Queueing.FairShare;

namespace Lepton.Scheduling.StateMachines.Regions.State;

/// <summary>This region's shares of the fleet quotas and budgets that follow demand.</summary>
/// <remarks>
/// A share is the first share, less what was given, plus what was received. A giver stores a transfer before it
/// reports it, so the shares never add up to more than the total. A lower total is taken from the first shares, which
/// some regions may have given away. So each region withholds the whole decrease until the change is settled. That also
/// applies for a decrease that another queue's increase hides, because the two may change different regions' shares.
/// </remarks>
internal sealed class FleetShares(IWorkView region)
{
    /// <summary>So many heartbeats pass before the coordinator has brought the shares that new work needs.</summary>
    private const int BeatsToArrive = 3;

    private readonly ulong _regions = SeedStream.For(0, string.Join(' ', region.Settings.Fleet.Order())).NextUInt64();
    private Dictionary<FleetQuotaKey, long> _gained = [];
    private Dictionary<FleetQuotaKey, long> _withheld = [];
    private RegionSettings? _settings;

    /// <summary>Null if no share moves.</summary>
    public ShareLayout? Layout { get; private set; }

    /// <summary>The coordinator's last order; null once it has expired.</summary>
    public GiveShares? Order { get; set; }

    /// <summary>What the other regions have of the fleet quotas, as the coordinator last said.</summary>
    public ImmutableArray<QueueUse> Elsewhere { get; set; } = [];

    /// <summary>The coordinator has not seen the settings yet, so changed limits allow no start.</summary>
    public bool AwaitsOrder { get; set; } = true;

    /// <summary>Another region may have inherited the shares, so none is used.</summary>
    public bool IsFrozen { get; set; }

    public ImmutableArray<ShareTransfer> Transfers => region.Tenure.RowOrNone?.ShareTransfers.OrEmpty() ?? [];

    public IEnumerable<ShareStatus> All => (Layout?.Shares ?? []).Select(share => share with
    {
        Amount = AmountOf(share.Quota, share.First),
        IsUnsettled = Withheld(share) > 0,
    });

    /// <summary>The top cohorts and queues without a fleet quota. No share moves onto what they own.</summary>
    public IEnumerable<int> Outsiders => Enumerable
        .Range(region.QueueUsage.Tree.FirstChildOf(QueueTree.Root), region.QueueUsage.Tree.ChildrenOf(QueueTree.Root))
        .Where(top => !Layout!.Tops.Contains(top));

    /// <summary>Follows the settings and the row. It is called before the quotas are made.</summary>
    public void Configure()
    {
        if (!region.Peers.UsesClaims || region.Buddies.IsStandIn || region.Tenure.RowOrNone is not { } row) return;
        var isNew = !ReferenceEquals(_settings, region.Settings);
        var stale = isNew ? Transfers.RemoveAll(one => !HasLapsed(one.Quota)) : [];
        _gained = Transfers.Except(stale).GroupBy(one => one.Quota)
            .ToDictionary(same => same.Key, same => same.Sum(one => one.To == region.Self ? one.Amount : -one.Amount));
        if (isNew) Layout = new ShareLayout(_settings = region.Settings, _regions, FirstOf);
        if (Layout?.Shares.Count == 0) Layout = null;

        // A higher total needs no agreement. A share whose transfers of 0.4.0 have lapsed counts as new.
        var before = row.WithheldShares.IsDefault ? null : row.WithheldShares.ToDictionary(WithoutTotal);
        var shares = Layout?.Shares ?? [];
        _withheld = shares.Where(share => share.Quota.Role is ShareRole.Kept or ShareRole.Limit)
            .Where(share => stale.IsEmpty && before?.ContainsKey(share.Quota) != false)
            .ToDictionary(share => share.Quota, share => before is null ? 0
                : before[share.Quota].Amount + (isNew ? Layout!.DecreaseOf(share, before) : 0));
        if (!isNew) return;
        region.Tenure.WithheldShares =
        [
            .. from share in shares
               let key = share.Quota
               where key.Role == ShareRole.Nominal || _withheld.ContainsKey(key)
               let amount = key.Role == ShareRole.Nominal ? Layout!.TermsOf(key) : _withheld[key]
               select new ShareAmount(key with { Total = share.Total }, amount),
        ];
        region.Tenure.ShareTransfers = [.. Transfers.Except(stale).Where(one => one.Quota.Regions == _regions)];
    }

    /// <summary>The configured queues with their present guarantees.</summary>
    public ImmutableArray<QueueSettings> Queues() => Layout is not { } layout ? region.Settings.Queues
        : ShareLayout.With(region.Settings.Queues, (queue, quota) => quota with
        {
            Nominal = Math.Clamp(
                AmountOf(layout.KeyOf(queue.Name, quota.Kind, ShareRole.Nominal), FirstOf(queue, quota)),
                0,
                quota.Fleet ?? 0),
        });

    /// <summary>The limits that the region may use now, and the ceilings on them.</summary>
    public List<ShareAmount> Limits()
    {
        var limits = All.Where(share => share.Quota.Role is ShareRole.Kept or ShareRole.Limit).ToList();
        var named = limits.Select(share => share.Quota.Kind).ToHashSet();
        return
        [
            .. limits.Select(share => new ShareAmount(share.Quota, Usable(share))),
            .. (Order?.Ceilings ?? []).Where(one => named.Contains(one.Quota.Kind)
                && Layout!.Tree.Find(one.Quota.Queue) > QueueTree.Root),
            .. limits.Where(share => share.Total > 0 && (IsFrozen || (share.IsUnsettled && AwaitsOrder)))
                .Select(share => new ShareAmount(share.Quota with { Role = ShareRole.Ceiling }, 0)),
        ];
    }

    /// <summary>Whether the coordinator brings the shares that a queue's work needs.</summary>
    public bool FollowsDemand(int queue) =>
        Order is not null && Layout?.Tops.Contains(region.QueueUsage.Tree.TopOf(queue)) == true;

    /// <summary>A new book of the whole fleet's quotas, with what all regions have.</summary>
    /// <param name="limits">They replace the limits of the settings.</param>
    public QuotaBook WholeQuotas(IReadOnlyList<ShareAmount>? limits = null)
    {
        var (tree, kinds) = (new QueueTree(ShareLayout.Whole(region.Settings.Queues)), region.QueueUsage.Kinds);
        var (quotas, here) = (new QuotaBook(tree, kinds, null, limits).Planned, region.QueueUsage.Quotas.Planned);
        foreach (var queue in tree.Queues)
        {
            quotas.Charge(queue, [.. Enumerable.Range(0, here.Kinds).Select(kind => here.HeldBy(queue, kind))]);
        }

        foreach (var reservation in region.Reservations.All.Where(one => one is { Quota: not null, AwaitsAward: true }
            or { Quota: not null, Kind: ReservationKind.Quota or ReservationKind.Bid }))
        {
            quotas.Release(reservation.Quota!.Queue, reservation.Quota.Amounts);
        }

        foreach (var use in Elsewhere)
        {
            if (tree.Find(use.Queue) is not (> 0 and var node) || kinds.Find(use.Kind) is not { } kind) continue;
            quotas.Charge(node, [.. new long[kind], use.Amount]);
        }

        return quotas;
    }

    /// <summary>The configured budgets with their present shares.</summary>
    public IEnumerable<TeamBudget> Budgets() => region.Settings.Budgets.OrEmpty().Select(budget =>
        budget.FollowsUse && Layout is { } layout
            ? budget with { UsdMicros = Math.Max(0, AmountOf(layout.KeyOf(budget), budget.UsdMicros)) }
            : budget);

    public ImmutableArray<BudgetState> WithSpending(ImmutableArray<BudgetState> states) =>
    [
        .. states.Select(state => state with
        {
            SpentElsewhere = Order?.Spent.FirstOrDefault(one => one.Quota == Layout?.KeyOf(state.Budget))?.Amount ?? 0,
        }),
    ];

    /// <summary>Adds what running work leaves of a share.</summary>
    public ShareStatus WithUse(ShareStatus share)
    {
        var key = share.Quota;
        if (key.Role == ShareRole.Nominal) return share with { Unused = share.Amount };
        if (key.Role == ShareRole.Budget)
        {
            var spent = region.Usage.Of(new TenantId(key.Queue))?.SpentUsdMicros ?? 0;
            return share with { Unused = share.Amount - (long)Math.Ceiling(spent) };
        }

        var (tree, quotas) = (region.QueueUsage.Tree, region.QueueUsage.QuotasOf(key.IsFirm));
        var (node, kind) = (tree.Find(key.Queue), region.QueueUsage.Kinds.NumberOf(key.Kind));
        var unused = quotas.UnusedOf(key.Role, node, kind) + share.Amount - Usable(share);

        // Work beyond what a queue keeps counts against the limits above it.
        var isCovered = key.Role == ShareRole.Kept;
        for (var at = node; isCovered && at > QueueTree.Root; at = tree.ParentOf(at))
        {
            isCovered = quotas.UnusedOf(ShareRole.Limit, at, kind) >= unused;
        }

        return share with { Unused = unused, IsExceeded = share.Amount < share.Floor || (unused < 0 && !isCovered) };
    }

    /// <summary>When the shares for waiting work will be here at the latest; null if its queue needs none.</summary>
    public DateTimeOffset? ArriveBy(in Asker asker, DateTimeOffset now) =>
        !FollowsDemand(asker.Queue) ? null
        : Order!.AwaitingShares.Contains(asker.Task.Job) ? now + region.Settings.RegionBeatEvery
        : asker.Since + (region.Settings.RegionBeatEvery * BeatsToArrive);

    /// <summary>Whether work has waited so long that the shares may have been reserved for it.</summary>
    public bool HasAwaited(in Asker asker, DateTimeOffset now) =>
        FollowsDemand(asker.Queue) && now - asker.Since >= region.Settings.ReserveAfter;

    /// <summary>By how much a transfer exceeds the known one; 0 if it is not one of this region.</summary>
    public long Increase(ShareTransfer told) =>
        (told.From == region.Self) == (told.To == region.Self) || told.Quota.Regions != _regions
        || HasLapsed(told.Quota) ? 0
        : told.Amount - (Transfers.FirstOrDefault(known => IsSame(known, told))?.Amount ?? 0);

    public void Record(ShareTransfer transfer)
    {
        region.Tenure.ShareTransfers = Transfers.RemoveAll(one => IsSame(one, transfer)).Add(transfer);
        if (transfer.Quota.Role == ShareRole.Undivided) _settings = null;
    }

    public void Settle(GiveShares order)
    {
        var totals = order.Settled.RemoveAll(one => order.AwaitsRegion && _withheld.ContainsKey(one.Quota));
        if (totals.IsEmpty) return;
        region.Tenure.WithheldShares =
        [
            .. totals.Select(one => new ShareAmount(one.Quota with { Total = one.Amount }, 0))
                .Concat(region.Tenure.Row.WithheldShares.OrEmpty()).DistinctBy(WithoutTotal),
        ];
    }

    private static FleetQuotaKey WithoutTotal(ShareAmount withheld) => withheld.Quota with { Total = 0 };

    private static bool IsSame(ShareTransfer a, ShareTransfer b) => (a.From, a.To, a.Quota) == (b.From, b.To, b.Quota);

    private long AmountOf(FleetQuotaKey key, long first) => first + _gained.GetValueOrDefault(key);

    /// <summary>By how much a total was lowered since it was settled; all of a new one.</summary>
    private long Withheld(ShareStatus share) => share.Quota.Role is not (ShareRole.Kept or ShareRole.Limit) ? 0
        : _withheld.GetValueOrDefault(share.Quota, share.Total);

    /// <summary>The transfers of a new limit may be those of an earlier, higher one.</summary>
    private long Usable(ShareStatus share) => Math.Max(
        share.Floor,
        _withheld.ContainsKey(share.Quota) ? share.Amount - Withheld(share) : Math.Min(share.Amount, share.First));

    private FleetQuotaKey UndividedKeyOf(QueueSettings queue, QuotaSettings quota) =>
        new(queue.Name, quota.Kind, quota.Fleet ?? 0, _regions);

    /// <summary>A transfer that 0.4.0 has stored is part of the first share until its quota changes.</summary>
    private bool HasLapsed(FleetQuotaKey key) => key.Role == ShareRole.Undivided && !region.Settings.Queues.OrEmpty()
        .Any(queue => queue.Quotas.OrEmpty().Any(quota => quota.FollowsDemand && UndividedKeyOf(queue, quota) == key));

    private long FirstOf(QueueSettings queue, QuotaSettings quota) =>
        Math.Clamp(AmountOf(UndividedKeyOf(queue, quota), quota.Nominal), 0, quota.Fleet ?? 0);
}
