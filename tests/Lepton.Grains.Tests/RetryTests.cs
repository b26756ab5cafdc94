using Lepton.Contracts;
using Lepton.Grains.Tests.Clusters;
using Lepton.Hosting;
using Lepton.Model;

namespace Lepton.Grains.Tests;

/// <summary>A job that runs again what failed in another one, in real grains.</summary>
public sealed class RetryTests
{
    private static readonly DateTimeOffset s_noon = new(2026, 11, 23, 12, 0, 0, TimeSpan.Zero);
    private static readonly JobId s_next = new(RegionCluster.Region, "A2");

    private readonly MemoryRegionStore _store = new();

    [Theory]
    [IntegrationTier]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Runs_what_failed_and_what_never_ran_for_its_sake(bool restarts)
    {
        var first = await Failed(1, 4);
        var before = await RegionCluster.Start(_store);
        var start = await before.Grains.GetGrain<IRetryGrain>(0).Prepare(first.Job, s_next);
        Assert.Equal([new TaskRange(0, 1), new TaskRange(2, 2), new TaskRange(5, 1)], start!.Earlier.Done);
        // Whoever asked may have lost the answer, and asks again.
        Assert.Equal(start.Earlier.Done, (await before.Grains.GetGrain<IRetryGrain>(0).Prepare(first.Job, s_next))!.Earlier.Done);
        var again = new SubmitJob(s_next, first.Spec with { Earlier = start.Earlier }, "again") { Outputs = start.Outputs };
        Assert.IsType<JobAccepted>(await before.Ask(s_next, again));
        if (restarts) await before.DisposeAsync();

        await using var after = restarts ? await RegionCluster.Start(_store) : before;
        await using var agent = new InstantAgent(after.Grains);
        var ended = await after.Ended(s_next);
        Assert.Equal((JobPhase.Succeeded, 6, 1), (ended.Phase, ended.Groups[0].Succeeded, ended.Groups[1].Succeeded));
        Assert.Equal([1, 4, 6], agent.Started.Select(a => a.Task.Index).Order());
        Assert.Equal(JobPhase.Failed, (await after.Ended(first.Job)).Phase);
    }

    [Fact]
    public async Task Knows_nothing_of_a_job_whose_record_is_gone()
    {
        await using var region = await RegionCluster.Start(_store);
        Assert.Null(await region.Grains.GetGrain<IRetryGrain>(0).Prepare(new JobId(RegionCluster.Region, "A1"), s_next));
    }

    /// <summary>The records of a job of six tasks, of which some failed, and of one that waited for all of them.</summary>
    private async Task<JobRow> Failed(params int[] indexes)
    {
        var spec = SomeJob.Array("A1", 6).Spec;
        var pick = spec.Groups[0] with { Name = "pick", First = 6, Count = 1, DependsOn = ["work"] };
        var job = new JobRow
        {
            Job = new JobId(RegionCluster.Region, "A1"),
            Spec = spec with { Groups = [.. spec.Groups, pick] },
            BodyHash = "hash",
            SubmittedAt = s_noon,
            Phase = JobPhase.Failed,
            EndedAt = s_noon.AddMinutes(1),
            DoomedGroups = [new DoomedGroup("pick", "dependency work failed")],
        };
        await Put(job);
        for (var index = 0; index < 6; index++)
        {
            var cause = indexes.Contains(index) ? AttemptEndCause.ExitNonZero : AttemptEndCause.Completed;
            var node = new NodeId(RegionCluster.Region, "gone");
            await Put(new TaskRow
            {
                Task = new TaskId(job.Job, index),
                Tenant = TenantId.Default,
                Name = $"work-{index}",
                Phase = cause == AttemptEndCause.Completed ? TaskPhase.Succeeded : TaskPhase.Failed,
                Attempt = 1,
                Attempts = [new AttemptRecord(1, RegionCluster.Region, node, s_noon, AttemptEnd.Bare(cause, "", s_noon.AddMinutes(1)))],
                SubmittedAt = s_noon,
                EndedAt = s_noon.AddMinutes(1),
            });
        }

        return job;
    }

    private async Task Put(Row row) =>
        Assert.NotNull(await _store.Write([new RowWrite(row.Key, 0, new StoredMachine(row, []))], CancellationToken.None));
}
