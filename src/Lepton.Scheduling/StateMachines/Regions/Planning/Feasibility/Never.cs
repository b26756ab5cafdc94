using Lepton.Model;
using Lepton.Scheduling.Explaining;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Placement.Filters;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Searches;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Planning.Feasibility;

/// <summary>Says why work can never start in this region, however long it waits.</summary>
/// <remarks>Submits, dry runs, explanations and bids all ask here. <see cref="IdleRegion"/> decides on nodes.</remarks>
internal sealed class Never(IPlanningView state)
{
    private const int Cached = 512;

    /// <summary>Words are kept for this time, and so are the trials whose result depends on the time.</summary>
    private static readonly TimeSpan s_kept = TimeSpan.FromSeconds(30);

    private readonly RegionId _self = state.Self;
    private readonly NodeLedger _ledger = state.Ledger;
    private readonly Dictionary<Work, int> _placed = [];
    private readonly Dictionary<Work, Verdict> _words = [];
    private (long Nodes, int Layout, object? Settings, object? Offers) _version;
    private DateTimeOffset _checkedAt;

    /// <summary>How often work was placed on a copy of the region.</summary>
    public int Trials { get; private set; }

    /// <summary>Nodes with a known end have less and less time left, and pools use up their budgets.</summary>
    private bool DependsOnTime => !_ledger.Rentable.IsEmpty || _ledger.Nodes.Any(node => node.DrainsAt is not null);

    /// <summary>
    /// Doubt speaks for the task: a node that has not told what it is or has, or no node beside those it avoids.
    /// </summary>
    private bool IsInDoubt(TaskShape shape)
    {
        var others = 0;
        foreach (var node in _ledger.Nodes)
        {
            if (shape.AvoidedNodes.Contains(node.Id) || (node.IsGone && !_ledger.Rentable.IsEmpty)) continue;
            if (node.Spec is not { } spec || node.Total == Capacity.Zero
                || (shape.NeedsDevices && spec.DevicesFault is not null))
            {
                return true;
            }

            others++;
        }

        return others == 0 && _ledger.Rentable.IsEmpty;
    }

    /// <summary>Whether a node may yet turn out to run the task, or return from maintenance to do so.</summary>
    public bool MayChange(TaskShape shape) =>
        IsInDoubt(shape) || _ledger.Nodes.Any(node => EndsInTime.WaitsForMaintenance(shape, node));

    /// <summary>The lasting cause; null if the work would start in the idle region, or nobody can know yet.</summary>
    /// <param name="shape">The work among its neighbours. It must be allowed in this region.</param>
    public Verdict? Why(TaskShape shape, Work work, Moment now)
    {
        var queue = state.QueueUsage.Find(work.Queue!);
        if (queue < 0) work = work with { Queue = null };
        var fits = Fits(work, now) || shape.RolesOf(work.Members).Any(role => IsInDoubt(role.Shape));
        var unlimited = work with { Queue = null };
        var why = fits || Fits(unlimited, now) ? null
            : _words.GetValueOrDefault(unlimited) ?? (_words[unlimited] = OfNodes(shape, unlimited, now));
        if (queue >= 0 && (why is null || state.CouldEverFitHere(shape)))
        {
            why = OfQuota(shape, work, queue) ?? why
                ?? (!fits ? OfQuotaOnNodes(work)
                    : ShareReach.Against(state, shape, queue, work.Members) ?? OfSharesForPools(shape, work, now));
        }

        return why is null ? null : why with { IsLasting = true };
    }

    /// <summary>Null unless the work would start in the idle region only if its pools had more budget.</summary>
    public Verdict? OfPoolBudgets(Work work, Moment now)
    {
        if (!_ledger.Rentable.HasBudgets) return null;
        work = work with { Queue = null };
        return Fits(work with { IsWithinBudgets = true }, now) || !Fits(work, now) ? null : new(
            PendingReason.BudgetExhausted,
            $"{Asked(work)}; the pools of {_self} have no budget for the machines that this needs",
            "wait until the budget renews, or raise it: lepton pools");
    }

    /// <summary>The work's owner cannot see that a share lacks here if the regions count it differently.</summary>
    public Verdict? OfShares(TaskShape shape, int queue, int members) =>
        !state.Fleet.WithOtherQuotas.Any() || state.Admission.Admit(shape, queue, members) is not null
            ? null
            : new(
                PendingReason.QuotaExceeded,
                $"queue {state.QueueUsage.Tree.NameOf(queue)} has too little quota for it in {_self}",
                "wait until the queue has quota there, or ask an operator to raise the quota");

    private bool Fits(Work work, Moment now) => Places(work, now) == work.Members;

    private int Places(Work work, Moment now)
    {
        var version = (_ledger.Respecified + _ledger.LostOrBack, _ledger.Layout, state.Settings, _ledger.Rentable.All);
        var isOutdated = !_version.Equals(version) || _placed.Count >= Cached;
        if (isOutdated || (now.At - _checkedAt).Duration() >= s_kept)
        {
            if (isOutdated || DependsOnTime) _placed.Clear();
            _words.Clear();
            (_version, _checkedAt) = (version, now.At);
        }

        if (_placed.TryGetValue(work, out var known)) return known;
        Trials++;
        return _placed[work] = IdleRegion.Places(state, work, now);
    }

    private Verdict? OfQuota(TaskShape shape, Work work, int queue)
    {
        if (Beyond(1) is { } alone) return alone;
        return work.Members > 1 && Beyond(work.Members) is { } all
            ? all with { Evidence = $"{all.Evidence}; all {work.Members} members start together" }
            : null;

        Verdict? Beyond(int members) => state.Admission.Beyond(shape, queue, members) is { } asked
            ? QuotaWords.Never(state.QueueUsage, queue, asked, _self)
                ?? QuotaWords.OfFirm(state.QueueUsage, shape, queue, asked, _self, work.Template.Replica is not null)
            : null;
    }

    /// <summary>Only a trial knows the model, and so the quota, of a machine that is not rented yet.</summary>
    private Verdict? OfSharesForPools(TaskShape shape, Work work, Moment now) =>
        state.FleetShares.Layout is null || !HasPools(shape)
        || ShareReach.Reachable(state).Lacking is not { Count: > 0 } lacking
        || Fits(work with { IsWithinReach = true }, now) || !Fits(work, now)
            ? null
            : new(
                PendingReason.QuotaExceeded,
                $"{Asked(work)}; queue {work.Queue} cannot get the quota for that, because a part of the fleet quota "
                + $"is the share of {string.Join(", ", lacking)}, whose settings lack that quota or differ in it",
                ShareReach.ApplyToAll);

    private Verdict OfQuotaOnNodes(Work work) => new(
        PendingReason.QuotaExceeded,
        $"{Asked(work)}; queue {work.Queue} of {_self} has too little quota for the devices of the nodes that could "
        + "hold that, even when nothing else runs",
        "ask for less, or ask an operator to raise the quota");

    private Verdict OfNodes(TaskShape shape, Work work, Moment now)
    {
        if (!shape.Differ(work.Members)) return OfEqual(shape, work, now);
        foreach (var (role, template) in shape.RolesOf(work.Members).Zip(work.Template.OfRoles()))
        {
            var alone = work with { Template = template with { Gang = null }, Members = role.Count };
            if (Fits(alone, now)) continue;
            var why = OfEqual(role.Shape, alone, now);
            return why with { Evidence = $"role {role.Name}: {why.Evidence}" };
        }

        return new(
            PendingReason.Unsatisfiable,
            $"{Wording.Count(_ledger.Nodes.Count, "node")} of {_self} cannot hold all roles together, each on one GPU "
            + $"model, even when nothing else runs{(HasPools(shape) ? " and its pools have their most machines" : "")}",
            "ask for fewer members, or less for each");
    }

    private Verdict OfEqual(TaskShape shape, Work work, Moment now)
    {
        if (!state.CouldEverFitHere(shape)) return OwnRegion.Judge(shape, _self, _ledger).Verdict;
        var nodes = _ledger.Nodes.Concat(_ledger.Rentable.All.Select(offer => offer.Node));
        if (NearWording.WithoutDomain(shape, _self, nodes) is { } unlabelled) return unlabelled;
        var hasPools = HasPools(shape);
        var most = Most(work, hasPools, now);
        var apart = shape.Neighbours is { } rules ? NearWording.Apart(rules) : "";
        var so = apart.Length > 0 ? " so" : "";
        var reservation = hasPools
            ? $"the nodes of {_self} hold {most}{so} when its pools have their most machines"
            : $"{Wording.NodesHold(_ledger.Nodes.Count, _self)} {most}{so} when nothing else runs";
        List<string> next = [most > 0 ? $"ask for {most} members" : "ask for less"];
        if (apart.Length > 0) next.Add("let more of them be together");
        if (hasPools) next.Add("raise the max of a pool");
        if (most > 0 && next.Count == 1) next.Add("less for each");
        return new(
            PendingReason.Unsatisfiable,
            $"{Asked(work)}{(apart.Length > 0 ? $", {apart}" : "")}; {reservation}",
            string.Join(", or ", next));
    }

    private bool HasPools(TaskShape shape) => _ledger.Rentable.FitsAnyRole(shape);

    /// <summary>Pools rent nothing for a gang that does not become whole, so smaller gangs are tried.</summary>
    private int Most(Work work, bool hasPools, Moment now)
    {
        var (fitting, tooMany) = (Places(work, now), work.Members);
        while (hasPools && (fitting + tooMany) / 2 is var size && size > fitting)
        {
            if (Fits(work with { Members = size }, now)) fitting = size;
            else tooMany = size;
        }

        return fitting;
    }

    private static string Asked(Work work) => work.Members == 1
        ? $"asked {Wording.Asked(work.Template.Demand)}"
        : $"asked {work.Members} members of {Wording.Asked(work.Template.Demand)} at the same time";
}
