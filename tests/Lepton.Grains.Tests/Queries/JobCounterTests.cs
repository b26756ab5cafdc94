using Lepton.Grains.Queries;
using Lepton.Grains.Tests.Clusters;
using Lepton.Model;
using Lepton.Scheduling.Estimation;

namespace Lepton.Grains.Tests.Queries;

public sealed class JobCounterTests
{
    private const int Tasks = 1_200;

    private static readonly DateTimeOffset s_now = new(2026, 11, 23, 12, 0, 0, TimeSpan.Zero);
    private static readonly RegionId s_other = new("other");

    private static readonly JobRow s_job = new()
    {
        Job = new JobId(RegionCluster.Region, "A1"),
        Spec = SomeJob.Array("A1", Tasks).Spec,
        BodyHash = "hash",
        SubmittedAt = s_now,
        Phase = JobPhase.Active,
    };

    private int _questions;

    [Fact]
    public async Task A_task_in_the_queue_of_another_region_counts_as_waiting()
    {
        var counts = await Count(s_other, tasks => new Overlays([.. tasks.Select(task => task.Index % 3 == 0
            ? new Overlay(task, TaskPhase.Pending, 1, s_other, null, PendingReason.BehindInQueue, null, null)
            : new Overlay(task, TaskPhase.Running, 1, s_other, null, null, null, s_now))]));

        Assert.Equal((400, 800), (counts.Waiting, counts.Running));
    }

    [Fact]
    public async Task A_silent_region_is_asked_once_and_the_rows_count()
    {
        var counts = await Count(s_other, _ => new Unanswered("timed out"));

        Assert.Equal((Tasks, 1), (counts.Running, _questions));
    }

    [Fact]
    public async Task Tasks_at_home_cost_the_region_no_question()
    {
        var counts = await Count(RegionCluster.Region, _ => new Overlays([]));

        Assert.Equal((Tasks, 0), (counts.Running, _questions));
    }

    private Task<JobCounts> Count(RegionId leasedIn, Func<IEnumerable<TaskId>, Reply> answer)
    {
        var rows = Enumerable.Range(0, Tasks).Select(index => new TaskRow
        {
            Task = new TaskId(s_job.Job, index),
            Tenant = TenantId.Default,
            Name = "train",
            Phase = TaskPhase.Leased,
            Attempt = 1,
            Attempts = [new AttemptRecord(1, leasedIn, null, s_now, null)],
            SubmittedAt = s_now,
        });
        return JobCounter.Count(new JobTally(s_job, s_now), rows, tasks =>
        {
            _questions++;
            return Task.FromResult(answer(tasks));
        });
    }
}
