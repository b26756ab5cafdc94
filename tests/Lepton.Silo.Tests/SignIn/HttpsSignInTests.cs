using System.Collections.Immutable;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using Lepton.Contracts;
using Lepton.Hosting;
using Lepton.Identity;
using Lepton.Links;
using Lepton.Model;
using Lepton.Regions;
using Lepton.Tests.Shared;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Silo.Tests.SignIn;

/// <summary>People with keys and machines with certificates at one https address.</summary>
[IntegrationTier]
public sealed class HttpsSignInTests : IAsyncLifetime
{
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(5);

    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-https-").FullName;
    private readonly int _ports = ReservedPorts.Block(4);
    private RegionHost _region = null!;

    private Uri Address => new($"https://127.0.0.1:{_ports}/");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => _region = await RegionHost.Start(
        new RegionConfiguration
        {
            Region = "us-east",
            SiloPort = _ports + 1,
            DataFolder = _folder,
            Fleet = [new FleetMember("us-east", $"127.0.0.1:{_ports + 2}", $"http://127.0.0.1:{_ports + 3}/") { Https = Address.ToString() }],
            Https = new RegionHttps { Listen = $"127.0.0.1:{_ports}" },
            SignIn = new RegionSignIn(),
        },
        Cancel);

    public async ValueTask DisposeAsync()
    {
        await _region.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public void Without_an_issuer_nothing_makes_data_protection_keys() =>
        Assert.Null(_region.Services.GetService<IKeyManager>());

    [Fact]
    public async Task The_address_of_a_service_is_the_one_that_other_machines_reach()
    {
        var server = _region.Services.GetRequiredService<Api.ICallers>().Server;
        var spec = "apiVersion: lepton.dev/v1\nkind: Service\nname: chat\nrun: [serve]";

        var service = await server.ApplyServiceAsync(spec, Cancel);

        var expected = $"{Address}services/default/chat/";
        Assert.Equal((expected, expected), (service.Address, service.Regions.Single().Address));
    }

    [Fact]
    public async Task A_person_needs_a_key_and_a_machine_its_certificate()
    {
        var identity = _region.Services.GetRequiredService<RegionIdentity>();
        using var person = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false, SslOptions = { CertificateChainPolicy = Papers.Trusting([.. identity.Papers.Now.Roots]) } }) { BaseAddress = Address };
        using var owner = JsonDocument.Parse(await File.ReadAllTextAsync(Path.Combine(_folder, "owner-key.json"), Cancel));
        var key = owner.RootElement.GetProperty("key").GetString();

        Assert.Equal(HttpStatusCode.Unauthorized, await Ask(person, HttpMethod.Get, "api/v1/jobs", null));
        Assert.Equal(HttpStatusCode.Unauthorized, await Ask(person, HttpMethod.Post, "machines/messages", key));
        Assert.Equal(HttpStatusCode.OK, await Ask(person, HttpMethod.Get, "api/v1/jobs", key));
        Assert.Equal(HttpStatusCode.OK, await Ask(person, HttpMethod.Post, "api/v1/invitations", key));
        Assert.Equal(HttpStatusCode.Forbidden, await Ask(person, HttpMethod.Get, "api/v1/jobs", key, r => r.Headers.Add("Origin", "https://evil.example")));
        Assert.Equal(HttpStatusCode.Forbidden, await Ask(person, HttpMethod.Post, "api/v1/invitations", key, r => r.Headers.Add("Sec-Fetch-Site", "cross-site")));
        Assert.Equal(HttpStatusCode.UnsupportedMediaType, await Ask(person, HttpMethod.Post, "api/v1/invitations", key, r => r.Content = new StringContent("{}", Encoding.UTF8, "text/plain")));

        var (invitation, _) = _region.Services.GetRequiredService<Registrar>().Invite(MachineRole.Node, "n01", TimeSpan.FromHours(1));
        using var own = new OwnKey();
        var papers = await JoinClient.Join(invitation, "n01", own, Cancel);
        using var machine = new MachineHttp(() => papers, _ => new MachineName(MachineRole.Region, "us-east")).NewClient(new SocketsHttpHandler(), Address, TimeSpan.FromMinutes(1));
        Assert.Equal(HttpStatusCode.Unauthorized, await Ask(person, HttpMethod.Post, "machines/renew", key));
        Assert.Equal(HttpStatusCode.BadRequest, await Ask(machine, HttpMethod.Post, "machines/renew", null));
        Assert.Equal(HttpStatusCode.Forbidden, await Ask(machine, HttpMethod.Get, "api/v1/jobs", null));
        Assert.Equal(HttpStatusCode.Forbidden, await Ask(machine, HttpMethod.Get, "api/v1/jobs", key));
    }

    [Fact]
    public async Task The_audit_log_tells_of_a_forged_certificate_and_of_a_node_that_speaks_for_another()
    {
        using var own = new OwnKey();
        using var other = Authority.Make("authority", DateTimeOffset.UtcNow);
        var papers = await Join(own);
        var forged = SignedBy(other, papers, own, DateTimeOffset.UtcNow);
        using var stranger = Showing(() => forged).NewClient(new SocketsHttpHandler(), Address, s_patience);
        await Assert.ThrowsAsync<HttpRequestException>(() => Ask(stranger, HttpMethod.Post, "machines/renew", null));
        await Audited("ConnectAsMachine", "not signed by an authority");

        var file = new PapersFile(Path.Combine(_folder, "n01.json"), papers);
        await using var link = new RegionLink(Address, file, Showing(() => papers), () => new(), () => { });
        var spec = new NodeSpec(Capacity.Zero, [], ImmutableSortedDictionary<string, string>.Empty, "test");
        var beat = _region.Services.GetRequiredService<MessageCodec>()
            .Encode(new AgentBeat(new NodeId(new RegionId("us-east"), "n02"), 1, 1, spec, [], false));
        await SignedInFleet.Eventually(
            "an answer", async () => await Record.ExceptionAsync(() => link.Ask(beat, Cancel)) is null);
        await Audited("SpeakAsMachine", "us-east/n01 may not speak for us-east/n02");
    }

    /// <summary>What an agent takes for a refusal for good, it deletes: logs and outputs too.</summary>
    [Fact]
    public async Task A_node_whose_certificate_has_ended_is_told_to_bring_its_log_again()
    {
        using var own = new OwnKey();
        var renewed = await Join(own);
        var nodes = _region.Services.GetRequiredService<RegionIdentity>().Nodes;
        var shown = renewed;
        using var http = Showing(() => shown).NewClient(new SocketsHttpHandler(), Address, s_patience);
        var attempt = new AttemptId(new TaskId(new JobId(new RegionId("us-east"), "j"), 0), 1);

        shown = SignedBy(nodes, renewed, own, DateTimeOffset.UtcNow.AddMinutes(-30));
        var later = await Assert.ThrowsAsync<StoreUnavailableException>(
            () => new RegionDataClient(http, Address).Read(attempt, 0, 1, Cancel));
        Assert.Contains("expired at", later.Message, StringComparison.Ordinal);

        shown = renewed;
        await SignedInFleet.Eventually("the new certificate to count", async () =>
            await Record.ExceptionAsync(() => http.GetStringAsync($"{JoinRoutes.Removed}?after=0", Cancel)) is null);
    }

    private static MachineHttp Showing(Func<Papers> papers) =>
        new(papers, _ => new MachineName(MachineRole.Region, "us-east"));

    private static Papers SignedBy(Authority authority, Papers papers, OwnKey key, DateTimeOffset from)
    {
        using var signed = authority.Sign(key.Request(), papers.Name, [], from, TimeSpan.FromMinutes(20));
        return Papers.Of(papers.Text with { Certificate = signed.ExportCertificatePem() });
    }

    private Task<Papers> Join(OwnKey key)
    {
        var registrar = _region.Services.GetRequiredService<Registrar>();
        return JoinClient.Join(registrar.Invite(MachineRole.Node, "n01", s_patience).Invitation, "n01", key, Cancel);
    }

    private async Task Audited(string call, string words)
    {
        using var owner = JsonDocument.Parse(await File.ReadAllTextAsync($"{_folder}/owner-key.json", Cancel));
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        http.DefaultRequestHeaders.Authorization = new("Bearer", owner.RootElement.GetProperty("key").GetString());
        await SignedInFleet.Eventually(words, async () =>
        {
            using var answer = await http.GetAsync($"http://127.0.0.1:{_ports + 3}/api/v1/audit?call={call}", Cancel);
            return (await answer.Content.ReadAsStringAsync(Cancel)).Contains(words, StringComparison.Ordinal);
        });
    }

    private static async Task<HttpStatusCode> Ask(HttpClient http, HttpMethod method, string path, string? key, Action<HttpRequestMessage>? and = null)
    {
        using var request = new HttpRequestMessage(method, path);
        if (method == HttpMethod.Post) request.Content = new StringContent("{}", Encoding.UTF8, "application/json");
        if (key is not null) request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", key);
        and?.Invoke(request);
        using var answer = await http.SendAsync(request, Cancel);
        return answer.StatusCode;
    }
}
