using System.Text.Json.Nodes;
using Lepton.Client;
using Lepton.Hosting;
using Lepton.Identity;
using Lepton.Regions;
using Lepton.Regions.Settings;
using Lepton.Silo.Tests.Buddies;
using Lepton.Tests.Shared;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Silo.Tests.SignIn;

/// <summary>A region whose file lacks sign-in, in a fleet that requires it.</summary>
[IntegrationTier]
public sealed class FleetSignInTests : IDisposable
{
    private const string Required = "signIn: {required: true}";

    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-fleet-sign-in-").FullName;
    private readonly int _ports = ReservedPorts.Block(8);
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _http.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Theory]
    [InlineData("")]
    [InlineData("signIn: {required: false}")]
    public async Task It_requires_sign_in_from_its_join_on_also_while_it_hears_no_other_region(string signIn)
    {
        await using (var east = await Start("east", Required))
        {
            await using var joined = await Start("south", signIn, Invite(east));

            Assert.Equal(401, await Anonymous("south"));
            Assert.Contains(joined.Notes, note => note.Contains("its fleet requires", StringComparison.Ordinal));
            Assert.True(joined.Services.GetRequiredService<RegionIdentity>().Options.HasSignIn);
        }

        await using var alone = await Start("south", signIn);
        Assert.Equal(401, await Anonymous("south"));
    }

    [Fact]
    public async Task It_starts_again_with_sign_in_when_another_region_turns_that_on()
    {
        await using (var open = await Start("east", ""))
        {
            await using var joined = await Start("south", "", Invite(open));
            Assert.Equal(200, await Anonymous("south"));
        }

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var silo = new SiloCommand(TextWriter.Null, TextWriter.Null, stop.Token).Run([Write("south", "")]);
        await SignedInFleet.Eventually("the open region", async () => await Anonymous("south") == 200);

        await using (await Start("east", Required))
        {
            await SignedInFleet.Eventually("a refusal", async () => await Anonymous("south") == 401);
        }

        await stop.CancelAsync();
        Assert.Equal(SiloExit.Stopped, await silo);
    }

    [Fact]
    public async Task A_fleet_keeps_sign_in_until_its_operator_deletes_the_files_that_the_note_names()
    {
        await using (var east = await Start("east", Required))
        {
            await using var south = await Start("south", Required, Invite(east));
        }

        await using (var edited = await Start("east", ""))
        {
            Assert.Equal(401, await Anonymous("east"));
            Assert.Contains(edited.Notes, note => note.Contains("east/sign-in-required", StringComparison.Ordinal));
        }

        foreach (var region in (string[])["east", "south"]) File.Delete($"{_folder}/{region}/sign-in-required");
        await using var first = await Start("east", "");
        await using var second = await Start("south", "");
        Assert.Equal((200, 200), (await Anonymous("east"), await Anonymous("south")));
    }

    [Fact]
    public async Task A_joining_region_has_the_fleets_settings_at_its_start_and_restarts_for_their_sign_in()
    {
        const string Prices = "prices: [{item: cpu, usdPerHour: 7}]\n";
        await using var east = await Start("east", "");
        var client = new HttpLepton(east.Configuration.Http);
        await BuddyFleet.Answer(() => client.ApplyFleetSettingsAsync(new() { File = Prices }, Cancel));
        await using (var joined = await Start("south", "", Invite(east)))
        {
            Assert.Equal(1, joined.Services.GetRequiredService<RegionStart>().Record.Head?.Number);
        }

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var silo = new SiloCommand(TextWriter.Null, TextWriter.Null, stop.Token).Run([Write("south", "")]);
        await SignedInFleet.Eventually("the open region", async () => await Anonymous("south") == 200);

        await BuddyFleet.Answer(() => client.ApplyFleetSettingsAsync(new() { File = Prices + Required }, Cancel));

        await SignedInFleet.Eventually("a refusal", async () => await Anonymous("south") == 401);
        await stop.CancelAsync();
        Assert.Equal(SiloExit.Stopped, await silo);
    }

    [Fact]
    public async Task A_region_that_is_alone_keeps_sign_in_until_its_file_turns_that_off()
    {
        await (await Start("east", Required)).DisposeAsync();

        await using (var silent = await Start("east", ""))
        {
            Assert.Equal(401, await Anonymous("east"));
            Assert.Contains(silent.Notes, note => note.Contains("required: false", StringComparison.Ordinal));
        }

        await using var open = await Start("east", "signIn: {required: false}");
        Assert.Equal(200, await Anonymous("east"));
    }

    [Theory]
    [InlineData("signIn: {required: false}", "callers would need no key")]
    [InlineData(
        "signIn: {issuer: {url: 'https://127.0.0.1:9', clientId: a, grants: [{team: nlp, role: admin}]}}",
        "all users of the issuer would be admins of team nlp")]
    public async Task Settings_that_weaken_sign_in_must_be_confirmed(string file, string why)
    {
        await using var east = await Start("east", Required);
        var key = JsonNode.Parse(await File.ReadAllTextAsync(east.Configuration.Folder.OwnerKey, Cancel))!["key"];
        var client = new HttpLepton(east.Configuration.Http, $"{key}");
        var diff = await BuddyFleet.Answer(() => client.DiffFleetSettingsAsync(new() { File = file }, Cancel));

        foreach (var isMerge in (bool[])[false, true])
        {
            var refused = await Assert.ThrowsAsync<LeptonException>(
                () => client.ApplyFleetSettingsAsync(new() { File = file, Merge = isMerge }, Cancel));
            Assert.Equal($"These settings would weaken signIn: {why}. Nothing was changed.", refused.Message);
        }

        Assert.Contains("--confirm signIn", Assert.Single(diff.Warnings), StringComparison.Ordinal);
        var applied = await client.ApplyFleetSettingsAsync(new() { File = file, Confirm = ["signIn"] }, Cancel);
        Assert.Equal(1, applied.Version);
    }

    private static Invitation Invite(RegionHost first) => first.Services.GetRequiredService<Registrar>()
        .Invite(MachineRole.Region, "south", TimeSpan.FromMinutes(5)).Invitation;

    /// <returns>The status of a list of jobs without a key; 0 while the region does not listen.</returns>
    private async Task<int> Anonymous(string region)
    {
        try
        {
            using var answer = await _http.GetAsync(new Uri($"http://127.0.0.1:{PortOf(region)}/api/v1/jobs"), Cancel);
            return (int)answer.StatusCode;
        }
        catch (HttpRequestException)
        {
            return 0;
        }
    }

    private int PortOf(string region) => _ports + (region == "east" ? 0 : 4);

    private Task<RegionHost> Start(string region, string signIn, Invitation? invitation = null) =>
        RegionHost.Start(RegionConfigurationFile.Read(Write(region, signIn)) with { Invitation = invitation }, Cancel);

    private string Write(string region, string signIn)
    {
        var (port, path) = (PortOf(region), $"{_folder}/{region}.yaml");
        File.WriteAllText(path, $$"""
            region: {{region}}
            dataFolder: {{region}}
            siloPort: {{port + 1}}
            https: {listen: "127.0.0.1:{{port + 3}}"}
            fleet:
              - region: {{region}}
                http: "http://127.0.0.1:{{port}}/"
                gateway: "127.0.0.1:{{port + 2}}"
                https: "https://127.0.0.1:{{port + 3}}/"
            {{signIn}}
            """);
        return path;
    }
}
