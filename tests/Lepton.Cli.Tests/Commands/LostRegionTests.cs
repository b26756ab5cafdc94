using System.Text.Json;
using Lepton.Fakes;

namespace Lepton.Cli.Tests.Commands;

/// <summary>Each command is a new process, which knows only the address of us-east and what is in its home.</summary>
public sealed class LostRegionTests : IAsyncLifetime
{
    private const string WithFiles =
        "{apiVersion: lepton.dev/v1, kind: Task, name: t, files: ., run: {command: [work]}}";

    private readonly DirectoryInfo _home = Directory.CreateTempSubdirectory("lepton-home-");
    private ApiServer _east = null!;
    private ApiServer _west = null!;

    public async ValueTask InitializeAsync()
    {
        (_east, _west) = (await ApiServer.Start(), await ApiServer.Start());
        _west.Lepton.Version = _west.Lepton.Version with { Region = "eu-west" };
        (_east.OtherRegions, _west.OtherRegions) = ($"eu-west={_west.Address}", $"us-east={_east.Address}");
        _west.Lepton.Jobs.Add(FakeLepton.AJob("us-east.91AAA", "Succeeded"));
        Assert.Equal(0, (await Run("version")).Exit);
    }

    public async ValueTask DisposeAsync()
    {
        await _east.DisposeAsync();
        await _west.DisposeAsync();
        _home.Delete(recursive: true);
    }

    [Fact]
    public async Task Wait_at_the_dead_address_ends_well()
    {
        _east.IsLost = _ => true;
        var run = await Run("wait", "us-east.91AAA", "-q");
        Assert.Equal(0, run.Exit);
        Assert.Equal($"warning: {_east.Address} does not answer; using eu-west at {_west.Address}\n", run.Err);
    }

    [Fact]
    public async Task A_removed_region_is_forgotten_at_the_next_contact()
    {
        _east.OtherRegions = "";
        await Run("version");
        _east.IsLost = _ => true;
        Assert.Equal(7, (await Run("version")).Exit);
        Assert.Empty(_west.Tokens);
    }

    [Fact]
    public async Task A_new_job_and_its_folder_go_to_the_region_that_answers()
    {
        using var spec = CliRun.Spec(WithFiles);
        _east.IsLost = _ => true;
        Assert.Equal(0, (await Run("submit", spec.Path)).Exit);
        AssertSubmittedAtWest(of: "eu-west");
    }

    [Theory]
    [InlineData("PUT", "eu-west")]
    [InlineData("POST", "us-east")]
    public async Task The_folder_follows_when_the_region_is_lost_during_a_submit(string method, string region)
    {
        using var spec = CliRun.Spec(WithFiles);
        var isLost = false;
        _east.IsLost = request => isLost |= request.Method == method && request.Path != "/api/v1/tasks:validate";
        Assert.Equal(0, (await Run("submit", spec.Path)).Exit);
        AssertSubmittedAtWest(of: region);
    }

    [Fact]
    public async Task The_stored_key_goes_to_the_regions_of_its_fleet_and_to_no_stranger()
    {
        await using var stranger = await ApiServer.Start();
        _east.Lepton.Me = _east.Lepton.Me with { Key = "k1" };
        Assert.Equal(0, (await RunAt(_east, "lep_secret\n", "login", "--key")).Exit);
        stranger.OtherRegions = $"us-east={_east.Address}";

        await RunAt(_west, "", "whoami");
        await RunAt(stranger, "", "whoami");
        await RunAt(stranger, "", "whoami");

        Assert.Equal(["Bearer lep_secret"], _west.Tokens);
        Assert.Equal(["", ""], stranger.Tokens);
    }

    private void AssertSubmittedAtWest(string of)
    {
        var (body, options) = Assert.Single(_west.Lepton.Submits);
        using var spec = JsonDocument.Parse(body);
        var files = spec.RootElement.GetProperty("files");
        Assert.Equal($"artifact:{Assert.Single(_west.Artifacts).Key}", files.GetProperty("uri").GetString());
        Assert.Equal((of, of), (files.GetProperty("region").GetString(), options.IdempotencyKey!.Split('/')[0]));
    }

    private Task<CliRun> Run(params string[] args) => RunAt(_east, "", args);

    private Task<CliRun> RunAt(ApiServer server, string input, params string[] args) =>
        CliRun.Of(
            ["--server", server.Address.ToString(), .. args], input, environment: new() { ["HOME"] = _home.FullName });
}
