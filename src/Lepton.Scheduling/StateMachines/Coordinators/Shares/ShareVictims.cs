using Lepton.Model;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Scheduling.Queueing.Preempting;

namespace Lepton.Scheduling.StateMachines.Coordinators.Shares;

/// <summary>Chooses the victims of one waiting task in all regions, and takes them out of the planned use.</summary>
/// <remarks>
/// A region's own search names the victims on its nodes. Those for a limit may run anywhere. All are judged by the
/// rules of a region's search, with the quotas of the whole fleet.
/// </remarks>
internal sealed class ShareVictims(ShareWorld world, PlannedUse use)
{
    private readonly PreemptionRules _rules = new(world.Tree, TimeSpan.Zero);
    private readonly ILookup<int, Holder> _ofRegion = world.Holders.ToLookup(holder => holder.Region);
    private readonly HashSet<TaskId> _named = [];
    private (Waiter Waiter, Opening At) _tried;
    private Reclaim? _reclaim;

    /// <summary>The victims of the task that is being tried. Only those on its nodes are named.</summary>
    public List<(Holder Holder, TaskId? Task)> Chosen { get; } = [];

    public bool AllowsFairShare { get; set; }

    /// <summary>The work that would have had victims if that had been allowed.</summary>
    public List<Waiter> AwaitFairShare { get; } = [];

    private Preemptor Preemptor => new(_tried.Waiter.Queue, _tried.Waiter.Request.Priority, _tried.At.Amounts)
    {
        OnlyReclaims = _tried.Waiter.Request.IsSurplus,
    };

    private Reclaim Reclaim => _reclaim ??= new(
        world.Tree, world.Desk.Quotas, Preemptor, Array.ConvertAll(_tried.At.Amounts, amount => amount > 0),
        Amounts.Sum(world.Capacity));

    /// <summary>Begins to try one task in one region.</summary>
    public void Begin(Waiter waiter, Opening at) => (_tried, _reclaim) = ((waiter, at), null);

    /// <summary>Takes the first victims of the offer that the plan has left; false if there are none.</summary>
    public bool TakeOnNodes()
    {
        var at = _tried.At;
        foreach (var victims in at.Offer.Victims)
        {
            if (victims.Any(one => _named.Contains(one.Task!.Value))) continue;
            if (victims.All(one => Find(at.Region, one) is { } holder && Take(holder, one.Task)) && Reclaim.IsAllowed)
            {
                if (AllowsFairShare || !Chosen.Exists(one => IsForFairShare(one.Holder))) return true;
                AwaitFairShare.Add(_tried.Waiter);
            }

            Undo();
        }

        return false;
    }

    /// <summary>Adds victims until the task keeps the fleet's limits; false if no victims are enough.</summary>
    /// <param name="last">The most expensive kind of victim that is taken.</param>
    public bool TakeForLimits(ShareUseState last)
    {
        var (waiter, at) = _tried;
        var (first, lack) = (Chosen.Count, Lack());
        if (lack == 0) return true;
        var preemptor = Preemptor;
        var sorted = (from holder in world.Holders
                      let state = holder.Use.State
                      where holder.Staying > 0 && state <= last && MayPreempt(preemptor, holder)
                      orderby state == ShareUseState.Protected, state > ShareUseState.Held,
                          holder.Queue == waiter.Queue, holder.Use.Priority,
                          state == ShareUseState.Protected ? holder.Use.LastStart : default,
                          holder.Region != at.Region, holder.Amounts.Sum()
                      select holder).ToList();

        // Victims of other queues need a right that the task may have only once its own victims are gone.
        foreach (var holder in sorted.Concat(sorted))
        {
            while (lack > 0 && holder.Staying > 0 && (holder.Queue == waiter.Queue || ExceedsFloor(holder)))
            {
                Take(holder, null);
                if (MayStop(holder) && Reclaim.TakesOnlyBorrowed && Lack() is var less && less < lack)
                {
                    lack = less;
                    continue;
                }

                Spare(Chosen.Count - 1);
                break;
            }
        }

        for (var i = Chosen.Count - 1; i >= first && lack == 0; i--)
        {
            if (CouldSpare(i, first)) Spare(i);
        }

        return lack == 0;
    }

    /// <summary>Whether running work from this index on was chosen only for quota that is reserved.</summary>
    /// <remarks>It is asked while no reservation counts as used.</remarks>
    public bool StopsForUnusedQuota(int first) => Enumerable.Range(first, Chosen.Count - first)
        .Any(i => Chosen[i].Holder.Use.State > ShareUseState.Held && CouldSpare(i, first));

    /// <summary>The chosen victims stay out of the planned use.</summary>
    public void Confirm()
    {
        _named.UnionWith(Chosen.Select(one => one.Task).OfType<TaskId>());
        Chosen.Clear();
    }

    public void Undo()
    {
        while (Chosen.Count > 0) Spare(Chosen.Count - 1);
    }

    /// <summary>Whether a holder's queue borrows in the fleet, and is above its own quota in its region.</summary>
    public bool Borrows(Holder holder, Waiter waiter) => ExceedsFloor(holder) && world.Kinds.Any(
        kind => holder.Amounts[kind] > 0 && world.Desk.Quotas.Borrows(holder.Queue, kind, waiter.Queue));

    private double Lack() => use.Lacking(_tried.Waiter, _tried.At).Sum(one => one.Part);

    /// <summary>Only a region preempts for fair share: only it knows what its victims' queues start next.</summary>
    private bool MayStop(Holder holder) => holder.Queue == _tried.Waiter.Queue
        || holder.Use.State == ShareUseState.Surplus || Reclaim.OwnsAgainst(holder.Queue);

    private bool CouldSpare(int index, int first)
    {
        var (holder, task) = Chosen[index];
        Spare(index);
        var could = Lack() == 0 && Chosen.Skip(first).All(one => MayStop(one.Holder));
        Take(holder, task, index);
        return could;
    }

    private static RunningTask AsVictim(Holder holder) => new()
    {
        Task = default,
        Node = 0,
        Queue = holder.Queue,
        Priority = holder.Use.Priority,
        StartedAt = default,
        HeldFrom = holder.Use.State == ShareUseState.Held ? DateTimeOffset.MinValue : null,
        Amounts = holder.Amounts,
    };

    private bool IsForFairShare(Holder holder) => holder.Queue != _tried.Waiter.Queue
        && holder.Use.State != ShareUseState.Surplus && !world.IsRegional(holder.Queue)
        && !world.IsRegional(_tried.Waiter.Queue) && !Reclaim.OwnsAgainst(holder.Queue);

    private bool ExceedsFloor(Holder holder) => world.Kinds.Any(kind => holder.Amounts[kind] > 0
        && use.HeldBy(holder.Region, holder.Queue, kind)
        > (world.PoolOf(ShareRole.Nominal, false, holder.Queue, kind)?.Shares[holder.Region]?.Floor ?? 0));

    private bool MayPreempt(Preemptor preemptor, Holder holder) =>
        holder.Use.State == ShareUseState.Surplus && !preemptor.OnlyReclaims
            ? world.Tree.TopOf(holder.Queue) == world.Tree.TopOf(preemptor.Queue)
            : _rules.MayPreempt(preemptor, AsVictim(holder));

    /// <summary>A member of an elastic gang is no holder of its own, and may leave alone.</summary>
    private Holder? Find(int region, ShareUse victim) =>
        _ofRegion[region].Where(one => one.Staying > 0 && one.Use.IsLike(victim with { State = one.Use.State }))
            .MinBy(one => one.Use.State != victim.State)
        ?? (victim.State == ShareUseState.Surplus && world.Desk.Find(victim.Queue) is > 0 and var queue
            ? new(region, queue, world.AmountsOf(region, victim.Amounts), victim)
            : null);

    private bool Take(Holder holder, TaskId? task, int? at = null)
    {
        Count(holder, task, 1);
        Chosen.Insert(at ?? Chosen.Count, (holder, task));
        return true;
    }

    private void Spare(int at)
    {
        Count(Chosen[at].Holder, Chosen[at].Task, -1);
        Chosen.RemoveAt(at);
    }

    private void Count(Holder holder, TaskId? task, int sign)
    {
        // The region has judged surplus on its nodes, and queues with a quota of their own there, for good.
        var isJudged = task is not null && (holder.Use.State == ShareUseState.Surplus
            || world.IsRegional(holder.Queue) || world.IsRegional(_tried.Waiter.Queue));
        var reclaim = Reclaim;
        if (!isJudged) reclaim.Count(AsVictim(holder), holder.Use.State == ShareUseState.Surplus, sign);
        holder.Staying -= sign;
        use.Charge(holder, -sign);
    }
}
