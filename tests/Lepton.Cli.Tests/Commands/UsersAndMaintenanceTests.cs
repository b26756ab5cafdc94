using System.Text.Json;
using Lepton.Client.Wire;
using Lepton.Fakes;

namespace Lepton.Cli.Tests.Commands;

public sealed class UsersAndMaintenanceTests
{
    [Theory]
    [InlineData("jobs --mine", "ada@example.org")]
    [InlineData("jobs --user ci+1", "ci+1")]
    [InlineData("status --mine", "ada@example.org")]
    [InlineData("cancel --mine", "ada@example.org")]
    [InlineData("tasks --user ci", "ci")]
    public async Task The_server_filters_by_user(string line, string user)
    {
        await using var server = await Start();

        Assert.Equal(0, (await Run(server, line)).Exit);
        Assert.Equal(user, server.Lepton.LastJobFilter?.User ?? server.Lepton.LastTaskFilter?.User);
    }

    [Theory]
    [InlineData("ada", true)]
    [InlineData("local", false)]
    [InlineData(null, false)]
    public async Task A_list_has_a_column_of_users_where_people_sign_in(string? user, bool isShown)
    {
        await using var server = await Start();
        server.Lepton.Jobs.Add(FakeLepton.AJob("us-east.01AAA") with { User = user });

        Assert.Equal(isShown, (await Run(server, "jobs")).Lines[0].Contains("USER", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("jobs --mine --user ci", "do not go together")]
    [InlineData("status us-east.01AAA --mine", "take no id")]
    [InlineData("status --mine -o json", "cannot filter by user")]
    [InlineData("node drain us-east/n01 --at 2027-03-01T08:00", "neither a time with a zone nor a duration")]
    public async Task Wrong_options_are_refused(string line, string words)
    {
        await using var server = await Start();

        var run = await Run(server, line);

        Assert.Equal(ExitCodes.Usage, run.Exit);
        Assert.Contains(words, run.Err, StringComparison.Ordinal);
        Assert.Empty(server.Lepton.Holds);
    }

    [Fact]
    public async Task A_drain_is_scheduled_for_a_time_in_any_zone_or_after_a_duration()
    {
        await using var server = await Start();
        async Task<DateTimeOffset> At(string text) => JsonSerializer.Deserialize(
            (await Run(server, $"node drain us-east/n01 --at {text} -o json")).Out, LeptonJson.Default.NodeHeld)!
            .DrainsAt!.Value;

        var run = await Run(server, "node drain us-east/n01 --at 2027-03-01T09:00+01:00 --deadline 2h");

        Assert.StartsWith("us-east/n01 drains at 2027-03-01 08:00:00Z: Ready", run.Out, StringComparison.Ordinal);
        Assert.Contains("may run until 2027-03-01 10:00:00Z", run.Err, StringComparison.Ordinal);
        Assert.Equal(10, Math.Round((await At("11d") - await At("24h")).TotalDays));
    }

    private static Task<CliRun> Run(ApiServer server, string line) =>
        CliRun.Of([.. line.Split(' '), "--server", server.Address.ToString()]);

    private static async Task<ApiServer> Start()
    {
        var server = await ApiServer.Start();
        server.Lepton.Me = server.Lepton.Me with { Name = "ada@example.org" };
        server.Lepton.Nodes.Add(FakeLepton.ANode("us-east/n01"));
        return server;
    }
}
