using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Joins the stored record of a task with its live state.</summary>
internal sealed class TaskReader(MachineAsker asker, Func<ArtifactRef, CancellationToken, Task<Stream>>? openArtifact)
{
    public async Task<TaskDetail> Read(TaskId task, JobDescription job, CancellationToken cancel)
    {
        var record = asker.Find<TaskDescription>(Address.Of(task), new DescribeTask(task), cancel);
        var live = asker.Try<Overlays>(Address.Of(task.Owner), new AskOverlay([task]), cancel);
        var seen = await live;
        var overlay = seen?.Items.FirstOrDefault(o => o.Task == task);
        if (overlay is { Phase: TaskPhase.Running } && job.Spec.TemplateOf(task.Index).Demand.NeedsDevices)
        {
            var elsewhere = await DevicesElsewhere([(task, overlay.Region)], cancel);
            overlay = overlay with { Devices = overlay.Devices ?? elsewhere.GetValueOrDefault(task) };
        }

        var row = await new HeldPlaces(asker).Of((await record)?.Row.Without(job.Deletions), cancel);
        row = await new FullOutputs(openArtifact) { IsUnlimited = true }.Of(row, cancel);
        var elastic = ElasticMap.Of(job.Spec.GroupOf(task.Index), job.EndedAt is null ? seen?.Sizes ?? [] : []);
        return WireMap.Of(task, job, row, overlay) with { Elastic = elastic };
    }

    public HeldPlaces NewPlaces() => new(asker);

    /// <summary>Asks other regions what their devices do for these tasks. The owner does not know it.</summary>
    public async Task<Dictionary<TaskId, DeviceWork>> DevicesElsewhere(
        IEnumerable<(TaskId Task, RegionId? Region)> running, CancellationToken cancel)
    {
        var found = new Dictionary<TaskId, DeviceWork>();
        var hosts = running.Where(t => t.Region is { } region && region != t.Task.Owner)
            .GroupBy(t => t.Region!.Value, t => t.Task);
        var answers = hosts.Select(
            host => asker.Try<Overlays>(Address.Of(host.Key), new AskOverlay([.. host]), cancel));
        foreach (var answer in await Task.WhenAll(answers))
        {
            foreach (var live in answer?.Items ?? [])
            {
                if (live.Devices is { } devices) found[live.Task] = devices;
            }
        }

        return found;
    }
}
