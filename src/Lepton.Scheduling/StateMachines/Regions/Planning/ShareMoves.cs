using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Books;
using Lepton.Scheduling.StateMachines.Regions.Gates;
using Lepton.Scheduling.StateMachines.Regions.Orders;
using Lepton.Scheduling.StateMachines.Regions.Searches;

namespace Lepton.Scheduling.StateMachines.Regions.Planning;

/// <summary>Reports the demand for fleet quotas to the coordinator, and gives and takes their shares.</summary>
internal sealed class ShareMoves(RegionBooks books, RegionSearches searches, BudgetWatch budgets)
{
    /// <summary>So many jobs of a queue are looked at.</summary>
    private const int MostJobs = 256;

    private readonly FleetShares _shares = books.FleetShares;
    private readonly QueueDesk _desk = books.Desk;

    /// <summary>Applies the stored transfers, before any task is counted.</summary>
    public void Restore()
    {
        if (!_shares.Transfers.IsEmpty) books.Take(books.Settings);
    }

    public Reply Report(Moment now) => !books.Tenure.MayStart || !books.Peers.UsesClaims
        ? new Busy(books.Settings.ResendFirst)
        : new ShareReport(
            books.Self, books.Fleet.Regions, [.. _shares.Quotas.Select(key => StateOf(key, now))], _shares.Transfers);

    /// <summary>Lowers this region's shares. A share that it has begun to use since its report stays.</summary>
    public Reply Give(GiveShares order, Moment now, Effects effects)
    {
        if (!books.Tenure.MayStart) return new Busy(books.Settings.ResendFirst);
        foreach (var transfer in order.Transfers.OrEmpty())
        {
            if (transfer.From != books.Self || !books.Fleet.Regions.Contains(transfer.To)) continue;
            var more = _shares.Increase(transfer);
            if (more > 0 && more <= _shares.Unused(transfer.Quota)) Apply(transfer, now, effects);
        }

        return Ack.Done;
    }

    /// <summary>Takes what a region has given. After a restore, this also recalls what that region was given.</summary>
    public void Hear(RegionId region, Moment now, Effects effects)
    {
        foreach (var transfer in books.Peers.Find(region)?.Summary?.Load?.Transfers.OrEmpty() ?? [])
        {
            var isItsOwn = transfer.From == region || transfer.To == region;
            if (isItsOwn && _shares.Increase(transfer) > 0) Apply(transfer, now, effects);
        }
    }

    private void Apply(ShareTransfer transfer, Moment now, Effects effects)
    {
        _shares.Record(transfer);
        effects.Save();
        books.Take(books.Settings);
        searches.ChangeQuotas();
        budgets.Follow(now, effects);
        books.Agenda.PlanSoon(now, effects);
    }

    private ShareState StateOf(FleetQuotaKey key, Moment now)
    {
        var (tree, kind) = (_desk.Tree, _desk.Kinds.NumberOf(key.Kind));
        var rentable = books.Ledger.Rentable.IsEmpty ? 0 : key.Total;
        var total = (kind < _desk.Totals.Length ? _desk.Totals[kind] : 0) + rentable;
        var tops = Enumerable.Range(tree.FirstChildOf(QueueTree.Root), tree.ChildrenOf(QueueTree.Root)).ToList();
        var demands = tree.Queues.Where(queue => IsUnder(queue, tree.Find(key.Queue)))
            .SelectMany(queue => DemandsOf(queue, kind, now));
        return new(
            key,
            _shares.Unused(key),
            total - tops.Sum(top => _desk.Quotas.NominalOf(top, kind)),
            total - rentable - tops.Sum(top => _desk.Quotas.HeldBy(top, kind)),
            _desk.Quotas.NominalOf(tree.Find(key.Queue), kind),
            [.. demands]);
    }

    private bool IsUnder(int node, int above) =>
        node == above || (node > QueueTree.Root && IsUnder(_desk.Tree.ParentOf(node), above));

    private IEnumerable<ShareDemand> DemandsOf(int queue, int kind, Moment now) =>
        from line in (books.Queue.LinesOf(_desk.Tree.NameOf(queue))?.Rows ?? [])
            .Where(one => one is not { Count: 0, Claims: null }).Take(MostJobs)
        from want in WantsOf(line, now)
        where want.Count > 0 && CouldRun(want.Shape, want.Members)
        let each = books.Admission.Charges(want.Shape, queue, want.Members).Max(all => all.ElementAtOrDefault(kind))
        where each > 0
        group want.Count by (line.Key, each, want.IsSurplus) into same
        let key = same.Key.Key
        select new ShareDemand(
            key.Job, same.Key.IsSurplus ? int.MinValue : key.Priority, key.SubmittedAt, same.Key.each, same.Sum());

    private bool CouldRun(TaskShape shape, int members) =>
        shape.Allows(books.Self) && !books.Admission.IsClosedTo(shape) && shape.RolesOf(members).All(role =>
            role.Count - books.Ledger.Rentable.MostOf(role.Shape) <= books.Models.Of(role.Shape).Sum(on => on.Members));

    private IEnumerable<(TaskShape Shape, int Members, int Count, bool IsSurplus)> WantsOf(QueueLine line, Moment now)
    {
        foreach (var wait in new CapacityWaits(books).In(line, now))
        {
            yield return wait.IsGang ? (wait.Shape, wait.Tasks, 1, false) : (wait.Shape, 1, wait.Tasks, false);
        }

        foreach (var entry in line.Claims?.Values.AsEnumerable() ?? [])
        {
            yield return (entry.Shape, entry.Claim!.LeastMembers, 1, entry.Run!.IsSurplus);
        }

        foreach (var group in line.Own?.Groups.Where(one => one is { UnderWay: > 0, Template.Elastic: not null }) ?? [])
        {
            var more = Math.Min(group.Template.Elastic!.Max, group.Group.Count - group.Settled) - group.UnderWay;
            yield return (group.ShapeOf(group.Group.First), 1, more, true);
        }
    }
}
