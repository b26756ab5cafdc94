using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server.Tests.Cluster;

public sealed class ProgressTests
{
    private readonly FakeFleet _fleet = new();

    [Fact]
    public async Task Tells_what_the_region_of_the_job_has_counted()
    {
        _fleet.Put(FakeFleet.AJob(24));
        _fleet.Counts = new JobCounts(9, 8, 4, 2, 1, 3, TimeSpan.FromMinutes(2));
        var progress = await _fleet.Client().GetProgressAsync(FakeFleet.Job.ToString());
        Assert.Equal((FakeFleet.Job.ToString(), "Active", 24), (progress.Job, progress.State, progress.Tasks));
        Assert.Equal((9, 8, 4), (progress.Waiting, progress.Running, progress.Succeeded));
        Assert.Equal((2, 1, 3, 120), (progress.Failed, progress.Cancelled, progress.Retried, progress.SecondsLeft));
    }

    [Fact]
    public async Task Asks_the_region_that_owns_the_job()
    {
        var job = new JobId(FakeFleet.West, FakeFleet.Job.Key);
        _fleet.Put(FakeFleet.AJob(2, id: job));
        _fleet.Counts = new JobCounts(2, 0, 0, 0, 0, 0, null);
        var counted = new JobProgress
        {
            Job = job.ToString(), State = "Active", Tasks = 2, Waiting = 0, Running = 2, Succeeded = 0, Failed = 0, Cancelled = 0, Retried = 0,
        };
        _fleet.Peers[FakeFleet.West] = new Peer { Progress = counted };
        Assert.Same(counted, await _fleet.Client().GetProgressAsync(job.ToString()));
    }

    [Fact]
    public async Task Says_that_the_records_are_gone()
    {
        _fleet.Put(FakeFleet.AJob());
        var refused = await Assert.ThrowsAsync<LeptonException>(() => _fleet.Client().GetProgressAsync(FakeFleet.Job.ToString()));
        Assert.Equal(ProblemCodes.NotFound, refused.Code);
    }
}
