using Lepton.Cli.Doctor;
using Lepton.Client.Wire;
using Lepton.Fakes;

namespace Lepton.Cli.Tests.Commands;

/// <summary><c>lepton settings</c>, and what the doctor says of settings.</summary>
public sealed class SettingsTests
{
    private static readonly RegionSettingsDetail s_east = new() { Region = "east", State = "Current", Version = 2 };

    private static readonly RegionSettingsDetail s_west =
        new() { Region = "west", State = "Behind", Reasons = ["It does not answer."] };

    private static readonly SettingsVersionDetail s_version =
        new() { Id = "abc", Number = 2, State = "InForce", At = DateTimeOffset.UnixEpoch, By = "ada", Region = "east" };

    [Theory]
    [InlineData(false, false, 0)]
    [InlineData(true, true, 1)]
    [InlineData(false, true, 7)]
    public async Task A_diff_says_by_its_exit_code_whether_anything_differs(bool differs, bool isAway, int exit)
    {
        await using var server = await ApiServer.Start();
        var east = s_east with { Changes = differs ? [new() { Field = "prices[cpu]", To = "1" }] : [] };
        server.Lepton.FleetChange = new() { File = "", Differs = differs, Regions = isAway ? [east, s_west] : [east] };

        var run = await CliRun.Of(["--server", $"{server.Address}", "settings", "diff", "-"], "prices: []");

        Assert.Equal(exit, run.Exit);
        Assert.Equal((new() { File = "prices: []" }, true), Assert.Single(server.Lepton.FleetRequests));
        Assert.Matches(differs ? @"prices\[cpu\] +- +1 +east" : "^$", run.Out);
        Assert.Equal(isAway, run.Err.Contains("west: It does not answer.", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_section_that_changes_in_no_region_says_why_it_is_listed()
    {
        await using var server = await ApiServer.Start();
        server.Lepton.FleetChange = new() { File = "", Differs = true, Sections = ["signIn"], Regions = [s_east] };

        var run = await CliRun.Of(["--server", $"{server.Address}", "settings", "diff", "-"], "signIn: {}");

        Assert.Matches("signIn +- +- +none; only the fleet's file differs", run.Out);
    }

    [Fact]
    public async Task Show_prints_nothing_but_the_file_and_status_fails_for_a_region_that_is_behind()
    {
        await using var server = await ApiServer.Start();
        server.Lepton.FleetSettings = new() { Version = s_version, File = "prices: []\n", Regions = [s_east, s_west] };

        var shown = await CliRun.Of(["--server", $"{server.Address}", "settings", "show"], "");
        var status = await CliRun.Of(["--server", $"{server.Address}", "settings", "status"], "");

        Assert.Equal((0, "prices: []\n", 1), (shown.Exit, shown.Out, status.Exit));
        Assert.Matches("west +Behind", status.Out);
    }

    [Fact]
    public void The_doctor_names_a_region_that_is_behind_and_the_loser_of_a_conflict()
    {
        var lost = s_version with { Id = "def", State = "Lost", IsConflict = true, By = "bo" };

        var found = SettingsChecks.All(new() { Version = s_version, History = [lost], Regions = [s_east, s_west] });

        Assert.Collection(
            found,
            one => Assert.StartsWith("west is behind version 2", one.Message, StringComparison.Ordinal),
            one => Assert.Contains("def, which bo applied", one.Message, StringComparison.Ordinal));
    }

    [Fact]
    public void The_doctor_takes_two_spellings_of_a_kind_for_one()
    {
        Assert.Empty(QueueChecks.All([Queue("east", "gpu"), Queue("west", "Gpu")]));

        static QueueDetail Queue(string region, string kind) => new()
        {
            Name = "nlp", Region = region, Weight = 1, Share = 0, Waiting = 0,
            Amounts = [new() { Kind = kind, Held = 0, Borrowed = 0, Quota = 2000, FleetQuota = 4000 }],
        };
    }
}
