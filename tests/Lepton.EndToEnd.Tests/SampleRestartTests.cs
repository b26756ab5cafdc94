using Lepton.Client;

namespace Lepton.EndToEnd.Tests;

/// <summary>The sample succeeds in a home where an earlier run was killed.</summary>
[LongTier]
public sealed class SampleRestartTests
{
    [Theory]
    [InlineData("64", " Resuming the sample job")]
    [InlineData("1", " Cancelling the sample job")]
    public async Task It_resumes_its_job_or_replaces_one_that_no_longer_fits(string cpus, string says)
    {
        await using var fleet = new Fleet();
        fleet.Start("--regions", "lab", "--cpus", "64");
        await fleet.Eventually("a training to start", async client => (await client.ListTasksAsync(new TaskFilter()))
            .Items.Any(task => task is { Group: "train", Attempt: > 0 }));
        fleet.KillEverything();

        fleet.StartUp("--sample", "--once", "--regions", "lab", "--cpus", cpus);

        Assert.True(await fleet.Exit() == 0, fleet.Output);
        Assert.Contains(says, fleet.Output, StringComparison.Ordinal);
        Assert.Contains("7 tasks in 1 region.", fleet.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("overflow", fleet.Output, StringComparison.Ordinal);
        Assert.True(File.Exists(Path.Combine(fleet.Home, "sample.out", "model.json")));
    }
}
