using System.Collections.Immutable;
using System.Text.RegularExpressions;
using Lepton.Client.Wire;
using Lepton.Fakes;

namespace Lepton.Cli.Tests.Commands;

public sealed class GpuViewTests
{
    private static readonly DevicePoolDetail s_pool = new()
    {
        Kind = "Gpu", Model = "H100", MemoryBytes = 80L << 30, Emulated = false, Total = 16, Free = 3, Reserved = 5,
        Unhealthy = 0, FreeDevices = 3, MostFreeOnNode = 2, LargestFreeIsland = 2,
        Use = new() { Computing = 7, Idle = 1, Held = 0, Free = 8, Broken = 0 },
    };

    [Fact]
    public async Task Status_begins_with_GPUs_and_gives_no_old_figures_for_a_lost_region()
    {
        await using var server = await ApiServer.Start();
        server.Lepton.Regions.Add(FakeLepton.ARegion("us-east") with { Devices = [s_pool] });
        server.Lepton.Regions.Add(FakeLepton.ARegion("eu-west", RegionDetail.Unreachable) with { Devices = [s_pool] });

        var run = await CliRun.Of(server, "status");

        Assert.Equal(
            [
                "MODEL REGION TOTAL FREE RESERVED ALLOCATED IDLE BUSY LARGEST",
                "H100 eu-west 16 - - - - - -",
                "H100 us-east 16 3 5 8 1 7 2",
            ],
            run.Lines.Take(3).Select(Cells));
    }

    [Theory]
    [InlineData(false, "Active")]
    [InlineData(true, "Waiting")]
    public async Task Only_a_terminal_calls_an_active_job_waiting(bool isTerminal, string state)
    {
        await using var server = await ApiServer.Start();
        server.Lepton.Jobs.Add(FakeLepton.AJob("us-east.01AAA") with { Waiting = true });

        var run = await CliRun.Of(["jobs", "--server", $"{server.Address}"], "", isTerminal, width: 80);

        Assert.Contains(state, run.Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, "$12.50")]
    [InlineData(1, "eu-west+1")]
    public async Task A_job_shows_its_GPUs_its_regions_and_its_cost_if_all_is_priced(int unpriced, string last)
    {
        await using var server = await ApiServer.Start();
        server.Lepton.Jobs.Add(FakeLepton.AJob("us-east.01AAA") with
        {
            Devices = new() { Count = 8, Models = ["H100"] }, Regions = ["eu-west", "us-east"],
        });
        var line = new CostItem
        {
            Key = ImmutableSortedDictionary<string, string>.Empty.Add("job", "us-east.01AAA").Add("region", "eu-west"),
            Usd = 12.5m, UsdPerHour = 0, DeviceHours = 1, CpuHours = 1, Tasks = 1, Running = 1, Unpriced = unpriced,
        };
        server.Lepton.Cost = new()
        {
            From = FakeLepton.Noon, To = FakeLepton.Noon, By = ["job", "region"], Usd = 12.5m, UsdPerHour = 0,
            Items = [line], Truncated = false,
        };

        var row = Cells((await CliRun.AtNoon(server, "jobs")).Lines[1]);

        Assert.StartsWith("us-east.01AAA train Active 1 0s H100:8 eu-west+1", row, StringComparison.Ordinal);
        Assert.EndsWith(last, row, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_bare_lepton_shows_a_dozen_commands_that_exist()
    {
        var run = await CliRun.Of();

        var shown = Regex.Matches(run.Out, @"(?m)^  lepton (\w+)").Select(found => found.Groups[1].Value).ToList();
        Assert.Equal((0, 12), (run.Exit, shown.Count));
        Assert.All(run.Lines, line => Assert.InRange(line.Length, 1, 80));
        await Assert.AllAsync(shown, async name => Assert.Contains(
            $"lepton {name}", (await CliRun.Of(name, "--help")).Out, StringComparison.Ordinal));
    }

    private static string Cells(string line) => Regex.Replace(line.Trim(), " +", " ");
}
