using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing.FairShare;

namespace Lepton.Scheduling.StateMachines.Regions.Books;

/// <summary>Quota that is kept for a task or gang that has not started.</summary>
/// <param name="Amounts">What it will take in all.</param>
internal sealed record QuotaReservation(TaskId Task, int Queue, TaskShape Shape, long[] Amounts)
{
    /// <summary>The running tasks whose quota it gets.</summary>
    public IReadOnlyList<Flight> Victims { get; init; } = [];

    /// <summary>
    /// Set if it is kept only because the task is first in its queue. Null: it binds all other tasks.
    /// </summary>
    public FirstInQueue? First { get; init; }

    /// <summary>The task's priority, if its victims are still protected and will be chosen again.</summary>
    public int? PendingPriority { get; init; }
}

/// <summary>Says whom the quota of a queue's first job is kept from.</summary>
/// <param name="Start">The ticks at which the job is estimated to start. Tasks that end by then may backfill.</param>
/// <param name="BindsOwners">Later tasks of its queue wait even if they are within the queue's quota.</param>
internal sealed record FirstInQueue(Asker By, long Start, bool BindsOwners, BoundBorrowers Borrowers)
{
    public bool StopsOwnBackfill { get; init; }

    /// <summary>It waits for other tasks that cannot be preempted, so it keeps quota only from more of those.</summary>
    public bool BindsOnlyFirm { get; init; }
}

/// <summary>The tasks of other queues that must not borrow reserved quota.</summary>
internal enum BoundBorrowers
{
    /// <summary>The job can reclaim the quota, so it need not lie idle.</summary>
    None,

    /// <summary>The job has to borrow too, so it goes before queues with a larger share.</summary>
    LargerShares,

    All,
}

/// <summary>Keeps reserved quota from other tasks, by charging it to <see cref="QuotaBook.Planned"/>.</summary>
/// <remarks>
/// Everything that asks the quotas sees all reservations, except within <see cref="SeenBy"/>.
/// Cost: O(queues whose first job has reserved) for each such view.
/// </remarks>
internal sealed class QuotaReservations(QueueDesk desk, Admission admission, FlightBook flights)
{
    private readonly Dictionary<TaskId, QuotaReservation> _held = [];
    private readonly Dictionary<TaskId, DateTimeOffset> _postponed = [];

    /// <summary>How many holds of each queue have each <see cref="QuotaReservation.PendingPriority"/>.</summary>
    private readonly Dictionary<(int Queue, int Priority), int> _pending = [];

    /// <summary>A queue's first job, and if that lets owners pass, the first one behind it that does not.</summary>
    private readonly SortedDictionary<(int Queue, bool BindsOwners), QuotaReservation> _first = [];
    private readonly List<(QuotaBook Book, int Queue, long[] Amounts, int Sign)> _lifted = [];
    private Viewer? _viewer;

    public bool IsEmpty => _held.Count == 0 && _first.Count == 0;

    /// <summary>The task that looks for victims would borrow beside what a job ahead of it has reserved.</summary>
    public bool OwnQuotaIsReserved { get; private set; }

    /// <summary>The task that looks for victims lacks only quota that a job ahead of it has reserved.</summary>
    public bool WaitsForFirstJob { get; private set; }

    /// <summary>Whether a job of the queue keeps quota from all later ones.</summary>
    public bool HasFirst(int queue) => _first.ContainsKey((queue, true));

    public bool IsFor(TaskId task) => _held.ContainsKey(task) || _first.Values.Any(one => one.Task == task);

    /// <summary>Whether tasks are being stopped for a task.</summary>
    public bool AwaitsVictims(TaskId task) =>
        _held.TryGetValue(task, out var held) && held.Victims.Any(victim => victim.IsPutOff);

    /// <summary>The reservations that keep a queue's quota from the task in view, by their tasks.</summary>
    public IEnumerable<QuotaReservation> Against(int queue) => _held.Values.Concat(_first.Values)
        .Where(one => desk.Tree.TopOf(one.Queue) == desk.Tree.TopOf(queue) && one.Task != _viewer?.Asker.Task)
        .Where(one => one.First is null || _viewer is not { } viewer || Binds(one, viewer))
        .OrderBy(one => one.Task);

    public void Add(QuotaReservation reservation)
    {
        if (!desk.Quotas.MetersAny(reservation.Queue)
            && !desk.Tree.PreemptsForFairShare(desk.Tree.ParentOf(reservation.Queue))
            && reservation.Victims.Count == 0)
        {
            return;
        }

        if (reservation.First is not { } first) _held.Add(reservation.Task, reservation);
        else if (!_first.TryAdd((reservation.Queue, first.BindsOwners && !first.BindsOnlyFirm), reservation)) return;
        BookOf(reservation).Charge(reservation.Queue, reservation.Amounts);
        CountPending(reservation, 1);
        View(_viewer);
    }

    /// <summary>Lets tasks that end by this time use the quota that is held for a task.</summary>
    public void Postpone(TaskId task, DateTimeOffset start) => _postponed[task] = start;

    /// <summary>Returns the quota that is held for a task.</summary>
    public void Release(TaskId task)
    {
        _postponed.Remove(task);
        if (!_held.Remove(task, out var held)) return;
        BookOf(held).Release(held.Queue, held.Amounts);
        CountPending(held, -1);
        View(_viewer);
    }

    /// <summary>Returns the quota of all first jobs. Each reserves again in its turn.</summary>
    public void BeginPass()
    {
        foreach (var first in _first.Values) BookOf(first).Release(first.Queue, first.Amounts);
        _first.Clear();
    }

    /// <summary>Charges what is held to new quotas.</summary>
    /// <param name="before">The queues by whose numbers it was charged.</param>
    public void ChangeQueues(QueueTree before)
    {
        var held = _held.Values.ToList();
        _held.Clear();
        _pending.Clear();
        _first.Clear();
        foreach (var one in held)
        {
            if (desk.Find(before.NameOf(one.Queue)) is >= 0 and var queue) Add(one with { Queue = queue });
        }
    }

    /// <summary>Until the result is disposed, the quotas count only the reservations that bind one task.</summary>
    /// <param name="toPreempt">The task looks for victims, and so passes the first jobs of other queues.</param>
    public Scope SeenBy(in Asker asker, TaskShape shape, DateTimeOffset now, bool toPreempt = false)
    {
        var outer = _viewer;
        View(new Viewer(asker, shape, now, toPreempt));
        return new Scope(this, outer);
    }

    private QuotaBook BookOf(QuotaReservation reservation) => desk.QuotasOf(reservation.Shape).Planned;

    private void View(Viewer? viewer)
    {
        (_viewer, OwnQuotaIsReserved, WaitsForFirstJob) = (viewer, false, false);
        if (IsEmpty && _lifted.Count == 0) return;
        foreach (var lift in _lifted) Change(lift.Book, lift.Queue, lift.Amounts, -lift.Sign);
        _lifted.Clear();
        if (viewer is not { Asker.Queue: > QueueTree.Root } task) return;

        // A task sees the quotas as without its own preemption, so it takes nothing that is freed for others.
        if (_held.TryGetValue(task.Asker.Task, out var own))
        {
            Lift(BookOf(own), own.Queue, own.Amounts, -1);
            foreach (var victim in own.Victims)
            {
                if (victim is not { IsLeaving: true, Amounts: { } held } || flights.Find(victim.Task) != victim)
                {
                    continue;
                }

                Lift(desk.QuotasOf(victim.Shape).Planned, victim.Queue, held, 1);
            }
        }

        foreach (var (holder, start) in _postponed)
        {
            var backfills = holder != task.Asker.Task && !task.ToPreempt && task.Now + task.Asker.Bound <= start;
            if (backfills && _held.TryGetValue(holder, out var one)) Lift(BookOf(one), one.Queue, one.Amounts, -1);
        }

        var top = desk.Tree.TopOf(task.Asker.Queue);
        foreach (var first in _first.Values)
        {
            if (desk.Tree.TopOf(first.Queue) != top || Binds(first, task)) continue;
            Lift(BookOf(first), first.Queue, first.Amounts, -1);
        }

        // A task behind its queue's first job frees what it takes itself, and not also what that job still lacks.
        foreach (var bindsOwners in task.ToPreempt ? (ReadOnlySpan<bool>)[false, true] : [])
        {
            if (!_first.TryGetValue((task.Asker.Queue, bindsOwners), out var ahead) || !Binds(ahead, task)) continue;
            var (planned, queue) = (desk.Quotas.Planned, ahead.Queue);
            var charges = admission.Charges(task.Shape, queue, task.Asker.Members).ToList();
            var isShort = !charges.Exists(amounts => planned.HasUnused(queue, amounts));
            OwnQuotaIsReserved |= charges.TrueForAll(amounts => planned.WouldBorrow(queue, amounts));
            planned.Release(queue, ahead.Amounts);
            WaitsForFirstJob |= isShort && OwnQuotaIsReserved && charges.Exists(one => planned.HasUnused(queue, one));
            planned.Charge(queue, ahead.Amounts);
            var lacking = ahead.Amounts.Select((amount, kind) => Math.Clamp(-planned.Unused(queue, kind), 0, amount));
            Lift(BookOf(ahead), queue, [.. lacking], -1);
        }

        if (own is null) KeepWithinQuota(task.Asker, task.Shape);
    }

    private void CountPending(QuotaReservation held, int change)
    {
        if (held.PendingPriority is not { } priority) return;
        var key = (held.Queue, priority);
        if ((_pending[key] = _pending.GetValueOrDefault(key) + change) == 0) _pending.Remove(key);
    }

    /// <summary>A task must not make its queue borrow while a higher priority there waits to reclaim quota.</summary>
    private void KeepWithinQuota(in Asker asker, TaskShape shape)
    {
        var (planned, queue, isBehind) = (desk.Quotas.Planned, asker.Queue, false);
        foreach (var held in _pending.Keys) isBehind |= held.Queue == queue && held.Priority > asker.Priority;
        if (!isBehind) return;
        foreach (var amounts in admission.Charges(shape, queue, asker.Members))
        {
            if (!planned.WouldBorrow(queue, amounts)) return;
        }

        var borrowable = new long[planned.Kinds];
        for (var kind = 0; kind < borrowable.Length; kind++)
        {
            var owned = planned.NominalOf(queue, kind) - planned.HeldBy(queue, kind);
            if (!planned.IsMetered(queue, kind) || owned < 0 || planned.HeldBy(queue, kind) == 0) continue;
            borrowable[kind] = Math.Max(0, planned.Unused(queue, kind) - owned);
        }

        Lift(planned, queue, borrowable, 1);
    }

    private void Lift(QuotaBook book, int queue, long[] amounts, int sign)
    {
        Change(book, queue, amounts, sign);
        _lifted.Add((book, queue, amounts, sign));
    }

    private static void Change(QuotaBook book, int queue, long[] amounts, int sign)
    {
        if (sign > 0) book.Charge(queue, amounts);
        else book.Release(queue, amounts);
    }

    private bool Binds(QuotaReservation reservation, in Viewer viewer)
    {
        var (first, asker, tree) = (reservation.First!, viewer.Asker, desk.Tree);
        if (first.BindsOnlyFirm && !viewer.Shape.IsFirm) return false;
        if (asker.Task == reservation.Task || _held.ContainsKey(asker.Task)) return false;
        var isOwnQueue = !tree.Fork(asker.Queue, reservation.Queue, out var side, out var other);
        if ((viewer.Now + asker.Bound)?.Ticks <= first.Start && !(isOwnQueue && first.StopsOwnBackfill)) return false;
        if (isOwnQueue && asker.Priority > first.By.Priority) return false;
        if (isOwnQueue && first.BindsOwners) return true;
        if (!isOwnQueue && (viewer.ToPreempt || first.Borrowers == BoundBorrowers.None)) return false;
        var borrows = admission.Charges(viewer.Shape, asker.Queue, asker.Members)
            .All(amounts => desk.Quotas.WouldBorrowAcross(asker.Queue, reservation.Queue, amounts));
        return borrows && (isOwnQueue || first.Borrowers == BoundBorrowers.All
            || (desk.Shares.ShareOf(other), first.By.Since).CompareTo((desk.Shares.ShareOf(side), asker.Since)) < 0);
    }

    internal readonly record struct Viewer(Asker Asker, TaskShape Shape, DateTimeOffset Now, bool ToPreempt);

    internal readonly struct Scope(QuotaReservations reservations, Viewer? outer) : IDisposable
    {
        public void Dispose() => reservations.View(outer);
    }
}
