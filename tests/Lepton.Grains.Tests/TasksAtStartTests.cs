using Lepton.Contracts;
using Lepton.Grains.Regions;
using Lepton.Hosting;
using Lepton.Model;

namespace Lepton.Grains.Tests;

public sealed class TasksAtStartTests
{
    private static readonly JobId s_ended = new(new("us-east"), "a"), s_unfinished = new(new("us-east"), "b");

    [Theory]
    [InlineData(5, 96)]
    [InlineData(200, 0)]
    public async Task Reads_each_task_of_unfinished_jobs_once_and_of_others_only_the_newest(int recent, int oldest)
    {
        var (store, cancel) = (new MemoryRegionStore(), TestContext.Current.CancellationToken);
        TaskRow[] past = [.. Enumerable.Range(0, 100).Select(i => Row(s_ended, i, TaskPhase.Succeeded))];
        TaskRow[] present =
        [
            Row(s_unfinished, 0, TaskPhase.Failed),
            Row(s_unfinished, 1, TaskPhase.Leased),
            Row(s_unfinished, 500, TaskPhase.Succeeded),
        ];
        await store.Write(
            [.. past.Concat(present).Select(row => new RowWrite(TaskRow.KeyOf(row.Task), 0, new(row, [])))], cancel);

        var read = await new TasksAtStart(store, recent).Read(new HashSet<JobId> { s_unfinished }, cancel);

        Assert.Equal(past[oldest..].Concat(present).Select(row => row.Task), read.Select(row => row.Task).Order());
    }

    private static TaskRow Row(JobId job, int index, TaskPhase phase) => new()
    {
        Task = new(job, index),
        Tenant = TenantId.Default,
        Name = "task",
        Phase = phase,
        Attempt = 0,
        Attempts = [],
        SubmittedAt = DateTimeOffset.UnixEpoch.AddSeconds(index),
    };
}
