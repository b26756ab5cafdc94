using Lepton.Model;
using Lepton.Scheduling.Explaining;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Placement.Filters;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Books;
using Lepton.Scheduling.StateMachines.Regions.Searches;

namespace Lepton.Scheduling.StateMachines.Regions.Answers;

/// <summary>What can never start here, however long it waits; and when nobody can know.</summary>
internal sealed class Never(RegionBooks books, Conflicts conflicts)
{
    private readonly RegionId _self = books.Self;
    private readonly NodeLedger _ledger = books.Ledger;
    private readonly QueueDesk _desk = books.Desk;
    private readonly Conflicts _conflicts = conflicts;

    /// <summary>
    /// Doubt speaks for the task: a node that has not told what it is or has, one that may return from maintenance, or
    /// no node beside those it avoids.
    /// </summary>
    public bool IsInDoubt(TaskShape shape)
    {
        var others = 0;
        foreach (var node in _ledger.Nodes)
        {
            if (shape.AvoidedNodes.Contains(node.Id) || (node.IsGone && !_ledger.Rentable.IsEmpty)) continue;
            if (node.Spec is not { } spec || node.Total == Capacity.Zero
                || (shape.NeedsDevices && spec.DevicesFault is not null) || EndsInTime.WaitsForMaintenance(shape, node))
            {
                return true;
            }

            others++;
        }

        return others == 0 && _ledger.Rentable.IsEmpty;
    }

    /// <summary>A gang that neither the queue nor the nodes could ever hold as a whole; null: they may.</summary>
    public Verdict? NeverTogether(TaskShape shape, string queue, int size, Moment now)
    {
        if (_desk.Find(queue) is var number and >= 0
            && books.Admission.Beyond(shape, number, size) is { } asked
            && (QuotaWords.Never(_desk, number, asked, _self)
                ?? QuotaWords.OfFirm(_desk, shape, number, asked, _self, false))
                is { } quota)
        {
            return quota with { Evidence = $"{quota.Evidence}; all {size} members start together" };
        }

        if (shape.Differ(size)) return NeverWithRoles(shape, queue, size, now);
        if (IsInDoubt(shape)) return null;
        var (members, rentable) = (0L, _ledger.Rentable.MostOf(shape));
        var rooms = new List<(int Node, int Room)>();
        foreach (var node in _ledger.Nodes)
        {
            if (!NodeFit.CouldEverFit(shape, node)) continue;
            members += NodeFit.MostOn(shape, node);
            rooms.Add((node.Number, (int)Math.Min(size, NodeFit.MostOn(shape, node))));
        }

        if (rentable > 0)
        {
            members = rentable + _ledger.Nodes
                .Where(node => MachineOffer.Of(node.Spec) is null)
                .Sum(node => NodeFit.CouldEverFit(shape, node) ? NodeFit.MostOn(shape, node) : 0);
            return members >= size ? null : new(
                PendingReason.Unsatisfiable,
                $"asked {size} members of {Wording.Asked(shape.Demand)} at the same time; the nodes of {_self} hold "
                + $"{members} when its pools have their most machines",
                $"ask for {members} members, or raise the max of a pool");
        }

        if (members >= size && _conflicts.MostApart(shape, rooms, size, now) is var apart && apart < size)
        {
            return new(
                PendingReason.Unsatisfiable,
                $"asked {size} members of {Wording.Asked(shape.Demand)} at the same time, "
                + $"{NearWording.Apart(shape.Neighbours!)}; {Wording.Count(_ledger.Nodes.Count, "node")} of {_self} "
                + $"hold {apart} so when nothing else runs",
                apart > 0
                    ? $"ask for {apart} members, or let more of them be together"
                    : "let more of them be together");
        }

        return members >= size ? null : new(
            PendingReason.Unsatisfiable,
            $"asked {size} members of {Wording.Asked(shape.Demand)} at the same time; "
            + $"{Wording.Count(_ledger.Nodes.Count, "node")} of {_self} hold {members} when nothing else runs",
            members > 0 ? $"ask for {members} members, or less for each" : "ask less for each member");
    }

    private Verdict? NeverWithRoles(TaskShape gang, string queue, int size, Moment now)
    {
        var roles = gang.RolesOf(size);
        foreach (var role in roles)
        {
            if (NeverTogether(role.Shape, queue, role.Count, now) is not { } alone) continue;
            return alone with { Evidence = $"role {role.Name}: {alone.Evidence}" };
        }

        var mayGrow = _ledger.Rentable.FitsAnyRole(gang) || _ledger.Nodes.Any(node => node.Phase == NodePhase.Lost);
        if (mayGrow || roles.Any(role => IsInDoubt(role.Shape))) return null;
        var plans = RolePlan.AllOf(books, gang, _desk.Find(queue)).ToList();
        if (_conflicts.PackAlone(plans, static _ => true, now) is not null || plans.Exists(p => p.GaveUp)) return null;
        return new(
            PendingReason.Unsatisfiable,
            $"{Wording.Count(_ledger.Nodes.Count, "node")} of {_self} cannot hold all roles together, each on one GPU "
            + "model, even when nothing else runs",
            "ask for fewer members, or less for each");
    }
}
