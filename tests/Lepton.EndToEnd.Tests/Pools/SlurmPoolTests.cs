using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests.Pools;

/// <summary>The manual's page on Slurm, against a real cluster.</summary>
[LongTier]
public sealed class SlurmPoolTests
{
    [Fact]
    public async Task Work_outlasts_its_allocations_without_a_retry_and_leaves_nothing_behind()
    {
        Assert.SkipWhen(TestSlurm.Missing is not null, TestSlurm.Missing ?? "");
        await using var slurm = await TestSlurm.Start();
        await using var region = new SlurmRegion(slurm);
        await region.Install(Programs.Silo, Programs.Agent, Programs.Cli);
        var trial = new SlurmTrial(region);
        Task<string> Says(string words) => slurm.Run($"LEPTON_DATA=data lepton {words}");

        await trial.SubmitTraining("wallTime: 2m, drainFor: 1m", seconds: 61);

        Assert.Equal(["nobody vision gpu 4 2:00"], await slurm.Jobs("%u %a %P %C %l"));
        await region.Until("the explanation", async () =>
            (await Says(SlurmTrial.Explain)).Contains("PartitionDown", StringComparison.Ordinal));

        var training = await trial.FinishTraining();

        Assert.StartsWith("The allocation of campus/hpc-", training.Attempts[0].Message, StringComparison.Ordinal);
        Assert.Matches("starts at step [1-9]", await Says("logs train"));

        var tasks = (await trial.RunGang()).Append(training).ToList();

        Assert.All(tasks, task => Assert.Equal(("Preempted", "Succeeded"), (task.Attempts[0].End, task.State)));
        Assert.Equal(0, await trial.RetriesOf(tasks));
        Assert.Contains("LEFT", await Says("nodes"), StringComparison.Ordinal);
        Assert.Equal(0, await trial.KillAndCountLeft());
    }
}
