using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Lists tasks.</summary>
internal sealed class TaskListTopic(
    Caller caller,
    RegionDirectory directory,
    TimeProvider time,
    IdResolver ids,
    PeerAsker peers,
    OwnGrains ownGrains,
    JobFinder finder,
    TaskReader reader,
    LastKnown lastKnown,
    ListSources sources,
    Func<ArtifactRef, CancellationToken, Task<Stream>>? openArtifact)
{
    public async Task<Page<TaskSummary>> ListTasksAsync(TaskFilter filter, CancellationToken cancel)
    {
        var page = await Merged(filter, cancel);
        return page with { Items = [.. page.Items.Select(task => task.ShownIn(directory.Self))] };
    }

    private async Task<Page<TaskSummary>> Merged(TaskFilter filter, CancellationToken cancel)
    {
        if (filter.Job is { } text)
        {
            var job = await ids.Job(text, cancel);
            var holder = await sources.Of(job);
            return await lastKnown.OrLast(
                job.Owner,
                filter.Cursor,
                () => TasksOf(holder, job, filter, cancel),
                last => last.Find(filter, job.ToString(), time.GetUtcNow()));
        }

        Task<Page<TaskSummary>> Of(ListSource source, int limit, string? cursor, CancellationToken c) =>
            lastKnown.OrLast(
                source.Owner,
                cursor,
                () => TasksOf(source, null, filter with { Limit = limit, Cursor = cursor }, c),
                last => last.Find(filter, null, time.GetUtcNow()).RemoveAll(task => !source.Lists(task.Id)));

        var lists = await sources.Of(filter.Owner);
        var order = FilterText.Sort(filter.Sort, TaskOrder.Keys) is { } sort
            ? Order(sort)
            : (one, other) => other.SubmittedAt.CompareTo(one.SubmittedAt);
        return await ListSources.Read(lists, filter.Owner is not null, order, filter.Limit, filter.Cursor, Of, cancel);
    }

    private Comparison<TaskSummary> Order(ListSort sort)
    {
        var now = time.GetUtcNow();
        return (one, other) => sort.Compare(Place(one), Place(other));

        SortPlace Place(TaskSummary task) => new(WireMap.OrderOf(task).By(sort, now), task.Id);
    }

    private async Task<Page<TaskSummary>> TasksOf(
        ListSource source, JobId? job, TaskFilter filter, CancellationToken cancel)
    {
        if (source.At != directory.Self)
        {
            return await peers.Ask(
                source.At,
                (peer, c) => peer.ListTasksAsync(filter with { Job = job?.ToString(), Owner = source.Filter }, c),
                cancel);
        }

        var query = new TaskQuery
        {
            Job = job,
            Apart = source.Apart,
            Team = caller.ShownTeam(),
            Phases = [.. filter.States.Select(s => Enum.Parse<TaskPhase>(s, ignoreCase: true))],
            RunsIn = filter.Region is { } region ? directory.RegionNamed(region) : null,
            Labels = filter.Labels,
            JobName = filter.JobName,
            Queue = filter.Queue,
            Terms = filter.Terms(),
            Sort = FilterText.Sort(filter.Sort, TaskOrder.Keys),
            Limit = filter.Limit,
            Cursor = filter.Cursor,
        };
        var page = await ownGrains.Read(g => g.GetGrain<IQueryGrain>(0).Tasks(query), filter.Cursor);
        if (page.Items.IsEmpty && filter.Cursor is null && job is { } only) _ = await finder.Describe(only, cancel);
        var outputs = new FullOutputs(openArtifact);
        var items = new List<TaskSummary>(page.Items.Length);
        var running = page.Items.Where(t => t.Phase == TaskPhase.Running && t.Demand.NeedsDevices);
        var elsewhere = await reader.DevicesElsewhere(running.Select(t => (t.Task, t.Region)), cancel);
        var places = reader.NewPlaces();
        foreach (var task in page.Items)
        {
            var working = await places.Of(task.Task, task.WorkingFiles, cancel);
            var item = task with
            {
                Devices = task.Devices ?? elsewhere.GetValueOrDefault(task.Task),
                Artifacts = await outputs.Of(task.Artifacts, cancel),
                WorkingFiles = await outputs.WorkingFiles(working, cancel),
                Withheld = await places.Of(task.Withheld, cancel),
            };
            items.Add(caller.Shows(WireMap.Of(item), ForeignTasks.Hide));
        }

        return new Page<TaskSummary>
        {
            Items = [.. items],
            NextCursor = page.NextCursor,
            Total = page.Total,
            TotalIsMinimum = page.TotalIsMinimum ? true : null,
            Truncated = page.Items.Length < page.Total,
        };
    }
}
