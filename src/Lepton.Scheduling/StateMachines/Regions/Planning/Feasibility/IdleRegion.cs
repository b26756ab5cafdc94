using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Placement.Filters;
using Lepton.Scheduling.Placement.Neighbours;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Pools;
using Lepton.Scheduling.StateMachines.Regions.Searches;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Planning.Feasibility;

/// <summary>A task, or the members of a gang that must start together.</summary>
/// <param name="Queue">Null: no quota limits it.</param>
internal sealed record Work(TaskTemplate Template, TenantId Team, string? Queue, int Members)
{
    /// <summary>Pools rent for it only what their budgets allow now.</summary>
    public bool IsWithinBudgets { get; init; }

    /// <summary>Its queue has only the shares of a fleet quota that can come to the region.</summary>
    public bool IsWithinReach { get; init; }

    public static Work Of(RunSpec run, int members) => new(run.Template, run.Tenant, run.Queue, members);

    public static Work Of(IWorkView state, TaskShape shape, in Asker asker) =>
        new(state.WorkOf(asker.Task).Template, shape.Team, state.QueueOf(asker.Task), asker.Members);
}

/// <summary>Places work on a copy of the region in which nothing runs, with the code that a pass uses.</summary>
/// <remarks>
/// In the copy, all nodes are healthy and past their maintenance, and by default no share or budget limits it.
/// It has only the nodes that could run a member, and at first no more of them than there are members.
/// </remarks>
internal sealed class IdleRegion
{
    private readonly RegionState _copy;
    private readonly Work _work;
    private readonly Moment _now;

    private IdleRegion(IClaimView state, Work work, List<NodeEntry> nodes, Moment now)
    {
        (_work, _now) = (work, now);
        var rented = nodes.Where(node => node.IsRented).ToLookup(node => MachineOffer.Of(node.Spec)!.Pool);
        var pools = state.Ledger.Rentable.All.Select(offer => offer.Pool).DistinctBy(pool => pool.Name).ToList();
        _copy = new RegionState(state.Self, state.Settings with
        {
            Queues = work.Queue is null ? []
                : work.IsWithinReach ? ShareReach.Reachable(state).Queues
                : ShareLayout.Whole(state.Settings.Queues),
            Pools =
            [
                .. pools.Select(pool => pool with
                {
                    Max = pool.Max - rented[pool.Name].Count(), Budget = work.IsWithinBudgets ? pool.Budget : new(),
                }),
            ],
        });
        var states = pools.Select(pool => state.Ledger.Rentable.StateOf(pool.Name)).Select(one =>
            new PoolState(one.Name)
            {
                Learnt = one.Learnt, Month = one.Month, SpentUsdMicros = one.SpentUsdMicros,
                SpotPrices = one.SpotPrices,
            });
        _copy.Ledger.Rentable.Hear([.. states], now.At);
        foreach (var node in nodes) _copy.Ledger.AddIdle(node.Id, node);
    }

    /// <summary>How many members find a place. All do if the work can start.</summary>
    public static int Places(IClaimView state, Work work, Moment now)
    {
        var roles = TaskShape.OfGuest(work.Template, state.Self).OfTeam(work.Team).RolesOf(work.Members);
        var fitting = roles.Select(role => state.Ledger.Nodes.Where(node =>
            !(node is { IsRented: true, Phase: NodePhase.Lost })
            && (NodeFit.CouldEverFit(role.Shape, node) || EndsInTime.WaitsForMaintenance(role.Shape, node)))).ToList();

        // A limit on skew is harder to keep with more nodes, so a part of them proves nothing.
        var enough = work.Template.Spread is { MaxSkew: > 0 } ? int.MaxValue : work.Members;
        var some = fitting.SelectMany(nodes => nodes.Take(enough)).Distinct().ToList();
        var placed = Try(some);
        if (placed == work.Members) return placed;
        var all = fitting.SelectMany(nodes => nodes).Distinct().ToList();
        if (all.Count > some.Count) placed = Try(all);

        // A pool can give back the machines that it has, and rent others.
        return placed < work.Members && all.RemoveAll(node => node.IsRented) > 0 ? Math.Max(placed, Try(all)) : placed;

        int Try(List<NodeEntry> nodes)
        {
            var idle = new IdleRegion(state, work, nodes, now);
            var members = idle.Place();
            return members < work.Members && idle.Rent() ? idle.Place() : members;
        }
    }

    private string QueueName => _work.Queue ?? QueueSettings.DefaultName;

    private int Place()
    {
        _copy.QueueUsage.Count(_copy.Ledger);
        var (entry, searches) = (Enqueue(), new RegionSearches(_copy));
        var asker = _copy.RunTimes.AskerOf(entry, _work.Template, _copy.QueueUsage.Find(QueueName), _now);
        List<(int, WaitingTask?)> members = [.. Enumerable.Range(0, _work.Members).Select(index => (index, entry))];
        var placement = new GangPlacement(_copy, searches);
        var fits = new RolePlacement(_copy, searches, placement)
            .Try(new(asker with { Members = _work.Members }, members, _work.Members), Among(entry), _now);
        placement.Undo();
        return fits ? _work.Members : Math.Min(placement.Places.Count, _work.Members - 1);
    }

    /// <summary>Adds the machines that the pools would rent for the work, and returns whether there are any.</summary>
    private bool Rent()
    {
        var (shape, queue, rentable) = (Among(Enqueue()), _copy.QueueUsage.Find(QueueName), _copy.Ledger.Rentable);
        if (!rentable.FitsAnyRole(shape)) return false;
        var models = new RegionSearches(_copy).Models.Awaited(shape, queue, _work.Members, _now);
        var plan = new GrowthPlan(_copy, [.. _copy.Ledger.Nodes.Select(node => new Bin(node))], _now.At);
        plan.Make([new Want(shape, queue, _work.Members, IsGang: true) { Models = models }], null);
        var machines = plan.Wanted.SelectMany(
            wanted => Enumerable.Repeat(rentable.All.First(one => one.Offer == wanted.Offer).Node, wanted.Count));
        foreach (var (number, machine) in machines.Index())
        {
            var id = new NodeId(_copy.Self, FormattableString.Invariant($"rentable-{number:00000}"));
            _copy.Ledger.AddIdle(id, machine);
        }

        return plan.Wanted.Count > 0;
    }

    private WaitingTask Enqueue()
    {
        var task = new TaskId(_copy.Nobody, 0);
        var grid = ImmutableSortedDictionary<string, string>.Empty;
        var run = new RunSpec(task, "", _work.Team, _work.Template, 0, null, grid, [], 0, _now.At);
        var entry = _copy.WaitingGuest(new(task, 0), run with { Queue = QueueName }, _now);
        _copy.Queue.PutClaim(entry);
        return entry;
    }

    /// <summary>Tasks that the work must be near to may come anywhere, so such a rule asks only for a domain.</summary>
    private TaskShape Among(WaitingTask entry)
    {
        var shape = _copy.Neighbours.Among(entry);
        if (shape.Neighbours is not { } rules) return shape;
        var musts = rules.Musts.Select(term => term is { Kind: NearKind.Near, IsAboutItself: false }
            ? term with { Kind = NearKind.Spread }
            : term);
        return shape.Among(new NeighbourRules(_copy.Near, _copy.Ledger, [.. musts], rules.Wishes, rules.Site));
    }
}
