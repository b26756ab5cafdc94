using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.EndToEnd.Tests;

/// <summary>A silo whose data folder is gone, and the two ways on: from nothing, or from a backup.</summary>
[LongTier]
public sealed class LostStoreTests
{
    private const string Region = "us-east";

    private const string Spec = """
        {"apiVersion": "lepton.dev/v1", "kind": "Task", "name": "good", "run": {"command": ["/bin/true"]},
         "resources": {"cpus": 0.5, "memory": "64MiB"}}
        """;

    [Fact]
    public async Task Silo_on_a_wiped_folder_that_an_agent_remembers_exits_with_2_until_it_is_told_to_begin_anew()
    {
        await using var fleet = new SiloFleet(Region);
        fleet.StartSilo(Region);
        fleet.StartAgent(Region);
        await Becomes(fleet, RegionDetail.Ready);
        // Only an agent that has run something has surely heard from its region.
        var job = await Submit(fleet);
        await fleet.Eventually("the job to end", Region, async c => (await c.GetJobAsync(job)).State == "Succeeded");
        await Wipe(fleet);

        fleet.StartSilo(Region);
        Assert.Equal(2, await fleet.Exit(fleet.Silo(Region)));
        Assert.Contains("began empty, and the agent of us-east/n01 remembers", fleet.Output, StringComparison.Ordinal);
        Assert.Contains("start it once with --begin-anew", fleet.Output, StringComparison.Ordinal);

        fleet.StartSilo(Region, "--begin-anew");
        await Becomes(fleet, RegionDetail.Ready);
        Assert.Equal(await Submit(fleet), await OnlyJob(fleet));
        await fleet.Stop();
    }

    [Fact]
    public async Task Backup_of_a_running_silo_is_restored_once_it_is_gone_with_the_jobs_of_that_time()
    {
        await using var fleet = new SiloFleet(Region);
        fleet.StartSilo(Region);
        await Becomes(fleet, RegionDetail.NoNodes);
        var saved = await Submit(fleet);

        await Command(fleet, 0, "backup", fleet.FileOf(Region), "backups");
        await Submit(fleet);
        var refusal = await Command(fleet, 3, "restore", "backups", fleet.FileOf(Region), "--replace");
        Assert.Contains($"in use by process {fleet.Silo(Region).Id}", refusal, StringComparison.Ordinal);
        await Wipe(fleet);
        await Command(fleet, 0, "restore", "backups", fleet.FileOf(Region));

        fleet.StartSilo(Region);
        await Becomes(fleet, RegionDetail.NoNodes);
        Assert.Equal(saved, await OnlyJob(fleet));
    }

    private static Task Becomes(SiloFleet fleet, string state) =>
        fleet.Eventually($"the state {state}", Region, async c => (await c.GetRegionAsync(Region)).State == state);

    private static async Task<string> Submit(SiloFleet fleet) =>
        (await fleet.Client(Region).SubmitAsync(Spec, new SubmitOptions())).Job;

    private static async Task<string> OnlyJob(SiloFleet fleet) =>
        Assert.Single((await fleet.Client(Region).ListJobsAsync(new JobFilter())).Items).Id;

    private static async Task Wipe(SiloFleet fleet)
    {
        Programs.Signal(fleet.Silo(Region).Id, Programs.SigKill);
        await fleet.Exit(fleet.Silo(Region));
        Directory.Delete(Path.Combine(fleet.Home, Region), recursive: true);
    }

    /// <summary>What <c>lepton region</c> writes as errors.</summary>
    private static async Task<string> Command(SiloFleet fleet, int exit, params string[] arguments)
    {
        var run = await CommandLine.Run(fleet.Server(Region), fleet.Home, ["region", .. arguments]);
        Assert.True(run.Exit == exit, $"{arguments[0]} left with {run.Exit}, not {exit}.\n{run.Output}{run.Error}");
        return run.Error;
    }
}
