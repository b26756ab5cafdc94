using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using Lepton.Client;
using Lepton.Client.Connecting;
using Lepton.Client.Wire;
using Lepton.Identity;
using Lepton.Regions;
using Lepton.Tests.Shared;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Silo.Tests.SignIn;

/// <summary>Programs that use Orleans in a fleet with certificates, from the region's machine and another.</summary>
[IntegrationTier]
public sealed class PrivateGatewayTests(PrivateFleet fleet) : IClassFixture<PrivateFleet>
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_program_follows_the_work_of_another_region(bool isOnOtherMachine)
    {
        await using var program = isOnOtherMachine
            ? fleet.Program((await fleet.Key(AccessRoles.Admin)).Token)
            : new OrleansLepton("us-east", $"{fleet.East.Configuration.Gateway}");
        var name = $"j{Guid.NewGuid():N}";

        var job = (await program.SubmitAsync(Spec(name), new SubmitOptions($"eu-west/{name}"), Cancel)).Job;

        Assert.StartsWith("eu-west.", job, StringComparison.Ordinal);
        await SignedInFleet.Eventually("the list to have it", async () =>
            (await program.ListJobsAsync(new JobFilter { Name = name }, Cancel)).Items is [var one] && one.Id == job);
        Assert.Equal(job, (await program.GetJobAsync(name, Cancel)).Id);
        Assert.NotNull(await program.GetProgressAsync(job, Cancel));
        Assert.Equal("eu-west", (await program.GetGrainAsync("Job", job, null, Cancel)).Region);
        Assert.Empty((await program.ReadLogAsync(job, new LogRead(), Cancel)).Bytes.ToArray());
        await using var news = program.WatchAsync(new WatchFilter(), Cancel).GetAsyncEnumerator(Cancel);
        Assert.True(await news.MoveNextAsync());
    }

    [Fact]
    public async Task An_admin_speaks_to_grains_until_the_key_is_revoked()
    {
        var key = await fleet.Key(AccessRoles.Admin);
        await using var program = fleet.Program(key.Token);
        var job = (await program.SubmitAsync(Spec("near"), new SubmitOptions($"us-east/{Guid.NewGuid()}"), Cancel)).Job;
        await Audited("SubmitTask", entry => entry.Who == key.Key.Name && entry.From == "");     // HTTP has an address
        Assert.NotNull(await program.ApplySettingsAsync("region: us-east", dryRun: true, Cancel));

        await fleet.Owner.RevokeKeyAsync(key.Key.Id, Cancel);

        await SignedInFleet.Eventually("the key to end", async () =>
            await Record.ExceptionAsync(() => program.GetJobAsync(job, Cancel)) is LeptonException end
            && end.Message.Contains("revoked", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_lesser_key_goes_to_the_https_address_and_has_its_team_only()
    {
        await using var vision = fleet.Program((await fleet.Key(AccessRoles.Submitter, "vision")).Token);
        await using var nlp = fleet.Program((await fleet.Key(AccessRoles.Submitter, "nlp")).Token);

        var job = (await vision.SubmitAsync(Spec("own"), new SubmitOptions(), Cancel)).Job;

        Assert.Equal("own", (await vision.GetJobAsync(job, Cancel)).Name);
        Assert.Equal(ProblemCodes.NotFound, (await Refusal(() => nlp.GetJobAsync(job, Cancel))).Code);
    }

    [Fact]
    public async Task A_program_learns_of_a_region_that_joins_while_it_runs()
    {
        await using var program = fleet.Program((await fleet.Key(AccessRoles.Admin)).Token);
        Assert.DoesNotContain("ap-south", (await program.GetVersionAsync(Cancel)).Fleet!);

        await fleet.Start("ap-south");

        await SignedInFleet.Eventually("the new region", async () =>
            (await program.ListRegionsAsync(Cancel)).Items.Any(r => r is { Region: "ap-south", State: "NoNodes" }));
    }

    [Fact]
    public async Task A_forged_key_or_none_opens_nothing()
    {
        await using var forged = fleet.Program("lep_forged_0000");
        await using var without = fleet.Program(null);

        Assert.Contains("not known", (await Refusal(() => forged.GetVersionAsync())).Message, StringComparison.Ordinal);
        Assert.Equal(ProblemCodes.NotSignedIn, (await Refusal(() => without.GetVersionAsync())).Code);
        await Audited("ConnectToGrains", entry => entry.Code == ProblemCodes.NotSignedIn);
    }

    [Fact]
    public async Task A_key_is_shown_to_no_other_region_or_organisation()
    {
        var key = (await fleet.Key(AccessRoles.Admin)).Token;
        using var foreign = Authority.Make("authority", DateTimeOffset.UtcNow);
        var file = Path.Combine(fleet.East.Configuration.DataFolder, "foreign.pem");
        await File.WriteAllTextAsync(file, foreign.Certificate.ExportCertificatePem(), Cancel);

        await Says("does not prove to be region us-east", fleet.Program(key, authority: file));
        await Says("does not prove to be region eu-west", fleet.Program(key, region: "eu-west"));
        await Says("cannot be read", fleet.Program(key, authority: file + ".gone"));

        static async Task Says(string words, OrleansLepton program)
        {
            await using var _ = program;
            Assert.Contains(words, (await Refusal(() => program.GetVersionAsync())).Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_program_without_the_authority_is_told_what_it_lacks()
    {
        var at = $"{fleet.East.Configuration.PrivateGateway}";
        await using var keyed = new OrleansLepton("us-east", at, (await fleet.Key(AccessRoles.Admin)).Token);
        await using var bare = new OrleansLepton("us-east", at);

        Assert.Contains("speaks TLS", (await Refusal(() => keyed.GetVersionAsync())).Message, StringComparison.Ordinal);
        Assert.Equal(ProblemCodes.NotSignedIn, (await Refusal(() => bare.GetVersionAsync())).Code);
    }

    [Fact]
    public async Task A_program_still_shows_its_key_through_a_tunnel_that_ends_at_another_address()
    {
        var entry = new IPEndPoint(IPAddress.Parse("127.0.0.3"), 0);
        await using var tunnel = new TcpBalancer(entry, () => [fleet.East.Configuration.Gateway.Port]);
        var key = await fleet.Key(AccessRoles.Submitter, "vision");
        await using var program = new OrleansLepton("us-east", $"{tunnel.Address}", key.Token);

        Assert.Equal("vision", (await program.WhoAmIAsync(Cancel)).Team);
    }

    [Fact]
    public async Task No_region_passes_for_another_by_the_host_of_its_address()
    {
        var (name, hour) = (new MachineName(MachineRole.Region, "other"), TimeSpan.FromHours(1));
        var east = new GatewayTls("us-east", []);
        using var own = new OwnKey();
        using var authority = Authority.Make("authority", DateTimeOffset.UtcNow);
        using var twoNames = authority.Sign(own.Request(), name, [east.HostName], DateTimeOffset.UtcNow, hour);
        Assert.False(east.Accepts(twoNames, SslPolicyErrors.None));

        var invited = fleet.East.Services.GetRequiredService<Registrar>().Invite(name.Role, "other", hour);
        var west = fleet.West.Configuration;
        var other = west with
        {
            Region = "other",
            DataFolder = Path.Combine(west.DataFolder, "other"),
            Fleet = [west.Fleet[0] with { Region = "other", Https = $"https://{east.HostName}:1/" }],
            Invitation = invited.Invitation,
        };
        var refused = await Assert.ThrowsAsync<IdentityRefusedException>(() => RegionHost.Start(other, Cancel));
        Assert.Contains("ends in .lepton", refused.Message, StringComparison.Ordinal);
    }

    /// <summary>The region's own user runs this test, who needs no key at the address of the machine itself.</summary>
    [Fact]
    public async Task Neither_the_regions_user_nor_a_nodes_certificate_opens_it_and_nothing_without_TLS()
    {
        var (region, at) = (fleet.East.Configuration, fleet.East.Configuration.PrivateGateway!);
        using var own = new OwnKey();
        var invited = fleet.East.Services.GetRequiredService<Registrar>()
            .Invite(MachineRole.Node, "n", TimeSpan.FromHours(1));
        var node = await JoinClient.Join(invited.Invitation, "n", own, Cancel);
        using var tcp = new TcpClient();
        await tcp.ConnectAsync(at, Cancel);
        await using var tls = new SslStream(tcp.GetStream());
        var options = MachineTls.Client(() => node, node.Roots);
        options.TargetHost = new MachineName(MachineRole.Region, "us-east").HostName;
        await tls.AuthenticateAsClientAsync(options, Cancel);

        await tls.WriteAsync(Encoding.UTF8.GetBytes($"{GatewayPass.Ask}\n"), Cancel);

        using var answer = new StreamReader(tls);
        Assert.StartsWith("Callers sign in here", await answer.ReadLineAsync(Cancel), StringComparison.Ordinal);
        var key = (await fleet.Key(AccessRoles.Admin)).Token;
        Assert.False((await GatewayPass.AskFor(at, key, null, null, Cancel)).OffersGrain);
        await SignedInFleet.Eventually(
            "the same on loopback", async () => (await GatewayPass.AskFor(region.Gateway, key, null, null, Cancel)).OffersGrain);
    }

    [Fact]
    public async Task An_address_of_another_machine_is_refused_at_the_start()
    {
        var elsewhere = fleet.East.Configuration with { PrivateAddress = "192.0.2.1" };

        var refused = await Assert.ThrowsAsync<InvalidDataException>(() => RegionHost.Start(elsewhere, Cancel));

        Assert.Contains("not an address of this machine", refused.Message, StringComparison.Ordinal);
    }

    private static string Spec(string name) =>
        $$$"""{"apiVersion":"lepton.dev/v1","kind":"Task","name":"{{{name}}}","run":{"command":["true"]}}""";

    private static Task<LeptonException> Refusal(Func<Task> call) => Assert.ThrowsAsync<LeptonException>(call);

    private Task Audited(string call, Func<AuditEntry, bool> isIt) => SignedInFleet.Eventually(
        $"{call} in the audit log",
        async () => (await fleet.Owner.ListAuditAsync(new AuditFilter { Call = call }, Cancel)).Items.Any(isIt));
}
