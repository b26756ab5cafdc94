using Lepton.Client.Wire;
using Lepton.Gateway;
using Lepton.Model;

namespace Lepton.Client.Cluster;

/// <summary>Explains why a task is in its present state.</summary>
internal sealed class ExplainTopic(
    Caller caller, RegionId self, TimeProvider time, MachineAsker asker, JobFinder finder, TaskReader reader)
{
    public async Task<TaskExplanation> ExplainAsync(string id, CancellationToken cancel)
    {
        var (task, job) = await finder.Find(id, cancel);
        if (await asker.Find<Explained>(Address.Of(task.Owner), new ExplainTask(task), cancel) is { } explained)
        {
            var whole = WireMap.Of(await ByItsHost(explained.Explanation, cancel));
            return caller.Shows(whole.ShownIn(self, job.Spec.Residency), ForeignTasks.Hide);
        }

        var now = (await reader.Read(task, job, cancel)).ShownIn(self);
        return new TaskExplanation
        {
            Task = now.Id,
            State = now.State,
            Reason = now.Reason
                ?? (now.State == nameof(TaskPhase.Pending) ? nameof(PendingReason.NotYetEvaluated) : null),
            Evidence = now.Message ?? now.Evidence
                ?? (now.EndedAt is { } at ? $"ended {at:u}" : $"the region {task.Owner} has not looked at it yet"),
            Next = [],
            Regions = [],
            EvaluatedAt = time.GetUtcNow(),
        };
    }

    /// <summary>
    /// The region that hosts a delegated task knows best why it waits or is idle. If that region does not answer, the
    /// owner's explanation stands.
    /// </summary>
    private async Task<Explanation> ByItsHost(Explanation owners, CancellationToken cancel)
    {
        var task = owners.Task;
        // A task with verdicts of regions waits in the owner's own queue.
        var isJudged = !owners.Regions.IsDefaultOrEmpty;
        if (isJudged
            || owners.Phase is not (TaskPhase.Pending or TaskPhase.Leased or TaskPhase.Starting or TaskPhase.Running))
        {
            return owners;
        }

        var live = await asker.Try<Overlays>(Address.Of(task.Owner), new AskOverlay([task]), cancel);
        if (live?.Items.FirstOrDefault(o => o.Task == task)?.Region is not { } host || host == task.Owner)
        {
            return owners;
        }

        if (await asker.Try<Explained>(Address.Of(host), new ExplainTask(task), cancel) is not { } answer)
        {
            return owners;
        }

        var hosts = answer.Explanation;
        // The owner explains a running task, unless the host has advice.
        if (owners.Phase == TaskPhase.Running && hosts.Next.IsDefaultOrEmpty) return owners;
        return hosts.Phase == TaskPhase.Pending && hosts.Reason is null
            ? owners
            : hosts with { Evidence = $"in region {host}: {hosts.Evidence}" };
    }
}
