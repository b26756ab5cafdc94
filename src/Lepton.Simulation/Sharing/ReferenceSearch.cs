using Lepton.Model;

namespace Lepton.Simulation.Sharing;

/// <summary>
/// Decides by trying every set of victims what a unit could get. It shares no code with the scheduler.
/// </summary>
/// <remarks>
/// It knows what <see cref="SharingWorld"/> draws: whole GPUs of one model, and quotas of queues only.
/// </remarks>
internal sealed class ReferenceSearch(SharingWorld world)
{
    private readonly Dictionary<string, QueueSettings> _queues = world.Queues.ToDictionary(queue => queue.Name);
    private readonly Dictionary<NodeId, int> _gpus =
        world.Work.Nodes.ToDictionary(node => node.Id, node => node.Spec.Devices.Length);

    private readonly Dictionary<string, string[]> _paths = [];

    public int NominalOf(string queue) => _queues.Values.Where(one => PathOf(one.Name).Contains(queue))
        .Sum(one => one.Quotas is [var quota] ? (int)(quota.Nominal / 1000) : 0);

    public int HeldBy(string queue, IEnumerable<WorkUnit> units) =>
        units.Where(unit => PathOf(unit.Queue).Contains(queue)).Sum(unit => unit.Gpus);

    /// <summary>Whether all these could run at once, where they did.</summary>
    public bool Coexist(List<UnitRun> runs) => KeepQuotas([.. runs.Select(run => run.Unit)])
        && _gpus.All(node => Taken(node.Key, runs) <= node.Value);

    /// <summary>Whether a unit would be within its queue's quota, and fit, once some borrowers have left.</summary>
    /// <param name="usesEmptyNodes">False: it may use only nodes on which it could preempt something.</param>
    public bool FitsByQuota(WorkUnit unit, List<UnitRun> running, bool usesEmptyNodes)
    {
        var units = running.ConvertAll(run => run.Unit);
        if (HeldBy(unit.Queue, units) + unit.Gpus > NominalOf(unit.Queue)) return false;
        var borrowers = running.FindAll(run => run.Unit.IsPreemptible && run.Unit.Queue != unit.Queue
            && Borrows(run.Unit.Queue, unit.Queue, units));
        return Search(unit, running, borrowers, usesEmptyNodes, mustPreempt: false);
    }

    /// <summary>
    /// Whether a unit does not fit now, but would once some work of lower priority in its queue has left.
    /// </summary>
    public bool FitsByPriority(WorkUnit unit, List<UnitRun> running)
    {
        var lower = running.FindAll(run =>
            run.Unit.IsPreemptible && run.Unit.Queue == unit.Queue && run.Unit.Spec.Priority < unit.Spec.Priority);
        return Search(unit, running, lower, usesEmptyNodes: false, mustPreempt: true);
    }

    /// <summary>A queue and its cohorts, upwards.</summary>
    private string[] PathOf(string queue) => _paths.TryGetValue(queue, out var path)
        ? path
        : _paths[queue] = _queues[queue].Parent is { } parent ? [queue, .. PathOf(parent)] : [queue];

    /// <summary>Whether a queue is above its quota on every level that it does not share with the lender.</summary>
    private bool Borrows(string queue, string lender, IEnumerable<WorkUnit> units) =>
        PathOf(queue).Except(PathOf(lender)).All(level => HeldBy(level, units) > NominalOf(level));

    private static int Taken(NodeId node, List<UnitRun> runs) =>
        runs.Sum(run => run.Nodes.Count(one => one == node) * run.Unit.GpusEach);

    private bool KeepQuotas(List<WorkUnit> units) => _queues.Values.All(queue =>
        HeldBy(queue.Name, units) <= NominalOf(queue.Name)
            + (queue.Parent is null ? 0 : queue.Quotas is [{ BorrowLimit: { } limit }] ? limit / 1000 : int.MaxValue)
        && HeldBy(queue.Name, units.Where(unit => !unit.IsPreemptible)) <= NominalOf(queue.Name));

    /// <summary>
    /// Removes victims one by one, the smallest first. Each must borrow at the moment of its removal.
    /// </summary>
    private bool Search(
        WorkUnit unit, List<UnitRun> running, List<UnitRun> victims, bool usesEmptyNodes, bool mustPreempt)
    {
        var nodes = _gpus.Where(node => usesEmptyNodes || victims.Exists(run => run.Nodes.Contains(node.Key))).ToList();
        var left = running.ToList();
        victims = [.. victims.OrderBy(run => (run.Unit.Gpus, run.Unit.Queue, run.Nodes[0]))];
        return !(mustPreempt && Fits([.. _gpus])) && Fits(nodes, victims) && From(0);

        bool Fits(List<KeyValuePair<NodeId, int>> among, List<UnitRun>? without = null)
        {
            var stay = without is null ? left : [.. left.Except(without)];
            return among.Sum(node => (node.Value - Taken(node.Key, stay)) / unit.GpusEach) >= unit.Members.Length
                && KeepQuotas([unit, .. stay.Select(run => run.Unit)]);
        }

        bool From(int first)
        {
            if (Fits(nodes)) return true;
            for (var i = first; i < victims.Count; i++)
            {
                var victim = victims[i];
                var isLikeTheLast = i > first && victim.Nodes.SequenceEqual(victims[i - 1].Nodes)
                    && (victim.Unit.Gpus, victim.Unit.Queue) == (victims[i - 1].Unit.Gpus, victims[i - 1].Unit.Queue);
                if (isLikeTheLast || !Borrows(victim.Unit.Queue, unit.Queue, left.Select(run => run.Unit))) continue;
                left.Remove(victim);
                var fits = From(i + 1);
                left.Add(victim);
                if (fits) return true;
            }

            return false;
        }
    }
}
