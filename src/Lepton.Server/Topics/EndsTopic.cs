using System.Globalization;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Waits for the ends of a job's tasks.</summary>
internal sealed class EndsTopic(
    Caller caller,
    RegionDirectory directory,
    TimeProvider time,
    MachineAsker asker,
    IdResolver ids,
    PeerAsker peers,
    OwnGrains ownGrains,
    JobFinder finder,
    ServerSettings settings)
{
    /// <summary>The holder may take this long beyond the wait, to scan a large job and to read outputs.</summary>
    private static readonly TimeSpan s_holderNeeds = TimeSpan.FromSeconds(30);

    public async Task<TaskEnds> WaitForEndsAsync(string id, EndsFilter filter, CancellationToken cancel)
    {
        Require("limit", filter.Limit, ListLimits.Longest);
        Require("wait", filter.WaitSeconds, EndsFilter.LongestWaitSeconds);
        var (after, wait) = (Parse(filter.Cursor), TimeSpan.FromSeconds(filter.WaitSeconds));
        var job = await finder.Describe(await ids.Job(id, cancel), cancel);

        // Only regions within a job's residency serve its outputs.
        if (job.Spec.Residency?.Allows(directory.Self) == false) filter = filter with { Inline = [] };
        if (await asker.HolderOf(job.Job) is var holder && holder != directory.Self)
        {
            var ends = await peers.Ask(
                holder, (peer, c) => peer.WaitForEndsAsync($"{job.Job}", filter, c), cancel, wait + s_holderNeeds);
            var items = ends.Items.Select(task => task with { Residency = job.Spec.Residency.Names() });
            return ends with { Items = [.. items.Select(task => task.ShownIn(directory.Self))] };
        }

        var page = await Wait(job.Job, after, filter.Limit, wait, cancel);
        return await Answer(await finder.Describe(job.Job, cancel), page, filter, cancel);
    }

    private static void Require(string name, int value, int most)
    {
        if (value >= 0 && value <= most) return;
        throw LeptonException.Of(ProblemCodes.BadParameter, $"{name} is {value}; allowed are 0 to {most}.");
    }

    private static EndsCursor Parse(string? cursor) => cursor?.Split('-') switch
    {
        null or [""] => default,
        [var first, var second] when Guid.TryParseExact(first, "N", out var order)
            && int.TryParse(second, NumberStyles.None, CultureInfo.InvariantCulture, out var position) =>
            new(order, position),
        _ => throw OwnGrains.BadCursor(cursor, new ArgumentException("It has another form.", nameof(cursor))),
    };

    /// <summary>The wait also ends when another region takes the job over, so that the next call goes there.</summary>
    private async Task<EndsPage> Wait(JobId job, EndsCursor after, int limit, TimeSpan wait, CancellationToken cancel)
    {
        var (began, left) = (time.GetTimestamp(), wait);
        while (true)
        {
            var asked = ownGrains.Read(g => g.GetGrain<IJobTrackerGrain>(0).Ends(job, after, limit, left));
            var page = await asked.WaitAsync(cancel)
                ?? throw LeptonException.Of(ProblemCodes.NotFound, $"Job {job} is gone: its record is past retention.");
            (after, left) = (page.Next, wait - time.GetElapsedTime(began));
            if (!page.Tasks.IsEmpty || page.IsComplete || left <= TimeSpan.Zero) return page;
            if (await asker.HolderOf(job) != directory.Self) return page;
        }
    }

    /// <param name="job">Was described after the page was read, so it knows why each task has ended.</param>
    private async Task<TaskEnds> Answer(JobDescription job, EndsPage page, EndsFilter filter, CancellationToken cancel)
    {
        var outputs = new FullOutputs(settings.Artifacts);
        var places = new HeldPlaces(asker);
        var (items, inline) = (new List<TaskDetail>(), new List<ArtifactRef>());
        foreach (var (index, stored) in page.Tasks)
        {
            var row = await outputs.Of(await places.Of(stored, cancel), cancel);
            items.Add(caller.Shows(WireMap.Of(new TaskId(job.Job, index), job, row, null), ForeignTasks.Hide));
            if (!job.Spec.GroupOf(index).Publishes(index, job.Accepted)) continue;
            inline.AddRange((row?.Current?.End?.Artifacts ?? []).Where(output => filter.Inline.Contains(output.Name)));
        }

        return new TaskEnds
        {
            Job = job.Job.ToString(),
            State = job.Phase.ToString(),
            Items = [.. items],
            Contents = await new InlineOutputs(settings.Contents, time).Read(inline, cancel),
            Cursor = string.Create(CultureInfo.InvariantCulture, $"{page.Next.Order:N}-{page.Next.Position}"),
            Complete = page.IsComplete && job.EndedAt is not null,
        };
    }
}
