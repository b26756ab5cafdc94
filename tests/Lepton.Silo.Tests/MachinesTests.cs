using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Hosting;
using Lepton.Identity;
using Lepton.Links;
using Lepton.Model;
using Lepton.Regions;
using Lepton.Tests.Shared;
using Microsoft.Extensions.DependencyInjection;
using RegionLink = Lepton.Links.RegionLink;

namespace Lepton.Silo.Tests;

/// <summary>A real region with an https address, and who may say what to it.</summary>
[IntegrationTier]
public sealed class MachinesTests : IAsyncLifetime
{
    private static readonly RegionId s_east = new("us-east");
    private static readonly NodeId s_n01 = new(s_east, "n01");

    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-machines-").FullName;
    private readonly int _ports = ReservedPorts.Block(4);
    private RegionHost _region = null!;

    private Uri Address => new($"https://127.0.0.1:{_ports}/");

    private Registrar Registrar => _region.Services.GetRequiredService<Registrar>();

    private MessageCodec Codec => _region.Services.GetRequiredService<MessageCodec>();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => _region = await RegionHost.Start(
        new RegionConfiguration
        {
            Region = "us-east",
            SiloPort = _ports + 1,
            DataFolder = Path.Combine(_folder, "data"),
            Fleet =
            [
                new FleetMember("us-east", $"127.0.0.1:{_ports + 2}", $"http://127.0.0.1:{_ports + 3}/") { Https = Address.ToString() },
                new FleetMember("eu-west", "", "") { Https = "https://127.0.0.2:1/" },
            ],
            Https = new RegionHttps { Listen = $"127.0.0.1:{_ports}" },
            IsFirst = true,
        },
        Cancel);

    public async ValueTask DisposeAsync()
    {
        await _region.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task Serves_nobody_who_shows_nothing()
    {
        using var http = new HttpClient(new SocketsHttpHandler { SslOptions = { CertificateChainPolicy = Papers.Trusting([.. _region.Services.GetRequiredService<RegionIdentity>().Papers.Now.Roots]) } });
        foreach (var path in (string[])["api/v1/jobs", "api/v1/version", "data/artifacts/abc", "machines/messages", "healthz", "", "openapi/v1.json"])
        {
            using var answer = await http.GetAsync(new Uri(Address, path), Cancel);
            Assert.Equal((path, HttpStatusCode.Unauthorized), (path, answer.StatusCode));
        }

        // Without TLS there is nothing at all, and on the machine itself everything as always.
        await Assert.ThrowsAsync<HttpRequestException>(() => http.GetAsync($"http://127.0.0.1:{_ports}/api/v1/version", Cancel));
        Assert.Equal(HttpStatusCode.OK, (await http.GetAsync($"http://127.0.0.1:{_ports + 3}/api/v1/version", Cancel)).StatusCode);
    }

    [Fact]
    public async Task A_node_speaks_for_itself_until_it_is_removed()
    {
        var papers = await Join(MachineRole.Node, null, "n01");
        await using var link = Link(papers, out var http);
        var lease = await Asked(link, () => Codec.Encode(Beat(s_n01)));
        Assert.IsType<LeaseReply>(lease);
        var foreign = Assert.IsType<Refused>(await Asked(link, () => Codec.Encode(Beat(new NodeId(s_east, "n02")))));
        Assert.Equal(RefusalCode.NotOwner, foreign.Code);
        await Assert.ThrowsAsync<LinkFailureException>(() => link.Ask(Codec.Encode(AskRegion.Now), Cancel));

        using var client = http.NewClient(new SocketsHttpHandler(), Address, TimeSpan.FromMinutes(1));
        Assert.Equal(HttpStatusCode.Forbidden, (await client.GetAsync("api/v1/jobs", Cancel)).StatusCode);

        Assert.True(Registrar.Remove("n01"));
        using var refused = await client.GetAsync("data/logs/eu-west.j/0/1", Cancel);
        Assert.Contains("was removed", await refused.Content.ReadAsStringAsync(Cancel), StringComparison.Ordinal);
        var lost = await Lost(link, why => why.Contains("removed", StringComparison.Ordinal));
        Assert.Contains("lepton node invite --region us-east --name n01", lost, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_gets_the_secrets_of_what_runs_on_it_only()
    {
        var attempt = Attempt("j");
        await Write(new GuestRow { Attempt = attempt, Run = Run(attempt), Phase = GuestPhase.Leased, Node = s_n01, AcceptedAt = DateTimeOffset.UtcNow, Tenant = TenantId.Default });
        foreach (var (role, name, expected) in new (MachineRole, string, HttpStatusCode)[]
        {
            (MachineRole.Node, "n01", HttpStatusCode.OK),
            (MachineRole.Node, "n02", HttpStatusCode.NotFound),
            (MachineRole.Region, "eu-west", HttpStatusCode.NotFound),
        })
        {
            using var client = Client(await Join(role, role == MachineRole.Region ? name : null, name));
            Assert.Equal((name, expected), (name, (await client.GetAsync(DataRoutes.SecretsPath(attempt), Cancel)).StatusCode));
        }
    }

    [Fact]
    public async Task A_node_reaches_what_its_own_attempts_need_and_nothing_else()
    {
        var (mine, theirs) = (Attempt("mine"), Attempt("theirs"));
        var (part, foreign) = (await Store("part"), await Store("foreign"));
        var index = await Store($$"""{"step":1,"files":[{"name":"w","sha256":"{{part}}","sizeBytes":4}]}""");
        var run = Run(mine) with { Input = new InputRef($"artifact:{await Store("input")}", null, 5), RestoreFrom = $"us-east/{index}" };
        await Write(new GuestRow { Attempt = mine, Run = run, Phase = GuestPhase.Leased, Node = s_n01, AcceptedAt = DateTimeOffset.UtcNow, Tenant = TenantId.Default });
        await Write(new GuestRow
        {
            Attempt = theirs, Run = Run(theirs) with { Input = new InputRef($"artifact:{foreign}", null, 7) }, Phase = GuestPhase.Leased,
            Node = new NodeId(s_east, "n02"), AcceptedAt = DateTimeOffset.UtcNow, Tenant = TenantId.Default,
        });
        using var n01 = Client(await Join(MachineRole.Node, null, "n01"));

        // A node that holds nothing has nothing to bring.
        Assert.Equal(HttpStatusCode.Forbidden, await Put("output"));

        // A lost node may bring the outputs of an attempt that has completed, and read nothing.
        var expired = new Grant(mine, Capacity.Zero, new Epoch(1), DateTimeOffset.UtcNow, null, false, TimeSpan.Zero);
        await Write(new NodeRow { Node = s_n01, Epoch = new Epoch(1), Phase = NodePhase.Lost, Expired = [expired] });
        Assert.Equal(HttpStatusCode.OK, await Put("late output"));
        using var read = await n01.GetAsync(DataRoutes.ArtifactPath(Hash("input")), Cancel);
        Assert.Equal(HttpStatusCode.Forbidden, read.StatusCode);

        await Write(new NodeRow { Node = s_n01, Epoch = new Epoch(1), Phase = NodePhase.Ready, Grants = [new Grant(mine, Capacity.Zero, new Epoch(1), DateTimeOffset.UtcNow, null, false, TimeSpan.Zero)] });
        Assert.Equal(HttpStatusCode.OK, await Put("output"));
        foreach (var (path, expected) in new (string, HttpStatusCode)[]
        {
            (DataRoutes.ArtifactPath(Hash("input")), HttpStatusCode.OK),
            (DataRoutes.ArtifactPath(index), HttpStatusCode.OK),
            (DataRoutes.ArtifactPath(part), HttpStatusCode.OK),
            (DataRoutes.ArtifactPath(foreign), HttpStatusCode.Forbidden),
            (DataRoutes.ArtifactPath(foreign) + "?from=eu-west", HttpStatusCode.Forbidden),
            (DataRoutes.LogPath(theirs), HttpStatusCode.Forbidden),
            (DataRoutes.LogPath(theirs) + "/extent", HttpStatusCode.Forbidden),
            (DataRoutes.SeriesPath(theirs), HttpStatusCode.Forbidden),
            (DataRoutes.SecretsPath(theirs), HttpStatusCode.NotFound),
            (DataRoutes.LogPath(mine) + "/extent", HttpStatusCode.NotFound),
        })
        {
            using var answer = await n01.GetAsync(path, Cancel);
            Assert.Equal((path, expected), (path, answer.StatusCode));
        }

        string[] posts =
        [
            DataRoutes.LogPath(theirs) + "?offset=0", DataRoutes.LogPath(theirs) + "/complete", DataRoutes.SeriesPath(theirs) + "?offset=0",
            DataRoutes.TeamArtifactsPath(TenantId.Default),
        ];
        foreach (var path in posts)
        {
            using var answer = await n01.PostAsync(path, new ByteArrayContent([1]), Cancel);
            Assert.Equal((path, HttpStatusCode.Forbidden), (path, answer.StatusCode));
        }

        Assert.Equal(HttpStatusCode.OK, (await n01.PostAsync(DataRoutes.LogPath(mine) + "?offset=0", new ByteArrayContent([1]), Cancel)).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await n01.PostAsync(DataRoutes.SeriesPath(mine) + "?offset=0", new ByteArrayContent([1]), Cancel)).StatusCode);

        async Task<HttpStatusCode> Put(string text) =>
            (await n01.PutAsync(DataRoutes.ArtifactPath(Hash(text)), new StringContent(text), Cancel)).StatusCode;
    }

    [Fact]
    public async Task A_gang_member_lets_the_first_one_name_only_what_it_has_uploaded()
    {
        var (mine, now, first) = (Attempt("mine"), DateTimeOffset.UtcNow, new NodeId(s_n01.Region, "n02"));
        await Write(new GuestRow
        {
            Attempt = mine,
            Run = Run(mine) with { Gang = new(0, [0, 1], new(1), 1) },
            Phase = GuestPhase.Leased,
            Node = s_n01,
            AcceptedAt = now,
            Tenant = TenantId.Default,
        });
        var grant = new Grant(mine, Capacity.Zero, new(1), now, null, false, TimeSpan.Zero);
        await Write(new NodeRow { Node = s_n01, Epoch = new(1), Phase = NodePhase.Ready, Grants = [grant] });
        await Write(new NodeRow { Node = first, Epoch = new(1), Phase = NodePhase.Ready, Grants = [grant] });
        using var n01 = Client(await Join(MachineRole.Node, null, "n01"));
        using var n02 = Client(await Join(MachineRole.Node, null, "n02"));
        await n01.PutAsync(DataRoutes.ArtifactPath(Hash("shard")), new StringContent("shard"), Cancel);

        foreach (var (sha256, isOwn) in new[] { (Hash("shard"), true), (await Store("foreign"), false) })
        {
            var report = new StringContent($$"""{"firstNode":"n02","uploaded":"{{sha256}}"}""");
            using var told = await n01.PostAsync($"data/gangs/{DataRoutes.PathOf(mine)}", report, Cancel);
            using var has = await n02.SendAsync(new(HttpMethod.Head, DataRoutes.ArtifactPath(sha256)), Cancel);
            Assert.Equal((isOwn, isOwn), (told.IsSuccessStatusCode, has.IsSuccessStatusCode));
        }
    }

    /// <summary>To know the hash of another team's file is not to have it.</summary>
    [Fact]
    public async Task A_node_names_as_outputs_only_what_it_has_brought_or_was_given()
    {
        var (mine, now) = (Attempt("mine"), DateTimeOffset.UtcNow);
        var (given, foreign) = (await Store("given"), await Store("foreign"));
        var listing = $$"""[{"name":"x","region":"us-east","sha256":"{{foreign}}","sizeBytes":7}]""";
        await Write(new GuestRow
        {
            Attempt = mine, Run = Run(mine) with { Input = new InputRef($"artifact:{given}", null, 5) }, Phase = GuestPhase.Leased,
            Node = s_n01, AcceptedAt = now, Tenant = TenantId.Default,
        });
        await Write(new NodeRow { Node = s_n01, Epoch = new Epoch(1), Phase = NodePhase.Ready, Grants = [new Grant(mine, Capacity.Zero, new Epoch(1), now, null, false, TimeSpan.Zero)] });
        var papers = await Join(MachineRole.Node, null, "n01");
        using var n01 = Client(papers);
        foreach (var text in (string[])["result", listing]) (await n01.PutAsync(DataRoutes.ArtifactPath(Hash(text)), new StringContent(text), Cancel)).EnsureSuccessStatusCode();
        Assert.Equal(HttpStatusCode.OK, await Has(Hash("result")));
        Assert.Equal(HttpStatusCode.OK, await Has(given));
        Assert.Equal(HttpStatusCode.NotFound, await Has(foreign));          // so an honest agent brings it

        var end = AttemptEnd.Bare(AttemptEndCause.Completed, "", now) with
        {
            Artifacts = [Named("result"), Named("given"), Named("foreign"), Named("result") with { Region = new RegionId("eu-west") }, Named(listing) with { Listed = 1 }],
            CheckpointRef = $"us-east/{foreign}",
        };
        await using var link = Link(papers, out _);
        await Asked(link, () => Codec.Encode(Beat(s_n01) with { Attempts = [new AgentAttempt(mine, new Epoch(1), TaskPhase.Stopping, now, end, [])] }));

        var known = await Ended(mine);
        Assert.Equal([Named("result"), Named("given")], known.Artifacts);
        Assert.Equal((AttemptEndCause.Internal, null), (known.Cause, known.CheckpointRef));
        Assert.Contains("3 outputs do not count, 'foreign' first", known.Message, StringComparison.Ordinal);

        async Task<HttpStatusCode> Has(string sha256) =>
            (await n01.SendAsync(new HttpRequestMessage(HttpMethod.Head, DataRoutes.ArtifactPath(sha256)), Cancel)).StatusCode;
        static ArtifactRef Named(string text) => new(text, s_east, Hash(text), text.Length);
    }

    [Fact]
    public async Task A_region_speaks_for_itself_and_reads_for_its_people()
    {
        var papers = await Join(MachineRole.Region, "eu-west", "eu-west");
        await using var link = Link(papers, out var http);
        Assert.IsType<RegionView>(await Asked(link, () => Codec.Encode(Model.Address.Of(s_east), AskRegion.Now)));
        Assert.IsType<Refused>(await Asked(link, () => Codec.Encode(Model.Address.Seat(s_east), new PrepareTerm(Epoch.None, new RegionId("ap-south")))));
        Assert.IsType<Refused>(await Asked(link, () => Codec.Encode(Model.Address.Of(s_n01), new FenceNode(s_n01, Epoch.None))));

        using var client = http.NewClient(new SocketsHttpHandler(), Address, TimeSpan.FromMinutes(1));
        Assert.Equal(HttpStatusCode.OK, (await client.GetAsync("api/v1/jobs", Cancel)).StatusCode);
        Assert.Equal(HttpStatusCode.Forbidden, (await client.DeleteAsync("api/v1/jobs/us-east.x", Cancel)).StatusCode);
        var (there, data) = (await Store("there"), new RegionDataClient(client, Address));
        Assert.Equal([there], await data.ArtifactsOf(TenantId.Default, [Hash("nowhere"), there], Cancel));
    }

    [Fact]
    public async Task A_region_whose_certificate_has_expired_is_not_taken_for_a_stranger()
    {
        var papers = await Join(MachineRole.Region, "eu-west", "eu-west");
        var identity = _region.Services.GetRequiredService<RegionIdentity>();
        using var key = new OwnKey();
        using var ended = identity.Organisation!.Sign(
            key.Request(), identity.Options.Name, [], DateTimeOffset.UtcNow.AddHours(-3), TimeSpan.FromHours(1));
        var own = identity.Papers.Now.Text with { Certificate = ended.ExportCertificatePem(), Key = key.Export() };
        identity.Papers.Replace(Papers.Of(own));

        var file = new PapersFile(Path.Combine(_folder, "west.json"), papers);
        var http = new MachineHttp(() => papers, _ => identity.Options.Name, _ => false);
        await using var link = new RegionLink(Address, file, http, () => new SocketsHttpHandler(), () => { });

        var why = await Lost(link, said => said.Contains("certificate", StringComparison.Ordinal));
        Assert.Contains("has expired", why, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_removed_region_is_cut_off_on_both_sides_until_it_is_invited_again()
    {
        var old = await Join(MachineRole.Region, "eu-west", "eu-west");
        await using var link = Link(old, out _);
        Assert.IsType<RegionView>(await Asked(link, () => Codec.Encode(Model.Address.Of(s_east), AskRegion.Now)));
        using var server = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{_ports + 3}/") };
        var lepton = new HttpLepton(server);

        Assert.Equal("eu-west", (await lepton.ForceRemoveRegionAsync("eu-west", Cancel)).Region);

        Assert.Contains("lepton region invite eu-west", await Lost(link, why => why.Contains("removed", StringComparison.Ordinal)), StringComparison.Ordinal);
        await using var back = Link(await Join(MachineRole.Region, "eu-west", "eu-west"), out var http);
        Assert.IsType<RegionView>(await Asked(back, () => Codec.Encode(Model.Address.Of(s_east), AskRegion.Now)));

        // Others take the list from whoever has it, and do not talk to a server that stands on it.
        using var client = http.NewClient(new SocketsHttpHandler(), Address, TimeSpan.FromMinutes(1));
        Assert.Equal(HttpStatusCode.NoContent, (await client.GetAsync("machines/removed?after=99", Cancel)).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await client.GetAsync("machines/removed?after=0", Cancel)).StatusCode);
        var shunning = new MachineHttp(() => old, _ => new MachineName(MachineRole.Region, "us-east"), _ => true).NewClient(new SocketsHttpHandler(), Address, TimeSpan.FromMinutes(1));
        using (shunning)
        {
            var refused = await Assert.ThrowsAsync<HttpRequestException>(() => shunning.GetAsync("api/v1/jobs", Cancel));
            Assert.Contains("us-east was removed", refused.GetBaseException().Message, StringComparison.Ordinal);
        }
    }

    /// <summary>Its row stays: an agent that joins under the name again goes on where it was.</summary>
    [Fact]
    public async Task A_removed_node_is_shown_no_longer_once_its_lease_is_over()
    {
        using var server = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{_ports + 3}/") };
        var lepton = new HttpLepton(server);
        var papers = await Join(MachineRole.Node, null, "n01");
        await using (var link = Link(papers, out _))
        {
            await Asked(link, () => Codec.Encode(Beat(s_n01) with { Leaving = true }));
            await Until(lepton, 1);
            Assert.Equal("us-east/n01", (await lepton.RemoveNodeAsync("us-east/n01", Cancel)).Id);
            Assert.Equal("us-east/n01", (await lepton.RemoveNodeAsync("us-east/n01", Cancel)).Id);
            var resumed = await Assert.ThrowsAsync<LeptonException>(() => lepton.HoldNodeAsync("us-east/n01", NodeAction.Resume, null, Cancel));
            Assert.Contains("lepton node invite --region us-east --name n01", resumed.Problem.Hint, StringComparison.Ordinal);
        }

        await Until(lepton, 0);
        Assert.Equal(ProblemCodes.NotFound, (await Assert.ThrowsAsync<LeptonException>(() => lepton.RemoveNodeAsync("us-east/n09", Cancel))).Code);
        await using var again = Link(await Join(MachineRole.Node, null, "n01"), out _);
        Assert.IsType<LeaseReply>(await Asked(again, () => Codec.Encode(Beat(s_n01) with { Incarnation = 2 })));
        await Until(lepton, 1);

        async Task Until(HttpLepton from, int nodes)
        {
            using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
            while ((await from.ListNodesAsync(new NodeFilter(), Cancel)).Items.Length != nodes) await pace.WaitForNextTickAsync(Cancel);
        }
    }

    [Fact]
    public async Task A_machine_of_another_organisation_is_cut_off()
    {
        using var other = Authority.Make("authority", DateTimeOffset.UtcNow);
        using var key = new OwnKey();
        var east = _region.Services.GetRequiredService<RegionIdentity>().Papers.Now.Text.Roots;
        foreach (var name in (MachineName[])[new(MachineRole.Node, "us-east", "n01"), new(MachineRole.Region, "eu-west")])
        {
            using var forged = other.Sign(key.Request(), name, [], DateTimeOffset.UtcNow, TimeSpan.FromDays(1));
            await using var link = Link(Papers.Of(new PapersText(forged.ExportCertificatePem(), key.Export(), east, Address)), out _);
            await Lost(
                link,
                why => why.Contains("It may not trust the certificate of this machine", StringComparison.Ordinal));
        }
    }

    [Fact]
    public async Task An_invitation_is_for_the_region_that_has_made_it()
    {
        var (invitation, _) = Registrar.Invite(MachineRole.Node, null, TimeSpan.FromHours(1));
        using var other = Authority.Make("authority", DateTimeOffset.UtcNow);
        using var key = new OwnKey();
        var elsewhere = await Assert.ThrowsAsync<IdentityRefusedException>(() =>
            JoinClient.Join(invitation with { Fingerprint = Fingerprints.Of(other.Certificate) }, "n01", key, Cancel));
        Assert.Contains("Nothing secret was sent", elsewhere.Message, StringComparison.Ordinal);
        using var nobody = new TcpListener(IPAddress.Loopback, 0);
        nobody.Start();
        var silent = new Uri($"https://{nobody.LocalEndpoint}/");
        nobody.Stop();
        await Assert.ThrowsAsync<IOException>(() => JoinClient.Join(invitation with { Address = silent }, "n01", key, Cancel));
        Assert.Equal("us-east/n01", (await JoinClient.Join(invitation, "n01", key, Cancel)).Name.ToString());
    }

    private static AttemptId Attempt(string job) => new(new TaskId(new JobId(new RegionId("eu-west"), job), 0), 1);

    private static RunSpec Run(AttemptId attempt) => new(
        attempt.Task, "train", TenantId.Default, new TaskTemplate { Group = "train", Command = ["true"], Demand = new Demand(Capacity.Zero) },
        0, null, ImmutableSortedDictionary<string, string>.Empty, [], 50, DateTimeOffset.UtcNow);

    private static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    private async Task<string> Store(string text) =>
        (await _region.Services.GetRequiredService<IArtifactStore>().Put(new MemoryStream(Encoding.UTF8.GetBytes(text)), null, Cancel)).Sha256;

    private async Task<AttemptEnd> Ended(AttemptId attempt)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (true)
        {
            var row = (await _region.Services.GetRequiredService<IRegionStore>().Read(GuestRow.KeyOf(attempt.Task), Cancel))?.Value.Row;
            if (row is GuestRow { End: { } end }) return end;
            await pace.WaitForNextTickAsync(Cancel);
        }
    }

    private async Task Write(Row row)
    {
        var store = _region.Services.GetRequiredService<IRegionStore>();
        var version = (await store.Read(row.Key, Cancel))?.ETag ?? 0;
        Assert.NotNull(await store.Write([new RowWrite(row.Key, version, new StoredMachine(row, []))], Cancel));
    }

    private HttpClient Client(Papers papers) =>
        new MachineHttp(() => papers, _ => new MachineName(MachineRole.Region, "us-east")).NewClient(new SocketsHttpHandler(), Address, TimeSpan.FromMinutes(1));

    private async Task<Papers> Join(MachineRole role, string? invited, string name)
    {
        var (invitation, _) = Registrar.Invite(role, invited, TimeSpan.FromHours(1));
        using var key = new OwnKey();
        return await JoinClient.Join(invitation, name, key, Cancel);
    }

    private RegionLink Link(Papers papers, out MachineHttp http)
    {
        var file = new PapersFile(Path.Combine(_folder, $"{Guid.NewGuid():N}.json"), papers);
        http = new MachineHttp(() => file.Now, _ => new MachineName(MachineRole.Region, "us-east"));
        return new RegionLink(Address, file, http, () => new SocketsHttpHandler(), () => { });
    }

    /// <summary>The connection opens in the background, and so does the region behind it; until then questions fail.</summary>
    private async Task<Reply> Asked(RegionLink link, Func<byte[]> question)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (true)
        {
            try
            {
                return Codec.Decode<Reply>(await link.Ask(question(), Cancel));
            }
            catch (Exception notYet) when (notYet is LinkLostException or LinkFailureException)
            {
                await pace.WaitForNextTickAsync(Cancel);
            }
        }
    }

    private static async Task<string> Lost(RegionLink link, Predicate<string> awaited)
    {
        var last = "";
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        limit.CancelAfter(TimeSpan.FromMinutes(2));
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (true)
        {
            try
            {
                await link.Ask(Array.Empty<byte>(), limit.Token);
            }
            catch (LinkLostException lost) when (awaited(lost.Message))
            {
                return lost.Message;
            }
            catch (Exception notYet) when (notYet is LinkLostException or LinkFailureException)
            {
                last = notYet.Message;
                if (limit.IsCancellationRequested) Assert.Fail($"The last thing said was: {last}");
                await pace.WaitForNextTickAsync(Cancel);
            }
        }
    }

    private static AgentBeat Beat(NodeId node) =>
        new(node, 1, 1, new NodeSpec(Capacity.Zero, [], ImmutableSortedDictionary<string, string>.Empty, "test"), [], false);
}
