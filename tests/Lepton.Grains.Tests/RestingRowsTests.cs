using Lepton.Contracts;
using Lepton.Grains.Regions;
using Lepton.Grains.Tests.Clusters;
using Lepton.Hosting;
using Lepton.Model;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Lepton.Grains.Tests;

public sealed class RestingRowsTests
{
    [Fact]
    public void A_note_counts_for_one_version_and_outlasts_one_sweep()
    {
        var rows = new RestingRows();
        rows.Note("task/a", 5);

        rows.Age();
        Assert.True(rows.Has("task/a", 5));
        Assert.False(rows.Has("task/a", 6));
        Assert.False(rows.Has("task/b", 5));

        rows.Age();
        Assert.False(rows.Has("task/a", 5));
    }

    [Fact]
    public async Task A_large_job_that_waits_leaves_memory_and_still_answers()
    {
        await using var region = await RegionCluster.Start(new MemoryRegionStore());
        var submit = SomeJob.Array("A1", 1);
        submit = submit with { Spec = submit.Spec with { Source = new string('x', 100_000) } };
        await region.AskUntilAnswered(submit.Job, submit);
        var accepted = DateTimeOffset.UtcNow;
        var grain = region.Grains.GetGrain<IJobGrain>(submit.Job.ToString()).AsReference<IOpenGrain>();

        await RegionCluster.Eventually("a new activation", async () => (await grain.Peek()).ActiveSince > accepted);

        for (var again = 0; again < 20; again++)
        {
            Assert.IsType<JobDescription>(await region.Ask(submit.Job, new DescribeJob(submit.Job)));
        }
    }

    [Fact]
    public async Task The_keeper_learns_without_a_call_that_a_waiting_job_owes_nothing()
    {
        // The host takes a service that stops before it for a failed one.
        await using var region = await RegionCluster.Start(
            new MemoryRegionStore(),
            more: silo => silo.Configure<HostOptions>(
                host => host.BackgroundServiceExceptionBehavior = BackgroundServiceExceptionBehavior.Ignore));
        var services = region.Silos.Silos[0].ServiceProvider;
        var keeper = services.GetServices<IHostedService>().OfType<RegionKeeper>().Single();
        await keeper.StopAsync(CancellationToken.None);      // its sweeps drop notes
        var submit = SomeJob.Array("A1", 1);
        await region.AskUntilAnswered(submit.Job, submit);

        var stored = await region.Store.Read(JobRow.KeyOf(submit.Job), CancellationToken.None);

        Assert.NotEmpty(stored!.Value.Owed);
        await RegionCluster.Eventually("the note", () => Task.FromResult(keeper.Resting.Has(stored.Key, stored.ETag)));
    }
}
