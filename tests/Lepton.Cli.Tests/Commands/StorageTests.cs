using Lepton.Client.Wire;
using Lepton.Fakes;

namespace Lepton.Cli.Tests.Commands;

/// <summary><c>lepton storage</c>, and how other commands show a full disk.</summary>
public sealed class StorageTests
{
    private static readonly StorageUse s_team = new()
    {
        Team = "vision", Bytes = 3072, OutputBytes = 2048, CheckpointBytes = 0, WorkingFileBytes = 1024, LogBytes = 0,
    };

    [Theory]
    [InlineData(false, ExitCodes.Done)]
    [InlineData(true, ExitCodes.Unreachable)]
    public async Task Shows_disks_teams_users_and_jobs_and_fails_without_a_region(bool isPartial, int exitCode)
    {
        await using var server = await ApiServer.Start();
        server.Lepton.Storage = new()
        {
            Regions =
                [new() { Region = "east", FreeBytes = 1024, TotalBytes = 9216, HoldsAll = true, HeldTeams = [] }],
            Teams = [s_team],
            Users = [s_team with { User = "ada" }],
            Jobs = [s_team with { User = "ada", Job = "east.1", Name = "train" }],
            Missing = isPartial ? [new() { Region = "west", Why = "It is silent." }] : null,
        };

        var run = await CliRun.Of(server, "storage");

        Assert.Equal((exitCode, isPartial), (run.Exit, run.Err.Contains("west", StringComparison.Ordinal)));
        Assert.Matches(@"east\s+1 ?KiB\s+9 ?KiB\s+all teams", run.Out);
        Assert.Matches(@"\nada\s+vision\s+3 ?KiB\s+2 ?KiB\s+-\s+1 ?KiB\s+-", run.Out);
        Assert.Matches(@"east.1\s+train\s+ada\s+vision", run.Out);
    }

    [Fact]
    public async Task A_region_with_a_full_disk_is_not_shown_as_ready()
    {
        await using var server = await ApiServer.Start();
        server.Lepton.Regions.Add(FakeLepton.ARegion("us-east") with { DiskFull = "Its disk has 1 MiB free." });

        Assert.Matches("us-east.* DiskFull", (await CliRun.Of(server, "regions")).Out);
        Assert.Matches("fail +storage +us-east is short of space. Its disk", (await CliRun.Of(server, "doctor")).Out);
    }
}
