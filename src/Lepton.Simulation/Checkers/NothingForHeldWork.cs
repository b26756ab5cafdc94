using Lepton.Model;
using Lepton.Scheduling.Placement;

namespace Lepton.Simulation.Checkers;

/// <summary>No region starts held work, or stops a task, rents a machine or asks the coordinator for it.</summary>
/// <remarks>
/// A region hears of events late. So this checks the holds that it must know: start times, parallelism and elastic
/// minimums from the specs, and a used-up team budget, an update or a hold that it has acknowledged. A start time holds
/// by the region's own clock, until some region has ordered a task of that group. So guests and buddy jobs are judged
/// like all others.
/// </remarks>
internal sealed class NothingForHeldWork(IWorldView world) : IChecker
{
    private readonly BudgetsHold _budgets = new(world);
    private readonly Dictionary<JobId, JobSpec> _jobs = [];
    private readonly HashSet<(RegionId Region, TaskId Task)> _guests = [];

    /// <summary>The newest request for machines that a region has taken, and those that have arrived since.</summary>
    private readonly Dictionary<(RegionId Region, TaskId Task, bool IsMove), List<AskMachines>> _asked = [];

    private readonly HashSet<(JobId Job, int First)> _begun = [];
    private readonly HashSet<(JobId Job, string Queue)> _movedTo = [];

    /// <summary>By job, the newest revision that a user was told is in force.</summary>
    private readonly Dictionary<string, JobSpec> _updated = [];

    public void Observe(SimulationEvent happened)
    {
        if (happened is not OrderGiven) _budgets.Observe(happened);
        switch (happened)
        {
            case MessageArrived { Message: SubmitJob submit }:
                _jobs.TryAdd(submit.Job, submit.Spec);
                break;
            case MessageAnswered { Message: SubmitJob submit, Reply: JobAccepted }:
                _jobs[submit.Job] = submit.Spec;        // Another spec with the same idempotency key is refused.
                break;
            case RowWritten { After.Value.Row: JobRow { Spec.Revision: > 0 } job }:
                _movedTo.Add((job.Job, job.Spec.Queue));
                break;
            case MessageAnswered { Message: UpdateJob update, Reply: Ack } answered:
                var id = BuddyRoutes.AtHome(answered.By).Key;
                if (!(_updated.GetValueOrDefault(id)?.Revision > update.Spec.Revision)) _updated[id] = update.Spec;
                break;
            case StoreWentBack:
                _updated.Clear();
                break;
            case OrderGiven { Order: var order } when IgnoresUpdate(order):
                var (run, known) = (order.Run, _updated[$"{order.Run.Task.Job}"]);
                Violate(
                    $"{run.Task} is started by revision {run.Revision}, and {known.Revision} is in force. {known.Hold}",
                    $"{run.Task.Job}");
                break;
            case OrderGiven { Order.Run.Task: var task } given when IsEarly(task, given.At):
                Violate($"{task} is started, and its start time has not come.", task.ToString());
                break;
            case OrderGiven { Order: var order }:
                Begin(order.Run.Task);
                break;
            case MessageArrived { Message: Dispatch order }:
                Begin(order.Run.Task);      // An outdated activation may have given it.
                break;
            case MessageArrived(var host, AskMachines { Leaves.IsDefaultOrEmpty: true } ask, _):
                _asked.TryAdd((host.Region, ask.Task, ask.IsMove), []);
                _asked[(host.Region, ask.Task, ask.IsMove)].Add(ask);
                break;
            case MessageAnswered(var host, AskMachines { Leaves.IsDefaultOrEmpty: true } ask, Ack or MachineSupply):
                var asks = _asked[(host.Region, ask.Task, ask.IsMove)];
                asks.RemoveRange(0, Math.Max(0, asks.FindIndex(one => ReferenceEquals(one, ask))));
                break;
            case RowWritten { After.Value.Row: GuestRow guest } written:
                _guests.Add((written.Region, guest.Attempt.Task));
                break;
            case CapacitySought { By: StopMember { For: { } task } stop } sought when IsEarly(task, sought.At):
                Violate($"{stop.Attempt} is stopped for {task}, whose start time has not come.", task.ToString());
                break;
            case CapacitySought { By: Growth growth } sought:
                Judge(growth, sought.Region, sought.At);
                break;
            case CapacitySought { By: WorldReport report } sought:
                Judge(report, sought.At);
                break;
        }
    }

    public void End()
    {
    }

    private static long SizeOf(Demand demand) =>
        demand.NeedsDevices ? Peer.DeviceMilli(demand) : demand.Capacity.MilliCpu;

    /// <summary>The most tasks of a job that may wait for capacity at a time, in some of its groups.</summary>
    private int MayWait(JobId job, DateTimeOffset at, Func<Demand, bool> counts)
    {
        var spec = _jobs[job];
        var tasks = spec.Groups.Where(group => !IsEarly(job, group, at)).Sum(group =>
            group.Template is { IsGang: false, Elastic: { } range } && counts(group.Template.Demand)
                ? Math.Max(1, range.Min)
                : Enumerable.Range(group.First, group.Count).Count(index => counts(group.TemplateOf(index).Demand)));
        return spec.Parallelism > 0 ? Math.Min(spec.Parallelism, tasks) : tasks;
    }

    /// <summary>A host places its guests as they came, so only the orders of the owner count.</summary>
    private bool IgnoresUpdate(Dispatch order) =>
        order.Run is var run && (order.Node is null || run.Guest is null)
        && _updated.GetValueOrDefault($"{run.Task.Job}") is { } spec && run.Revision <= spec.Revision
        && (spec.Hold is not null
            || (run.Revision, run.Queue, run.Priority) != (spec.Revision, spec.Queue, spec.Priority));

    private void Begin(TaskId task)
    {
        if (_jobs.TryGetValue(task.Job, out var spec)) _begun.Add((task.Job, spec.GroupOf(task.Index).First));
    }

    private bool IsEarly(TaskId task, DateTimeOffset at) =>
        _jobs.TryGetValue(task.Job, out var spec) && IsEarly(task.Job, spec.GroupOf(task.Index), at);

    private bool IsEarly(JobId job, TaskGroup group, DateTimeOffset at) =>
        group.Template.StartAfter > at && !_begun.Contains((job, group.First));

    private void Judge(Growth growth, RegionId region, DateTimeOffset at)
    {
        var wanted = growth.Wanted.Sum(machines => machines.Count);
        var most = JobsOf(region).Where(job => !IsHeld(job, region, at)).Sum(job => MayWait(job, at, _ => true))
            + _guests.Count(g => g.Region == region && !IsHeld(g.Task.Job, region, at))
            + _asked.Where(a => a.Key.Region == region && !IsHeld(a.Key.Task.Job, region, at))
                .Sum(a => a.Value.Max(ask => ask.Tasks));
        if (wanted <= most) return;
        Violate($"{region} wants {wanted} machines, and at most {most} tasks may start there.", region.Value);
    }

    private void Judge(WorldReport report, DateTimeOffset at)
    {
        var (region, waiting) = (report.Region, report.Work.Where(work => work.What.On is null).ToList());
        var areAllHeld = JobsOf(region).Any() && JobsOf(region).All(job => IsHeld(job, region, at));
        if (areAllHeld && waiting.Exists(work => work.What.Regions.Contains(region)))
        {
            Violate($"{region} asks the coordinator for capacity for a team whose budget is used up.", region.Value);
        }

        foreach (var alike in waiting.GroupBy(work => (work.What.Queue, Size: work.What.Milli / work.What.Members)))
        {
            var told = alike.Sum(work => work.Pieces * work.What.Members);
            var most = JobsOf(region)
                .Where(job => _jobs[job].Queue == alike.Key.Queue || _movedTo.Contains((job, alike.Key.Queue)))
                .Sum(job => MayWait(job, at, demand => SizeOf(demand) == alike.Key.Size));
            if (told <= most) continue;
            Violate($"{region} tells the coordinator of {told} waiting tasks, and {most} may start.", region.Value);
        }
    }

    private bool IsHeld(JobId job, RegionId region, DateTimeOffset at) =>
        _jobs.TryGetValue(job, out var spec) && _budgets.HeldFor(region, spec.Tenant, at) is not null;

    private IEnumerable<JobId> JobsOf(RegionId owner) => _jobs.Keys.Where(job => job.Owner == owner);

    private void Violate(string text, string entity) => world.Violate(Rules.NothingForHeldWork, text, entity);
}
