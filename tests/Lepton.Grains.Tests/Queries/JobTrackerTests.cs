using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Grains.Indexing;
using Lepton.Grains.Queries;
using Lepton.Grains.Tests.Clusters;
using Lepton.Hosting;
using Lepton.Model;
using Microsoft.Extensions.Time.Testing;

namespace Lepton.Grains.Tests.Queries;

public sealed class JobTrackerTests : IDisposable
{
    private const int Tasks = 12;

    private static readonly JobId s_id = new(RegionCluster.Region, "A1");
    private static readonly TimeSpan s_wait = TimeSpan.FromSeconds(4);

    private readonly MemoryRegionStore _store = new();
    private readonly FakeTimeProvider _time = new();
    private JobTracker _tracker;
    private JobRow _job;

    public JobTrackerTests()
    {
        _job = new()
        {
            Job = s_id,
            Spec = SomeJob.Array("A1", Tasks).Spec,
            BodyHash = "hash",
            SubmittedAt = _time.GetUtcNow(),
            Phase = JobPhase.Active,
        };
        _tracker = new(s_id, _store, _time);
        ((IWriteFeed)_store).Wrote = batch => _tracker.Note(batch[0].Value!.Row);
    }

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 20)];

    public void Dispose() => _tracker.Dispose();

    /// <summary>Half of the jobs have copies, whose states depend on what the job accepts.</summary>
    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Counts_are_those_of_a_scan_and_no_end_is_lost_in_restarts(int seed)
    {
        var (random, cursor, heard) = (new Random(seed), default(EndsCursor), new HashSet<int>());
        var group = _job.Spec.Groups[0] with { Copies = seed % 2 == 0 ? new CopyRule(2, default) : null };
        await Put(_job with { Spec = _job.Spec with { Groups = [group] } });
        TaskPhase[] phases =
            [TaskPhase.Leased, TaskPhase.Pending, TaskPhase.Succeeded, TaskPhase.Failed, TaskPhase.Cancelled];
        for (var round = 0; round < 40; round++)
        {
            var (index, dice) = (random.Next(Tasks), random.Next(12));
            var row = (await Rows()).Find(one => one.Task.Index == index);
            if (dice == 0) Restart();
            else if (dice == 1) _tracker.Rescan();
            else if (dice == 2) await Put(_job with { CancelledIndexes = _job.CancelledIndexes.Add(index) });
            else if (row?.Phase.IsTerminal() != true) await Put(index, phases[random.Next(phases.Length)]);
            else if (group.Copies is not null && group.Counting(index, _job.Accepted) is null)
            {
                await Put(_job with { Accepted = _job.Accepted.Add(index).Sort() });
            }

            if (random.Next(2) == 0) continue;
            await CompareCounts();
            while ((await Read()).Tasks.Length > 0 && random.Next(4) > 0) await CompareCounts();
        }

        foreach (var row in (await Rows()).Where(row => !row.Phase.IsTerminal()))
        {
            heard.Remove(row.Task.Index);
            await Put(row.Task.Index, TaskPhase.Failed);
        }

        await Put(_job with { Phase = JobPhase.Failed, EndedAt = _time.GetUtcNow() });
        for (var pages = 0; !(await Read()).IsComplete; pages++) Assert.InRange(pages, 0, Tasks);
        Assert.Equal(Enumerable.Range(0, Tasks), heard.Order());
        await CompareCounts();

        async Task<EndsPage> Read()
        {
            var page = (await _tracker.Ends(cursor, 3, TimeSpan.Zero, default))!;
            Assert.All(page.Tasks, task => Assert.True(task.Row?.Phase.IsTerminal() ?? true));
            heard.UnionWith(page.Tasks.Select(task => task.Index));
            cursor = page.Next;
            return page;
        }
    }

    [Fact]
    public async Task Reads_a_row_again_only_when_it_was_written()
    {
        await Put(_job);
        await Count();
        var feed = ((IWriteFeed)_store).Wrote;
        ((IWriteFeed)_store).Wrote = null;
        await Put(0, TaskPhase.Failed);
        ((IWriteFeed)_store).Wrote = feed;
        await Put(1, TaskPhase.Failed);

        Assert.Equal(1, (await Count())!.Failed);
        _tracker.Rescan();
        Assert.Equal(2, (await Count())!.Failed);
    }

    [Fact]
    public async Task A_wait_ends_with_the_next_end_or_with_its_time()
    {
        await Put(_job);
        var waiting = _tracker.Ends(default, 9, s_wait, default);
        await Put(3, TaskPhase.Leased);
        Assert.False(waiting.IsCompleted);
        await Put(3, TaskPhase.Succeeded);
        var page = (await waiting)!;
        Assert.Equal(3, Assert.Single(page.Tasks).Index);

        waiting = _tracker.Ends(page.Next, 9, s_wait, default);
        await RegionCluster.Eventually("the end of the wait", () =>
        {
            _time.Advance(s_wait);
            return Task.FromResult(waiting.IsCompleted);
        });
        Assert.Equal((0, page.Next), ((await waiting)!.Tasks.Length, (await waiting)!.Next));
    }

    [Fact]
    public async Task Without_a_limit_only_the_end_of_the_job_is_awaited()
    {
        await Put(_job);
        var waiting = _tracker.Ends(default, 0, s_wait, default);
        await Put(0, TaskPhase.Succeeded);
        await Put(_job with { Phase = JobPhase.Cancelled, EndedAt = _time.GetUtcNow() });
        Assert.True(await waiting is { Tasks: [], IsComplete: true });
    }

    [Fact]
    public async Task Begins_anew_when_an_ended_task_runs_again()
    {
        await Put(_job);
        await Put(0, TaskPhase.Failed);
        var first = (await _tracker.Ends(default, 9, TimeSpan.Zero, default))!;
        await Put(0, TaskPhase.Leased);
        await CompareCounts();
        await Put(0, TaskPhase.Succeeded);
        var second = (await _tracker.Ends(first.Next, 9, TimeSpan.Zero, default))!;
        Assert.Equal(TaskPhase.Succeeded, Assert.Single(second.Tasks).Row!.Phase);
    }

    [Fact]
    public async Task A_stand_in_follows_its_copy_from_a_cursor_of_the_home()
    {
        var home = new RegionId("eu-west");
        var (job, prefix) = (new JobId(home, "9" + new string('0', 25)), BuddyJobs.MirrorOf(home));
        ((IWriteFeed)_store).Wrote = null;
        await using var region = await RegionCluster.Start(_store);
        var grain = region.Grains.GetGrain<IJobTrackerGrain>(0);
        await Write(_job = _job with { Job = job }, prefix);
        await Write(Row(0, TaskPhase.Succeeded), prefix);

        var first = (await grain.Ends(job, new(Guid.NewGuid(), 1), 9, TimeSpan.Zero))!;
        await Write(Row(5, TaskPhase.Failed), prefix);
        var second = (await grain.Ends(job, first.Next, 9, s_wait))!;

        Assert.Equal((0, 5), (Assert.Single(first.Tasks).Index, Assert.Single(second.Tasks).Index));
    }

    private static Task<Reply> NoOverlays(ImmutableArray<TaskId> tasks) =>
        Task.FromResult<Reply>(new Overlays([]));

    private void Restart()
    {
        _tracker.Dispose();
        _tracker = new(s_id, _store, _time);
    }

    private Task<JobCounts?> Count() => _tracker.Count(NoOverlays);

    private async Task CompareCounts() =>
        Assert.Equal(await JobCounter.Count(new(_job, _time.GetUtcNow()), await Rows(), NoOverlays), await Count());

    private async Task<List<TaskRow>> Rows() =>
        await _store.Scan(new(TaskRow.PrefixOf(s_id), false), default).Select(r => (TaskRow)r.Value.Row).ToListAsync();

    private Task Put(JobRow job) => Write(_job = job);

    private Task Put(int index, TaskPhase phase) => Write(Row(index, phase));

    private TaskRow Row(int index, TaskPhase phase)
    {
        var now = _time.GetUtcNow();
        var end = AttemptEnd.Bare(AttemptEndCause.Completed, "", now) with { StartedAt = now.AddSeconds(-index) };
        return new()
        {
            Task = new(_job.Job, index),
            Tenant = TenantId.Default,
            Name = "task",
            Phase = phase,
            Attempt = 1 + (index % 2),
            Attempts = [new(1, _job.Job.Owner, null, now, phase.IsTerminal() ? end : null)],
            SubmittedAt = now,
        };
    }

    private async Task Write(Row row, string prefix = "")
    {
        var etag = (await _store.Read(prefix + row.Key, default))?.ETag ?? 0;
        Assert.NotNull(await _store.Write([new(prefix + row.Key, etag, new(row, []))], default));
    }
}
