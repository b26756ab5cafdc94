using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Lepton.Client.Wire;
using Lepton.Fakes;
using Microsoft.Extensions.Time.Testing;

namespace Lepton.Cli.Tests.Doctor;

public sealed class DoctorCommandTests
{
    private readonly FakeMachine _machine = new();
    private readonly FakeTimeProvider _time = new(FakeLepton.Noon);

    [Fact]
    public async Task Exits_with_0_when_machine_and_fleet_are_well()
    {
        await using var server = await Fleet("us-east", "eu-west", "ap-south");
        var own = typeof(UsageException).Assembly.GetName().Version!.ToString(3);
        server.Lepton.Version = server.Lepton.Version with { Version = own };
        var run = await Doctor(server);
        Assert.True(run.Exit == 0, run.Out);
        Assert.DoesNotContain(run.Lines, l => l.StartsWith("fail", StringComparison.Ordinal));
        Assert.Contains(run.Lines, l => l.StartsWith("ok    api", StringComparison.Ordinal) && l.Contains("region us-east", StringComparison.Ordinal));
        Assert.Contains(run.Lines, l => l.Contains("eu-west is ready: 4 of 4 nodes", StringComparison.Ordinal));
        Assert.Contains("0 failures", run.Err, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Fails_when_no_server_answers_and_says_how_to_start_one()
    {
        var run = await Doctor("http://127.0.0.1:1");
        Assert.Equal(1, run.Exit);
        Assert.Contains(run.Lines, l => l.StartsWith("fail  api", StringComparison.Ordinal));
        Assert.Contains("lepton up", run.Out, StringComparison.Ordinal);
        Assert.Equal(0, (await CliRun.Of(["doctor", "--machine-only", "--home", "/home/u"], "", machine: _machine, time: _time)).Exit);
    }

    [Fact]
    public async Task Warns_of_two_regions_and_fails_for_one_that_does_not_answer()
    {
        await using var server = await Fleet("us-east", "eu-west");
        Assert.Contains("2 regions and no witness", (await Doctor(server)).Out, StringComparison.Ordinal);
        server.Lepton.Witnesses = 1;
        Assert.Contains("2 regions and 1 witness: a majority", (await Doctor(server)).Out, StringComparison.Ordinal);
        server.Lepton.Ready = ["us-east", "witness-1"];
        Assert.Contains("eu-west could not vote for another one now", (await Doctor(server)).Out, StringComparison.Ordinal);
        server.Lepton.Regions[1] = FakeLepton.ARegion("eu-west", RegionDetail.Unreachable) with
        {
            Message = "Region eu-west does not answer: No answer within 2 s.",
        };
        var run = await Doctor(server);
        Assert.Equal(1, run.Exit);
        Assert.Contains(
            run.Lines,
            l => l.StartsWith("fail  region", StringComparison.Ordinal) && l.Contains(
                "eu-west does not answer: No answer within 2 s. (last seen 14s ago)", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Tells_silent_nodes_and_agents_of_another_version()
    {
        await using var server = await Fleet("us-east", "eu-west", "ap-south");
        server.Lepton.Nodes.Add(FakeLepton.ANode("us-east/n02", "Lost"));
        server.Lepton.Nodes.Add(FakeLepton.ANode("us-east/n03") with { AgentVersion = "0.0.9" });
        _time.Advance(TimeSpan.FromSeconds(90));
        foreach (var i in new[] { 0, 1, 2 }) server.Lepton.Regions[i] = server.Lepton.Regions[i] with { AsOf = _time.GetUtcNow() };
        var run = await Doctor(server);
        Assert.Equal(0, run.Exit);
        Assert.Contains("us-east/n02 is Lost, last seen 1m30s ago", run.Out, StringComparison.Ordinal);
        Assert.Contains("1 agent of version 0.0.9", run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Holds_the_clocks_of_regions_against_its_own()
    {
        await using var server = await Fleet("us-east", "eu-west", "ap-south");
        server.Lepton.Regions[1] = server.Lepton.Regions[1] with { AsOf = FakeLepton.Noon.AddSeconds(3) };
        Assert.Contains(await Lines(server), l => l.StartsWith("warn  clock", StringComparison.Ordinal) && l.Contains("the clock of eu-west is 3.0 s off", StringComparison.Ordinal));
        server.Lepton.Regions[1] = server.Lepton.Regions[1] with { AsOf = FakeLepton.Noon.AddSeconds(-60) };
        Assert.Contains(await Lines(server), l => l.StartsWith("fail  clock", StringComparison.Ordinal));
        server.Lepton.Regions[1] = server.Lepton.Regions[1] with { State = RegionDetail.StoreFailing, AgeSeconds = 60 };
        Assert.DoesNotContain(await Lines(server), l => l.StartsWith("fail  clock", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(null, RegionDetail.Ready, "eu-west: A Region")]
    [InlineData(true, RegionDetail.Ready, "eu-west is degraded: A Region")]
    [InlineData(true, RegionDetail.Unreachable, "eu-west is degraded: A Region")]
    public async Task Fails_for_an_exception_of_the_scheduler(bool? isDegraded, string state, string said)
    {
        await using var server = await Fleet("us-east", "eu-west", "ap-south");
        const string Failure = "A Region state machine has failed: FormatException in Pass.Run (Pass.cs:7).";
        var region = server.Lepton.Regions[1];
        server.Lepton.Regions[1] = region with { State = state, IsDegraded = isDegraded, Failure = Failure };

        var line = Assert.Single(await Lines(server), one => one.StartsWith("fail", StringComparison.Ordinal));

        Assert.Contains(said, line, StringComparison.Ordinal);
        Assert.Contains("FormatException in Pass.Run (Pass.cs:7)", line, StringComparison.Ordinal);
        Assert.Equal(1, (await Doctor(server)).Exit);
    }

    [Fact]
    public async Task Asks_each_region_at_its_own_address()
    {
        await using var server = await Fleet("us-east", "eu-west", "ap-south");
        // The fake calls itself us-east wherever it is asked: an address that leads to the wrong region.
        server.Lepton.Regions[1] = server.Lepton.Regions[1] with { Server = server.Address.ToString() };
        server.Lepton.Regions[2] = server.Lepton.Regions[2] with { Server = "http://127.0.0.1:1/" };
        var run = await Doctor(server);
        Assert.Equal(1, run.Exit);
        Assert.Contains("is said to be eu-west and answers as us-east", run.Out, StringComparison.Ordinal);
        Assert.Contains("ap-south answers other regions, and not this machine at http://127.0.0.1:1/", run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Gives_up_a_region_that_is_silent_at_its_own_address()
    {
        await using var server = await Fleet("us-east", "eu-west");
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var address = $"http://{silent.LocalEndpoint}/";
        server.Lepton.Regions[1] = server.Lepton.Regions[1] with { Server = address };
        var running = Doctor(server);
        using var asked = await silent.AcceptTcpClientAsync().WaitAsync(TimeSpan.FromSeconds(60));

        _time.Advance(TimeSpan.FromSeconds(3));

        var warning = Assert.Single((await running).Lines, l => l.StartsWith("warn  peer", StringComparison.Ordinal));
        Assert.EndsWith($"{address} did not answer within 3 s.", warning, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Fails_for_regions_that_list_different_fleets_and_names_the_difference()
    {
        await using var server = await Fleet("us-east", "eu-west", "ap-south");
        await using var peer = await ApiServer.Start();
        server.Lepton.Regions[1] = server.Lepton.Regions[1] with { Server = peer.Address.ToString() };
        server.Lepton.Version = server.Lepton.Version with { Fleet = ["us-east", "eu-west", "ap-south"] };
        peer.Lepton.Version = server.Lepton.Version with { Region = "eu-west" };
        Assert.Equal(0, (await Doctor(server)).Exit);

        peer.Lepton.Version = peer.Lepton.Version with { Fleet = ["us-east", "eu-west", "sa-east"] };
        var run = await Doctor(server);
        Assert.Equal(1, run.Exit);
        Assert.EndsWith(
            "us-east and eu-west know different fleets: only us-east has ap-south; only eu-west has sa-east",
            Assert.Single(run.Lines, l => l.StartsWith("fail  fleet", StringComparison.Ordinal)),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(20, true, "ok    authority")]
    [InlineData(20, false, "no region that answers holds the authority")]
    [InlineData(5, true, "was not renewed")]
    [InlineData(-1, true, "has expired")]
    public async Task Tells_of_certificates_that_end(int daysLeft, bool holdsAuthority, string finding)
    {
        await using var server = await Fleet("us-east");
        var ends = _time.GetUtcNow().AddDays(daysLeft);
        server.Lepton.Regions[0] = server.Lepton.Regions[0] with
        {
            Certificate = new() { ExpiresAt = ends, RenewsAt = ends.AddDays(-10), HoldsAuthority = holdsAuthority },
        };

        Assert.Contains(finding, (await Doctor(server)).Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Warns_when_a_buddy_is_the_last_to_hold_the_authority()
    {
        await using var server = await Fleet("us-east");
        var ends = _time.GetUtcNow().AddDays(20);
        server.Lepton.Regions[0] = server.Lepton.Regions[0] with
        {
            Certificate = new() { ExpiresAt = ends, RenewsAt = ends, HoldsAuthority = true, LentBy = "eu-west" },
        };

        var said = (await Doctor(server)).Out;

        Assert.Contains("held only by us-east (as a buddy of eu-west)", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Names_nodes_that_do_not_keep_teams_apart_where_callers_sign_in()
    {
        await using var server = await Fleet("us-east");
        server.Lepton.Nodes.Add(FakeLepton.ANode("us-east/n02") with { TeamIsolation = "None" });
        server.Lepton.Nodes.Add(FakeLepton.ANode("us-east/n03") with { TeamIsolation = "Users" });
        Assert.DoesNotContain("teams apart", (await Doctor(server)).Out, StringComparison.Ordinal);

        server.Lepton.Version = server.Lepton.Version with { SignIn = true };

        var run = await Doctor(server);
        Assert.Contains("1 node does not keep teams apart: us-east/n02", run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Writes_findings_as_json()
    {
        await using var server = await Fleet("us-east");
        var run = await Doctor(server, "-o", "json");
        var found = JsonElement.Parse(run.Out).EnumerateArray().ToList();
        Assert.All(found, f => Assert.Contains(f.GetProperty("level").GetString(), new[] { "ok", "warn", "fail" }));
        Assert.Equal("1 region: nothing takes over when it is lost", found.Single(f => f.GetProperty("check").GetString() == "regions").GetProperty("message").GetString());
        Assert.All(found, f => Assert.Equal(f.GetProperty("level").GetString() != "ok", f.TryGetProperty("do", out _)));
    }

    private static async Task<ApiServer> Fleet(params string[] regions)
    {
        var server = await ApiServer.Start();
        foreach (var region in regions) server.Lepton.Regions.Add(FakeLepton.ARegion(region));
        server.Lepton.Nodes.Add(FakeLepton.ANode("us-east/n01"));
        return server;
    }

    private async Task<string[]> Lines(ApiServer server) => (await Doctor(server)).Lines;

    private Task<CliRun> Doctor(ApiServer server, params string[] more) => Doctor(server.Address.ToString(), more);

    private Task<CliRun> Doctor(string server, params string[] more) =>
        CliRun.Of(["doctor", "--home", "/home/u", "--server", server, .. more], "", machine: _machine, time: _time);
}
