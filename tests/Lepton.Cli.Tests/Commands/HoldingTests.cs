using Lepton.Cli.Doctor;
using Lepton.Client.Wire;
using Lepton.Fakes;

namespace Lepton.Cli.Tests.Commands;

public sealed class HoldingTests
{
    private static readonly Evacuation s_waiting = new()
    {
        Region = "us-east", IsDone = false, HasNextStep = false, Message = "Waiting for 2 attempts to end.",
        Nodes = [], Attempts = 2, PlainJobs = [], PlainJobCount = 0, Warnings = ["us-east stands in for ap-south."],
    };

    [Fact]
    public async Task Evacuate_waits_by_dry_runs_and_takes_each_step_that_is_due()
    {
        await using var server = await ApiServer.Start();
        server.Lepton.Evacuations.Enqueue(s_waiting);
        server.Lepton.Evacuations.Enqueue(s_waiting with { HasNextStep = true });
        server.Lepton.Evacuations.Enqueue(s_waiting with { IsDone = true, Message = "Empty.", PlainJobCount = 3 });
        var run = await CliRun.Of(server, "region", "evacuate", "us-east", "--deadline", "2h");
        Assert.Equal(
            ["evacuate us-east 02:00:00", "look us-east 02:00:00", "evacuate us-east 02:00:00"],
            server.Lepton.EvacuationCalls);
        Assert.StartsWith("warning: us-east stands in for ap-south.\nWaiting for 2", run.Err, StringComparison.Ordinal);
        Assert.StartsWith("Empty.\n3 live plain jobs cannot move", run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_dry_run_of_undo_only_looks()
    {
        await using var server = await ApiServer.Start();
        server.Lepton.Evacuations.Enqueue(s_waiting with { Nodes = ["us-east/n01"] });
        var run = await CliRun.Of(server, "region", "evacuate", "us-east", "--undo", "--dry-run");
        Assert.Equal("Would resume 1 node.\n", run.Out);
        Assert.Equal(["look us-east"], server.Lepton.EvacuationCalls);
    }

    [Fact]
    public async Task Takeover_forces_only_with_force()
    {
        await using var server = await ApiServer.Start();
        server.Lepton.Takeover = (force, to) => new Takeover
        {
            Holding = FakeLepton.AHolding("us-east", null), IsForced = force, ComesByItself = false, Message = "Lost.",
            To = to ?? "eu-west", Removed = ["us-east"], Losses = ["Plain jobs."], Warnings = [],
        };
        Assert.Equal(
            ["Lost.", "Forcing would remove us-east from the fleet, and give the jobs to ap-south.", "Plain jobs."],
            (await CliRun.Of(server, "region", "takeover", "us-east", "--to", "ap-south")).Lines);
        Assert.Equal(
            ["Lost.", "Removed from the fleet: us-east.", "Plain jobs."],
            (await CliRun.Of(server, "region", "takeover", "us-east", "--force")).Lines);
    }

    [Fact]
    public async Task Regions_shows_the_jobs_of_a_home_that_has_left_the_fleet()
    {
        await using var server = await ApiServer.Start();
        server.Lepton.Regions.Add(FakeLepton.ARegion("eu-west") with { PlainJobs = 4 });
        Assert.DoesNotContain("HELD BY", (await CliRun.Of(server, "regions")).Out, StringComparison.Ordinal);
        server.Lepton.Holdings.Add(
            FakeLepton.AHolding("eu-west", null) with { Candidate = "ap-south", RowsBehind = 12, LagSeconds = 40 });
        var run = await CliRun.Of(server, "regions");
        Assert.Matches(@"eu-west +4 .*\nus-east +- +Alone +eu-west +\(ap-south\) +12 rows, 40s", run.Out);
        Assert.Contains("in one region only", run.Err, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(2, "the fleet has 2 voters")]
    [InlineData(3, null)]
    [InlineData(4, null)]
    public void Doctor_warns_of_a_fleet_that_cannot_keep_buddy_jobs(int voters, string? warning)
    {
        RegionDetail[] regions =
        [
            FakeLepton.ARegion("us-east") with { Buddies = ["eu-west"] },
            FakeLepton.ARegion("eu-west"),
        ];
        var found = BuddyChecks.All(regions, [], voters).ToList();
        if (warning is null) Assert.Empty(found);
        else Assert.Contains(warning, Assert.Single(found).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(3, 3, Finding.IsOk)]
    [InlineData(3, 2, Finding.IsWarning)]
    [InlineData(3, 0, Finding.IsWarning)]
    [InlineData(4, 3, Finding.IsWarning)]
    [InlineData(5, 4, Finding.IsOk)]
    public void Doctor_counts_only_seats_that_can_vote(int voters, int able, string level) =>
        Assert.Equal(level, FleetChecks.Voters(3, voters, able).Level);
}
