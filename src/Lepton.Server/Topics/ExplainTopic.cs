using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Explains why a task is in its present state.</summary>
internal sealed class ExplainTopic(
    Caller caller, RegionId self, TimeProvider time, MachineAsker asker, JobFinder finder, TaskReader reader)
{
    /// <summary>An explanation does not wait longer for a region that may be lost.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(1);

    public async Task<TaskExplanation> ExplainAsync(string id, CancellationToken cancel)
    {
        var (task, job) = await finder.Find(id, cancel);
        if (await asker.Find<Explained>(Address.Of(task.Owner), new ExplainTask(task), cancel) is { } explained)
        {
            var whole = WireMap.Of(await WithFailures(await ByItsHost(explained.Explanation, cancel), cancel));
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

    /// <summary>Names the degraded regions among those that could start a waiting task.</summary>
    private async Task<Explanation> WithFailures(Explanation said, CancellationToken cancel)
    {
        if (said.Phase is not (TaskPhase.Pending or TaskPhase.Leased or TaskPhase.Starting)) return said;
        var regions = said.Regions.OrEmpty().Select(one => one.Region).Prepend(said.Task.Owner).Distinct();
        var found = (await Task.WhenAll(regions.Select(Degraded))).OfType<string>().ToList();
        return found.Count == 0 ? said : said with
        {
            Evidence = $"{said.Evidence.TrimEnd('.')}. {string.Join(' ', found)}",
            Next = ["ask an operator to run `lepton doctor`", .. said.Next.OrEmpty()],
        };

        async Task<string?> Degraded(RegionId region)
        {
            var asked = asker.AskHolder(Address.Of(region), new AskRegion { MayBeBrief = true }, cancel);
            if (await Task.WhenAny(asked, Task.Delay(s_patience, time, cancel)) != asked) return null;
            var failure = await asked is RegionView view ? view.Failure : (await asked as Refused)?.Failure;
            return failure is { IsRepeating: true } ? failure.Degrades(region) : null;
        }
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
