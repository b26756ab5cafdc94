using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Explaining;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Searches;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Answers;

/// <summary>Tells a service why its replicas have no node, and what the others cost.</summary>
internal sealed class ReplicaReport(IWorkView state, Explanations explanations)
{
    private readonly ReplicaRoom _capacity = new(state);

    public ImmutableArray<PendingReplica> Write(ImmutableArray<JobId> replicas, Moment now) =>
        !replicas.IsDefaultOrEmpty
        && explanations.Overlay(new AskOverlay([.. replicas.Select(job => new TaskId(job, 0))]), now)
            is Overlays(var tasks)
            ? [.. tasks.Select(task => Of(task, now))]
            : [];

    /// <summary>The hourly price of these replicas at today's prices; null: one of them has none.</summary>
    public long? PriceOf(ImmutableArray<JobId> replicas) => replicas.OrEmpty().SelectMany(_capacity.PlacedOf)
        .Aggregate((long?)0, (sum, placed) => sum + (placed.EntryIn(state.Ledger) is { } node
            ? HourlyPrice.IfKnown(
                node, placed.Template.Demand.Capacity, placed.Devices.OrEmpty(), state.Settings, state.Ledger.Rentable)
            : 0));

    private PendingReplica Of(Overlay task, Moment now) => new(
        task.Task.Job,
        task.Reason,
        task.Evidence,
        ExpectsCapacity: task.Node is not null || _capacity.ExpectsMachine(task.Task.Job, now))
    {
        ReclaimBound = task.Node is null ? ReclaimBoundOf(task.Task.Job) : null,
    };

    private TimeSpan? ReclaimBoundOf(JobId replica)
    {
        if (state.Queue.Find(replica) is not { } job
            || state.QueueUsage.Find(job.Spec.Queue) is not (>= 0 and var queue))
        {
            return null;
        }

        var (shape, members) = (job.ShapeOf(0), job.Spec.TaskCount);
        long[] asked = [.. state.QueueUsage.AmountsOf(shape).Select(amount => amount * members)];
        var mustBorrow = state.Admission.Lacking(shape, queue).Select(model => model.Amounts).Append(asked)
            .Any(amounts => QuotaWords.OfFirm(state.QueueUsage, shape, queue, amounts, state.Self, true) is not null);
        return mustBorrow ? state.QueueUsage.Tree.LimitsOf(queue).MaxGrace ?? ReplicaRoom.LongestGrace : null;
    }
}
