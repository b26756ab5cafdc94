using Lepton.Model;
using Lepton.Simulation.Checkers;

namespace Lepton.Simulation.Sharing;

/// <summary>Checks what must happen between the queues of a region without faults.</summary>
internal sealed class SharingCheckers(SharingWorld world, SharingHistory history)
{
    /// <summary>What the manual allows beyond <c>minimumRun</c> and one grace period.</summary>
    public static readonly TimeSpan Margin = TimeSpan.FromSeconds(20);

    private readonly ReferenceSearch _reference = new(world);
    private readonly ILookup<JobId, UnitRun> _ofJobs = history.Runs.ToLookup(run => run.Unit.Id.Job);
    private readonly TimeSpan _bound = world.Work.Region.MinimumRun + SharingWorld.LongestGrace + Margin;

    /// <summary>The runs on the nodes of the region. Waiting work counts wherever it was submitted.</summary>
    private readonly UnitRun[] _runs = Array.FindAll(history.Runs, run => run.Region == world.Work.Nodes[0].Id.Region);

    public IEnumerable<(string Rule, DateTimeOffset At, string Message)> Violations() =>
        LateStarts().Concat(world.IsEndless ? LatePreemptions() : Overtakings()).Concat(NeedlessVictims())
            .Concat(VictimsElsewhere());

    /// <summary>
    /// The first unit of a queue starts within the bound if borrowers or lower priorities are in its way.
    /// </summary>
    private IEnumerable<(string, DateTimeOffset, string)> LateStarts()
    {
        var since = new Dictionary<(TaskId Unit, string Rule), DateTimeOffset>();
        foreach (var at in history.Changes)
        {
            foreach (var ((unit, rule), from) in since.Where(one => at - one.Value > _bound).Take(1))
            {
                yield return (rule, at, $"{unit} could start by preemption from {Seconds(from)}, and still waits.");
                yield break;
            }

            // What is stopping belongs to the unit for which it stops, which the reference does not know.
            var (running, waiting) = (RunningAt(at), history.WaitingAt(at));
            var firsts = waiting.DistinctBy(unit => unit.Queue).Where(unit => IsSurelyFirst(unit, waiting));
            var owners = waiting.FindAll(unit => IsOwner(unit, running));
            var next = new Dictionary<(TaskId, string), DateTimeOffset>();
            foreach (var unit in firsts)
            {
                // Another queue's work within its quota may have reserved idle nodes.
                var hasRivals = owners.Exists(other => other.Queue != unit.Queue);

                // Such work also goes before a unit that has to borrow, whatever its priority.
                var ahead = running.Where(run => !run.Unit.IsPreemptible || run.Unit.Priority >= unit.Priority);
                var yields = hasRivals
                    && _reference.HeldBy(unit.Queue, ahead) + unit.Gpus > _reference.NominalOf(unit.Queue);
                var rule = _reference.FitsByQuota(unit, running, usesEmptyNodes: !hasRivals) ? Rules.QuotaIsGuaranteed
                    : !yields && _reference.FitsByPriority(unit, running) ? Rules.PriorityIsGuaranteed
                    : null;
                if (rule is not null) next[(unit.Id, rule)] = since.GetValueOrDefault((unit.Id, rule), at);
            }

            since = next;
        }
    }

    /// <summary>
    /// Whether a unit is within the quota of its queue or a lower cohort, or was overtaken within it.
    /// </summary>
    private bool IsOwner(WorkUnit unit, List<UnitRun> running)
    {
        if (unit.Gpus <= _reference.NominalOf(unit.Queue) && running.Exists(run =>
            run.Unit.Queue == unit.Queue && MayBeBehind(run.Unit, unit)))
        {
            return true;
        }

        return _reference.PathOf(unit.Queue).SkipLast(1)
            .Any(level => _reference.HeldBy(level, running) + unit.Gpus <= _reference.NominalOf(level));
    }

    private bool IsFifo(WorkUnit unit) => _reference[unit.Queue].Order == QueueOrder.Fifo;

    /// <summary>The order of short work first rests on estimates, which the checkers do not know.</summary>
    private bool MayBeBehind(WorkUnit unit, WorkUnit other) => IsFifo(unit) || unit.Id.Job == other.Id.Job
        ? unit.Order.CompareTo(other.Order) > 0
        : unit.Priority <= other.Priority;

    private bool IsSurelyFirst(WorkUnit unit, List<WorkUnit> waiting) =>
        !waiting.Exists(other => other.Queue == unit.Queue && MayBeBehind(unit, other));

    /// <summary>With short work first, jobs reach maxWait in the order of their last start or end.</summary>
    private DateTimeOffset WaitsSince(WorkUnit unit, DateTimeOffset at) => IsFifo(unit) ? unit.ReadyAt
        : _ofJobs[unit.Id.Job].Where(run => run.From <= at).Select(run => run.To <= at ? run.To : run.From)
            .Append(unit.ReadyAt).Max();

    /// <summary>Later units stop passing the first unit of their queue that its quota could hold.</summary>
    /// <remarks>
    /// They may pass while what ran at its arrival ends, and what backfills ends, with time to spare.
    /// </remarks>
    private IEnumerable<(string, DateTimeOffset, string)> Overtakings()
    {
        var firstSince = new Dictionary<string, (WorkUnit Unit, DateTimeOffset At)>();
        foreach (var at in history.Changes)
        {
            // Work of higher priority may take the capacity that is reserved for a unit.
            var started = _runs.Where(run => run.From == at).ToList();
            var highest = started.Select(run => run.Unit.Priority).DefaultIfEmpty().Max();
            var firsts = history.WaitingAt(at).OrderBy(unit => (-unit.Priority, WaitsSince(unit, at)))
                .DistinctBy(unit => unit.Queue).Where(unit => unit.Priority >= highest && _reference.FitsAlone(unit));
            firstSince = firsts.ToDictionary(
                unit => unit.Queue,
                unit => firstSince.TryGetValue(unit.Queue, out var known) && known.Unit == unit ? known : (unit, at));
            foreach (var run in started)
            {
                if (!firstSince.TryGetValue(run.Unit.Queue, out var first)) continue;
                var bound = (SharingWorld.LongestRun * 4) + (_reference[run.Unit.Queue].MaxWait ?? TimeSpan.Zero);
                if (at - first.At <= bound || !MayBeBehind(run.Unit, first.Unit)) continue;

                var text = $"{run.Unit.Id} overtakes {first.Unit.Id}, first in its queue since {Seconds(first.At)}.";
                yield return (Rules.NoOvertaking, at, text);
                yield break;
            }
        }
    }

    private IEnumerable<(string, DateTimeOffset, string)> LatePreemptions() => _runs
        .Where(run => run.StoppedAt > SharingWorld.LastSubmit + (_bound * 6)).Take(1)
        .Select(run => (
            Rules.PreemptionsStop,
            run.StoppedAt!.Value,
            $"{run.Unit.Id} is preempted, although nothing was submitted or has ended since "
            + $"{Seconds(SharingWorld.LastSubmit)}."));

    /// <summary>
    /// A victim was needless if it could have run beside everything that started in the time that followed.
    /// </summary>
    private IEnumerable<(string, DateTimeOffset, string)> NeedlessVictims()
    {
        foreach (var victim in _runs)
        {
            if (victim.StoppedAt is not { } at || at + _bound > SharingWorld.End) continue;
            if (victim is { Restarts: true, StoppedFor: null }) continue;
            if (FoundCapacityElsewhere(victim, at) || LostToNewcomer(victim, at)) continue;
            var running = RunningAt(at);
            var started = _runs
                .Where(run => run.From > at && run.From <= at + _bound && run.Unit != victim.Unit).ToList();
            var stopped = running.FindAll(run => run.StoppedAt == at);

            // Each start is judged by itself. What the victims of a later one leave over is not known to it.
            if (stopped.Exists(other => other.Reason != victim.Reason && other.Gpus > victim.Gpus)) continue;
            started.RemoveAll(run => stopped.Exists(other => other.Unit == run.Unit));

            // A queue's own victim may be needed only so that the queue may take the others.
            var entitles = started.Exists(run => run.Unit.Queue == victim.Unit.Queue)
                && stopped.Exists(other => other.Unit.Queue != victim.Unit.Queue);

            // Equal tasks may swap the places that were freed for them, so an excused victim counts as staying.
            var staying = running.Where(
                run => !(run.StoppedAt <= at) || (run.StoppedAt == at && FoundCapacityElsewhere(run, at)));
            if (entitles || !_reference.Coexist([victim, .. staying, .. started])) continue;

            yield return (Rules.NoNeedlessVictim, at, $"{victim.Unit.Id} is preempted, and nothing needs its GPUs.");
            yield break;
        }
    }

    /// <summary>Whether its preemptor took a node of another region on which work ended during the grace.</summary>
    /// <remarks>In its own region, only a submit during the grace can free a node that it did not foresee.</remarks>
    private bool FoundCapacityElsewhere(UnitRun victim, DateTimeOffset at) => Array.Exists(history.Runs, run =>
        run.Unit.Id == victim.StoppedFor && !run.Nodes.Intersect(victim.Nodes).Any()
        && (run.Region != victim.Region
            || history.Units.Any(unit => IsAfterStop(victim, unit.Id.Owner, unit.ReadyAt) && unit.ReadyAt <= run.From))
        && run.From <= at + SharingWorld.LongestGrace && Array.Exists(history.Runs, ended =>
            IsAfterStop(victim, ended.Region, ended.To) && ended.To <= run.From
            && ended.Nodes.Intersect(run.Nodes).Any()));

    /// <summary>A region cannot know what happens in another one at the instant at which it stops a victim.</summary>
    private static bool IsAfterStop(UnitRun victim, RegionId region, DateTimeOffset at) =>
        region == victim.Region ? at > victim.StoppedAt : at >= victim.StoppedAt;

    /// <summary>Whether work that was submitted during the grace took its node in place of its preemptor.</summary>
    private bool LostToNewcomer(UnitRun victim, DateTimeOffset at)
    {
        if (Array.Find(history.Units, one => one.Id == victim.StoppedFor) is not { } preemptor) return false;
        var next = Array.FindAll(_runs, run => run.From > at && run.From <= victim.To + Margin);
        return !Array.Exists(next, run => run.Unit == preemptor) && Array.Exists(next, run =>
            IsAfterStop(victim, run.Unit.Id.Owner, run.Unit.ReadyAt) && run.Unit.ReadyAt <= victim.To
            && TakesByRight(run, victim, preemptor));
    }

    /// <summary>
    /// Whether a start takes a node of the victims that stop together, by a higher priority or within its quota.
    /// </summary>
    private bool TakesByRight(UnitRun start, UnitRun victim, WorkUnit preemptor) =>
        _runs.Where(run => (run.StoppedFor, run.StoppedAt) == (victim.StoppedFor, victim.StoppedAt))
            .Any(run => start.Nodes.Intersect(run.Nodes).Any())
        && (start.Unit.Queue == preemptor.Queue
            ? start.Unit.Priority > preemptor.Priority
            : !_reference.Borrows(
                start.Unit.Queue, preemptor.Queue,
                RunningAt(start.From).FindAll(run => run == start || run.From < start.From)));

    /// <summary>The victims of one start are stopped in one region.</summary>
    private IEnumerable<(string, DateTimeOffset, string)> VictimsElsewhere() => (
        from victim in _runs.Where(run => run.StoppedFor is not null)
        from other in history.Runs
        where other.StoppedFor == victim.StoppedFor && other.Region != victim.Region
            && other.StoppedAt >= victim.StoppedAt && other.StoppedAt < victim.To
        let next = Array.FindAll(_runs, run => run.From >= victim.StoppedAt && run.From <= victim.To + _bound)
        let unit = Array.Find(history.Units, one => one.Id == victim.StoppedFor)!
        where !Array.Exists(next, run => TakesByRight(run, victim, unit))
        select (Rules.VictimsInOneRegion, other.StoppedAt!.Value,
            $"Work is stopped for {victim.StoppedFor} in {victim.Region} and in {other.Region}.")).Take(1);

    private List<UnitRun> RunningAt(DateTimeOffset at) => [.. _runs.Where(run => run.From <= at && at < run.To)];

    private static string Seconds(DateTimeOffset at) => $"second {(long)(at - SharingWorld.Start).TotalSeconds}";
}
