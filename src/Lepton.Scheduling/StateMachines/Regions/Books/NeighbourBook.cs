using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Placement.Neighbours;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.StateMachines.Regions.Books.Copies;
using Lepton.Scheduling.StateMachines.Regions.Books.Failures;

namespace Lepton.Scheduling.StateMachines.Regions.Books;

/// <summary>
/// Who runs beside whom. A shape that is about to be placed is put among those that run here or are on their way, as
/// their counts are now. A task is counted from its dispatch until it has left, so longer than it runs, never shorter.
/// </summary>
internal sealed class NeighbourBook(
    RegionId self, NodeLedger ledger, TaskQueue queue, IReadOnlyDictionary<TaskId, Flight> flights, BadNodes badNodes,
    CopyBook copies)
{
    private readonly RegionId _self = self;
    private readonly NodeLedger _ledger = ledger;
    private readonly TaskQueue _queue = queue;
    private readonly IReadOnlyDictionary<TaskId, Flight> _flights = flights;
    private readonly Neighbourhood _near = new(self, ledger);

    public Neighbourhood Near => _near;

    /// <summary>Tasks that came or moved, so far.</summary>
    public long Entered { get; private set; }

    public TaskShape Among(WaitingTask task)
    {
        var index = task.Task.Index;
        if (task.Run is { } run) return Among(task.Shape, run.Tenant, task.Task.Job, run.Template, index);
        return _queue.Find(task.Task.Job) is { } job
            ? Among(task.Shape, job.Spec.Tenant, job.Job, job.GroupOf(index).TemplateOf(index), index)
            : task.Shape;
    }

    public TaskShape Among(TaskShape shape, TenantId tenant, JobId job, TaskTemplate template, int? index = null)
    {
        shape = badNodes.Narrow(copies.Narrow(shape, job), job, template, index);
        if (!_near.IsOn && Neighbourhood.HasRules(template)) StartCounting();
        return _near.IsOn ? _near.Of(shape, tenant, job, template) : template.IsGang ? _near.OfGang(shape) : shape;
    }

    /// <summary>The shape of a task that waits here; null when it does not.</summary>
    public TaskShape? PendingShape(TaskId task)
    {
        if (_queue.Find(task) is { } waiting) return Among(waiting);
        return _queue.Find(task.Job) is { } job
            && job.Has(task.Index) && job.PlaceOf(task.Index) is TaskPlace.Fresh or TaskPlace.NotReady
            ? Among(job.ShapeOf(task.Index), job.Spec.Tenant, job.Job, job.GroupOf(task.Index).TemplateOf(task.Index))
            : null;
    }

    /// <summary>What neighbours see of a task that waits.</summary>
    public Resident? ResidentOf(TaskId task)
    {
        if (_queue.Find(task)?.Run is { } run) return new Resident(run.Tenant, task.Job, run.Template);
        return _queue.Find(task.Job) is { } job && job.Has(task.Index)
            ? new Resident(job.Spec.Tenant, task.Job, job.GroupOf(task.Index).TemplateOf(task.Index))
            : null;
    }

    /// <summary>A task of an own job that had completed before this activation began.</summary>
    public void Recall(QueuedJob job, int index, AttemptRecord ran)
    {
        var template = job.GroupOf(index).TemplateOf(index);
        if (template.Spread is not { IsLasting: true }) return;
        if (!_near.IsOn) StartCounting();
        var node = ran.Region == _self && ran.Node is { } id ? _ledger.Find(id) : null;
        _near.Recall(job.Spec.Tenant, job.Job, template, node, ran.Region);
    }

    public void StartCounting()
    {
        _near.Start();
        foreach (var flight in _flights.Values) Enter(flight);
    }

    /// <summary>The build of an environment is nobody's neighbour.</summary>
    public void Enter(Flight flight)
    {
        if (!_near.IsOn || flight.IsSetup) return;
        var node = flight.Region == _self && flight.Node is { } id ? _ledger.Find(id) : null;
        var before = _near.Revision;
        _near.Enter(flight.Task, flight.Tenant, flight.Template, node, flight.Region);
        if (_near.Revision != before) Entered++;
    }

    /// <summary>A member of a gang that is tried: the next ones see it.</summary>
    public void EnterMember(TaskId task, WaitingTask? before, NodeEntry node)
    {
        if (!_near.IsOn) return;
        var (tenant, template) = before?.Run is { } run
            ? (run.Tenant, run.Template)
            : (_queue.Find(task.Job)!.Spec.Tenant, _queue.Find(task.Job)!.GroupOf(task.Index).Group.Template);
        _near.Enter(task, tenant, template, node, _self);
    }

    /// <summary>An attempt that is not where it was ordered to: its node's word counts.</summary>
    public void FollowGrants(NodeChanged change)
    {
        if (!_near.IsOn || change.Added.IsDefaultOrEmpty) return;
        foreach (var held in change.Added)
        {
            if (!_flights.TryGetValue(held.Attempt.Task, out var flight) || flight.Region != _self || flight.IsSetup
                || held.Attempt.Number <= flight.After)
            {
                continue;
            }

            if (_near.NodeOf(flight.Task)?.Id != change.Node)
            {
                _near.Enter(flight.Task, flight.Tenant, flight.Template, _ledger.Find(change.Node), _self);
            }
        }
    }

    /// <summary>The node that holds an attempt which this region had lost sight of. Cost: O(nodes).</summary>
    public void FindGrant(Flight flight)
    {
        if (!_near.IsOn || flight.Region != _self || flight.IsSetup) return;
        foreach (var node in _ledger.Nodes)
        {
            if (node.Held.ContainsKey(new AttemptId(flight.Task, flight.Attempt)))
            {
                _near.Enter(flight.Task, flight.Tenant, flight.Template, node, _self);
            }
        }
    }
}
