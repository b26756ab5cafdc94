using Lepton.Model;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Scheduling.Queueing.Preempting;

namespace Lepton.Scheduling.StateMachines.Coordinators.Shares;

/// <summary>Chooses the victims of one waiting task in all regions, and takes them out of the planned use.</summary>
/// <remarks>A region's own search names the victims on its nodes. Those for a limit may run anywhere.</remarks>
internal sealed class ShareVictims(ShareWorld world, PlannedUse use)
{
    private readonly PreemptionRules _rules = new(world.Tree, TimeSpan.Zero);
    private readonly ILookup<int, Holder> _ofRegion = world.Holders.ToLookup(holder => holder.Region);
    private readonly HashSet<TaskId> _named = [];

    /// <summary>The victims of the task that is being tried. Only those on its nodes are named.</summary>
    public List<(Holder Holder, TaskId? Task)> Chosen { get; } = [];

    /// <summary>Takes the first victims of an offer that the plan has left; false if there are none.</summary>
    public bool TakeOnNodes(Waiter waiter, Opening at)
    {
        foreach (var victims in at.Offer.Victims)
        {
            if (victims.Any(one => _named.Contains(one.Task!.Value))) continue;
            var isTaken = victims.OrderBy(one => one.Amounts.Sum()).All(one => Find(at.Region, one) is { } holder
                && (IsTrusted(waiter, holder) || Borrows(holder, waiter)) && Take(holder, one.Task));
            if (isTaken && Chosen.TrueForAll(one => IsTrusted(waiter, one.Holder) || MayTake(waiter, at, one.Holder)))
            {
                return true;
            }

            Undo();
        }

        return false;
    }

    /// <summary>Adds victims until the task keeps the fleet's limits; false if no victims are enough.</summary>
    /// <param name="last">The most expensive kind of victim that is taken.</param>
    public bool TakeForLimits(Waiter waiter, Opening at, ShareUseState last)
    {
        var (first, lack) = (Chosen.Count, Lack());
        var preemptor = new Preemptor(waiter.Queue, waiter.Request.Priority, at.Amounts)
        {
            OnlyReclaims = waiter.Request.IsSurplus,
        };
        var candidates = from holder in world.Holders
                         let state = holder.Use.State
                         where holder.Staying > 0 && state <= last && MayPreempt(preemptor, holder)
                         orderby state == ShareUseState.Protected, state > ShareUseState.Held,
                             holder.Queue == waiter.Queue, holder.Use.Priority,
                             state == ShareUseState.Protected ? holder.Use.LastStart : default,
                             holder.Region != at.Region, holder.Amounts.Sum()
                         select holder;

        // Victims of other queues need a right that the task may have only once its own victims are gone.
        var sorted = lack > 0 ? candidates.ToList() : [];
        foreach (var holder in sorted.Concat(sorted))
        {
            while (lack > 0 && holder.Staying > 0 && (holder.Queue == waiter.Queue || (Borrows(holder, waiter)
                && (holder.Use.State == ShareUseState.Surplus || Owns(waiter, at, holder)))))
            {
                Take(holder, null);
                (var before, lack) = (lack, Lack());
                if (lack < before) continue;
                Spare(Chosen.Count - 1);
                break;
            }
        }

        for (var i = Chosen.Count - 1; i >= first && lack == 0; i--)
        {
            var (holder, task) = Chosen[i];
            Spare(i);
            var others = Chosen.Skip(first).Select(one => one.Holder).Where(one => one.Queue != waiter.Queue);
            if (Lack() > 0 || (holder.Queue == waiter.Queue && others.Any(one => !Owns(waiter, at, one))))
            {
                Take(holder, task, i);
            }
        }

        return lack == 0;

        double Lack() => use.Lacking(waiter, at).Sum(one => one.Part);
    }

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

    /// <summary>Whether a holder's queue is above its quota in the fleet, and above its own in its region.</summary>
    public bool Borrows(Holder holder, Waiter waiter) => world.Kinds.Any(kind => holder.Amounts[kind] > 0
        && world.Desk.Quotas.BorrowsAcross(holder.Queue, waiter.Queue, kind)
        && use.HeldBy(holder.Region, holder.Queue, kind)
        > (world.PoolOf(ShareRole.Nominal, false, holder.Queue, kind)?.Shares[holder.Region]?.Floor ?? 0));

    private bool MayPreempt(Preemptor preemptor, Holder holder) =>
        holder.Use.State == ShareUseState.Surplus && !preemptor.OnlyReclaims
            ? world.Tree.TopOf(holder.Queue) == world.Tree.TopOf(preemptor.Queue)
            : _rules.MayPreempt(preemptor, new()
            {
                Task = default,
                Node = 0,
                Queue = holder.Queue,
                Priority = holder.Use.Priority,
                StartedAt = default,
                HeldFrom = holder.Use.State == ShareUseState.Held ? DateTimeOffset.MinValue : null,
                Amounts = holder.Amounts,
            });

    private bool Owns(Waiter waiter, Opening at, Holder holder) =>
        !world.Desk.Quotas.WouldBorrowAcross(waiter.Queue, holder.Queue, at.Amounts);

    private bool MayTake(Waiter waiter, Opening at, Holder holder) =>
        Owns(waiter, at, holder) || world.Tree.PreemptsForFairShare(world.Tree.ParentOf(waiter.Queue));

    /// <summary>Whether the right to a victim is independent of what happens in other regions.</summary>
    private bool IsTrusted(Waiter waiter, Holder holder) => holder.Queue == waiter.Queue
        || holder.Use.State == ShareUseState.Surplus
        || world.IsRegional(holder.Queue) || world.IsRegional(waiter.Queue);

    /// <summary>A member of an elastic gang is no holder of its own, and may leave alone.</summary>
    private Holder? Find(int region, ShareUse victim) =>
        _ofRegion[region].Where(one => one.Staying > 0 && one.Use.IsLike(victim with { State = one.Use.State }))
            .MinBy(one => one.Use.State != victim.State)
        ?? (victim.State == ShareUseState.Surplus && world.Desk.Find(victim.Queue) is > 0 and var queue
            ? new(region, queue, world.AmountsOf(region, victim.Amounts), victim)
            : null);

    private bool Take(Holder holder, TaskId? task, int? at = null)
    {
        holder.Staying--;
        use.Charge(holder, -1);
        Chosen.Insert(at ?? Chosen.Count, (holder, task));
        return true;
    }

    private void Spare(int at)
    {
        Chosen[at].Holder.Staying++;
        use.Charge(Chosen[at].Holder, 1);
        Chosen.RemoveAt(at);
    }
}
