using Lepton.Model;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Scheduling.Queueing.Reserving;

namespace Lepton.Scheduling.StateMachines.Regions.Books;

/// <summary>All holds of a region. Only the commit changes them.</summary>
/// <remarks>Nothing is stored. After a restart, the waiting work is nominated again.</remarks>
internal sealed class HoldBook(RegionBooks books)
{
    /// <summary>The kinds of resource that reservations look at.</summary>
    private const int ReservedKinds = 32;

    private readonly SortedDictionary<TaskId, Hold> _ofNodes = [];

    /// <summary>A queue's first job, and if that lets owners pass, the first one behind it that does not.</summary>
    private readonly SortedDictionary<(int Queue, bool BindsOwners), Hold> _ofQuota = [];

    /// <summary>The highest index of each job that had a hold when the pass began.</summary>
    private readonly Dictionary<JobId, int> _lastHeld = [];

    private int _layout = -1;

    /// <summary>The holds by node and time.</summary>
    public NodeCalendar<TaskId> Calendar { get; } = new(ReservedKinds) { Outranks = books.Outranks };

    /// <summary>The holds as the quotas count them.</summary>
    public QuotaView Quota => field ??= new(books, this);

    /// <summary>The overtaken jobs whose reservations bind all queues from the start of the pass.</summary>
    public IReadOnlyList<TaskId> Overdue { get; private set; } = [];

    public IEnumerable<Hold> All => OfNodes.Concat(OfQuota);

    public IReadOnlyCollection<Hold> OfNodes => _ofNodes.Values;

    public IReadOnlyCollection<Hold> OfQuota => _ofQuota.Values;

    /// <summary>The holds that a preemptor may take.</summary>
    public IEnumerable<Hold> Preemptible => OfNodes.Where(hold => hold.Request is not null);

    /// <summary>Holds name nodes by numbers, which change when nodes come or go.</summary>
    public bool IsNumbered => _layout == books.Ledger.Layout;

    /// <summary>Whether some node may be closed to ordinary placement.</summary>
    public bool ClosesNodes { get; set; }

    public Hold? Of(TaskId task) => _ofNodes.GetValueOrDefault(task);

    public Hold? PreemptibleOf(TaskId task) => Of(task) is { Request: not null } hold ? hold : null;

    /// <summary>The nodes that are held for a task's imminent start; null if it has at most a reservation.</summary>
    public Reservation? HeldFor(TaskId task) =>
        Calendar.Held > 0 && Of(task) is { Nodes.IsHeld: true } hold ? hold.Nodes : null;

    public bool IsHeld(TaskId task) => HeldFor(task) is not null;

    public bool IsExpected(TaskId task) => Of(task) is { IsExpected: true };

    /// <summary>Whether the task has come from another region for the capacity that is held for it.</summary>
    public bool IsAwarded(TaskId task) =>
        IsHeld(task) && (books.Guests.GetValueOrDefault(task)?.IsAwarded ?? books.Claims.All.ContainsKey(task));

    /// <summary>Whether the task has its nodes, and a download to them was ordered.</summary>
    public bool IsPrefetching(TaskId task) => books.Prefetches.Find(task) is not null && IsHeld(task);

    /// <summary>Whether a later task of the same job has a hold, so that a pass must not skip it.</summary>
    public bool HoldsLater(TaskId task) => _lastHeld.Count > 0 && _lastHeld.GetValueOrDefault(task.Job) > task.Index;

    public bool WasHeld(JobId job) => _lastHeld.ContainsKey(job);

    /// <summary>Whether a job of the queue keeps quota from all later ones.</summary>
    public bool HasFirst(int queue) => _ofQuota.ContainsKey((queue, true));

    public bool IsOn(Reservation nodes, NodeId node) =>
        books.Ledger.Find(node) is { } entry && nodes.CountOn(entry.Number) > 0;

    /// <summary>Lets each reservation wait for its owner's turn, and returns the quota of all first jobs.</summary>
    public void BeginPass(IEnumerable<TaskId> overdue)
    {
        _layout = books.Ledger.Layout;
        Calendar.BeginPass();
        Overdue = [.. overdue.Where(_ofNodes.ContainsKey)];
        foreach (var owner in Overdue) Calendar.Keep(owner);
        _lastHeld.Clear();
        foreach (var hold in OfNodes.Where(hold => hold.Nodes.IsHeld)) _lastHeld[hold.Owner.Job] = hold.Owner.Index;
        foreach (var hold in OfQuota) Quota.Charge(hold, -1);
        _ofQuota.Clear();
    }

    /// <summary>Enters a hold, in place of the one that its owner has.</summary>
    public void Put(Hold hold)
    {
        if (hold.First is { } first)
        {
            var key = (first.By.Queue, first.BindsOwners && !first.BindsOnlyFirm);
            if (_ofQuota.TryAdd(key, hold)) Quota.Charge(hold, 1);
            return;
        }

        if (_ofNodes.Remove(hold.Owner, out var old)) Quota.Charge(old, -1);
        _ofNodes.Add(hold.Owner, hold);
        if (ReferenceEquals(old?.Nodes, hold.Nodes)) Calendar.Keep(hold.Owner);
        else Calendar.Put(hold.Owner, hold.Nodes);
        Quota.Charge(hold, 1);
    }

    public Hold? Remove(TaskId owner)
    {
        if (!Calendar.Release(owner) || !_ofNodes.Remove(owner, out var hold)) return null;
        Quota.Charge(hold, -1);
        return hold;
    }

    /// <summary>Charges the holds to new quotas.</summary>
    /// <param name="before">The queues by whose numbers they were charged.</param>
    public void ChangeQueues(QueueTree before)
    {
        _ofQuota.Clear();
        Quota.Reset();
        foreach (var hold in OfNodes.ToList())
        {
            var queue = hold.Quota is null ? -1 : books.Desk.Find(before.NameOf(hold.Quota.Queue));
            var quota = queue < 0 ? null : hold.Quota! with { Queue = queue };
            Quota.Charge(_ofNodes[hold.Owner] = hold with { Quota = quota, Displaced = [] }, 1);
        }
    }
}
