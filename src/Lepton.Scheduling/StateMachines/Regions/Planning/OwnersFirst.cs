using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Books;

namespace Lepton.Scheduling.StateMachines.Regions.Planning;

/// <summary>Lets a queue borrow only after the work within quota in its cohort has had its turn.</summary>
/// <remarks>
/// Each start has a tier, with one value for each level from the top cohort down: 0 within the quota, 1 if it would
/// begin to borrow, and 2 if it borrows already. With fair-share preemption the value grows with what is borrowed, so
/// that nothing starts that another queue would preempt. Within a tier, queues take turns by their shares.
/// </remarks>
internal sealed class OwnersFirst(RegionBooks books)
{
    private static readonly double[] s_withinQuota = [0];
    private static readonly Comparer<double[]> s_order = Comparer<double[]>.Create(Compare);

    private readonly QueueDesk _desk = books.Desk;

    /// <summary>The tier that each top cohort has reached in this pass.</summary>
    private readonly Dictionary<int, double[]> _reached = [];

    /// <summary>The queues whose turn is suspended, with the tier of their next task.</summary>
    private readonly SortedDictionary<int, double[]> _waiting = [];

    public void BeginPass()
    {
        _reached.Clear();
        _waiting.Clear();
    }

    public bool IsWaiting(int queue) => _waiting.Count > 0 && _waiting.ContainsKey(queue);

    /// <summary>Whether nothing has been allowed to borrow in a top cohort yet.</summary>
    public bool ServesOwners(int top) => !_reached.ContainsKey(top);

    /// <summary>Suspends the queue's turn if its next task could start, but only in a later tier.</summary>
    public bool MustWait(TaskId task, int queue, TaskShape shape, int members, Moment now)
    {
        var tree = _desk.Tree;
        var parent = tree.ParentOf(queue);
        if (parent == QueueTree.Root || (!_desk.Quotas.MetersAny(queue) && !tree.PreemptsForFairShare(parent)))
        {
            return false;
        }

        var reached = _reached.GetValueOrDefault(tree.TopOf(queue), s_withinQuota);
        var tiers = books.Admission.Charges(shape, queue, members)
            .Where(amounts => _desk.QuotasOf(shape).HasUnused(queue, amounts))
            .Select(amounts => TierOf(queue, amounts)).Order(s_order).ToList();
        if (tiers.Count == 0 || Compare(tiers[^1], reached) <= 0) return false;

        // Where the tier depends on the model, that of the model counts which the task would get.
        var tier = tiers[0];
        if (Compare(tier, reached) <= 0)
        {
            if (shape.Differ(members)) return false;
            if (books.Admission.Admit(shape, queue, members) is not { } admitted) return false;
            if (books.Picker.PickHere(books.Ranking.Rank(admitted, task, now)) is not { Node: not null } place)
            {
                return false;
            }

            tier = TierOf(queue, Amounts.Times(_desk.Granted(shape, place), members));
            if (Compare(tier, reached) <= 0) return false;
        }

        _waiting[queue] = tier;
        return true;
    }

    /// <summary>Resumes the queues of a top cohort that wait for its next tier.</summary>
    public void Resume(int top)
    {
        var waiting = _waiting.Where(one => _desk.Tree.TopOf(one.Key) == top).ToList();
        if (waiting.Select(one => one.Value).Min(s_order) is not { } next) return;
        _reached[top] = next;
        foreach (var (queue, _) in waiting.Where(one => Compare(one.Value, next) == 0))
        {
            _waiting.Remove(queue);
            _desk.Shares.SetActive(queue, true);
        }
    }

    /// <summary>A queue on a higher level counts as being the same on all levels below.</summary>
    private static int Compare(double[] a, double[] b)
    {
        for (var level = 0; level < Math.Max(a.Length, b.Length); level++)
        {
            var order = a[Math.Min(level, a.Length - 1)].CompareTo(b[Math.Min(level, b.Length - 1)]);
            if (order != 0) return order;
        }

        return 0;
    }

    private double[] TierOf(int queue, long[] amounts)
    {
        var (tree, tier) = (_desk.Tree, new List<double>());
        for (var node = queue; tree.ParentOf(node) != QueueTree.Root; node = tree.ParentOf(node))
        {
            tier.Insert(
                0, tree.PreemptsForFairShare(tree.ParentOf(node)) ? ByShare(node, amounts) : ByQuota(node, amounts));
        }

        return [.. tier];
    }

    private double ByQuota(int node, long[] amounts)
    {
        var (quotas, value) = (_desk.Quotas, 0);
        for (var kind = 0; kind < amounts.Length; kind++)
        {
            if (amounts[kind] == 0 || !quotas.IsMetered(node, kind)) continue;
            var unused = quotas.NominalOf(node, kind) - quotas.HeldBy(node, kind);
            value = Math.Max(value, unused >= amounts[kind] ? 0 : unused > 0 ? 1 : 2);
        }

        return value;
    }

    /// <summary>Devices count if the task has any, and kinds without a quota only if no kind has one.</summary>
    private double ByShare(int node, long[] amounts)
    {
        var (quotas, share) = (_desk.Quotas, 0.0);
        var hasDevices = amounts.Skip(ResourceKinds.Memory + 1).Any(amount => amount > 0);
        var kinds = Enumerable.Range(0, Math.Min(amounts.Length, quotas.Kinds))
            .Where(kind => amounts[kind] > 0 && (kind > ResourceKinds.Memory || !hasDevices)).ToList();
        if (kinds.Exists(kind => quotas.IsMetered(node, kind))) kinds.RemoveAll(kind => !quotas.IsMetered(node, kind));
        foreach (var kind in kinds)
        {
            var total = kind < _desk.Totals.Length ? _desk.Totals[kind] : 0;
            share = Math.Max(share, quotas.BorrowedShare(node, kind, amounts[kind], total));
        }

        return share > 0 ? 1 + share : ByQuota(node, amounts) / 2;
    }
}
