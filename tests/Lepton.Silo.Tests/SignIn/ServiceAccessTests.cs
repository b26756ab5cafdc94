using System.Net;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Silo.Tests.SignIn;

/// <summary>
/// Services where callers sign in. The fleet has no node, so a caller who is let in gets 429 at once, and any other is
/// turned away before that.
/// </summary>
[IntegrationTier]
public sealed class ServiceAccessTests(SignedInFleet fleet) : IClassFixture<SignedInFleet>
{
    private const int LetIn = 429;

    [Fact]
    public async Task Another_team_neither_sees_nor_changes_nor_calls_a_service()
    {
        var (nlp, vision) =
            ((await fleet.Key("submitter", "nlp")).Token, (await fleet.Key("submitter", "vision")).Token);
        await using var service = await Create(nlp, "hush");

        foreach (var region in new[] { SignedInFleet.East, SignedInFleet.West })
        {
            await SignedInFleet.Eventually(
                "the proxy to know it", async () => await Call("hush", nlp, region) == LetIn);
            Assert.Equal((401, 404), (await Call("hush", null, region), await Call("hush", vision, region)));
            var other = fleet.As(vision, region);
            Assert.Empty((await other.ListServicesAsync()).Items);
            Assert.Equal(
                "NotFound", (await Assert.ThrowsAsync<LeptonException>(() => other.GetServiceAsync("hush"))).Code);
            var removal = await Assert.ThrowsAsync<LeptonException>(() => other.RemoveServiceAsync("hush", "nlp"));
            Assert.Equal("NotAllowed", removal.Code);
        }
    }

    [Theory]
    [InlineData("all", null, LetIn)]
    [InlineData("open", "/*", LetIn)]
    [InlineData("closed", "/predict", 403)]
    public async Task A_service_without_paths_keeps_all_and_is_warned(string name, string? path, int status)
    {
        var token = (await fleet.Key("submitter", "nlp")).Token;

        await using var service = await Create(token, name, path is null ? null : [path]);

        Assert.Equal(path is null, service.Notes.Any(note => note.Contains("`paths`", StringComparison.Ordinal)));
        foreach (var region in new[] { SignedInFleet.East, SignedInFleet.West })
        {
            await SignedInFleet.Eventually("the proxy to know", async () => await Call(name, token, region) == status);
        }
    }

    [Fact]
    public async Task Metrics_name_a_service_only_to_its_team_and_to_operators()
    {
        await using var service = await Create((await fleet.Key("submitter", "nlp")).Token, "quiet");
        var own = await fleet.Key("viewer", "nlp");
        await SignedInFleet.Eventually("its metrics", async () => (await Scrape(own)).Contains("quiet"));

        Assert.Contains("quiet", await Scrape(await fleet.Key("operator", "ops")));
        var ofOther = await Scrape(await fleet.Key("submitter", "vision"));
        Assert.DoesNotMatch("quiet|nlp", ofOther);
        Assert.Contains("lepton_tasks_running", ofOther);

        var use = new KeyUse(own.Key.Id, TimeProvider.System.GetUtcNow());
        await fleet.Tell(Address.Access(new RegionId(SignedInFleet.East)), new NoteKeyUses([use]));
        await SignedInFleet.Eventually("the key's expiry", async () => (await Scrape(own)).Split('\n').Any(line =>
            line.StartsWith("lepton_key_expiry_seconds{", StringComparison.Ordinal) && line.Contains(own.Key.Id)));
        Assert.DoesNotContain("nlp", await Scrape(await fleet.Key("viewer", "vision")));

        async Task<string> Scrape(ApiKeyCreated key) => (await fleet.Ask(HttpMethod.Get, "/metrics", key.Token)).Body;
    }

    [Fact]
    public async Task The_event_stream_ends_when_its_key_is_revoked()
    {
        var key = await fleet.Key("viewer", "nlp");
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        http.DefaultRequestHeaders.Authorization = new("Bearer", key.Token);
        await using var events = await http.GetStreamAsync(new Uri(fleet.Server(SignedInFleet.East), "/api/v1/watch"));

        await fleet.As(fleet.OwnerKey(SignedInFleet.East)).RevokeKeyAsync(key.Key.Id);

        await Assert.ThrowsAnyAsync<IOException>(
            () => events.CopyToAsync(Stream.Null).WaitAsync(TimeSpan.FromMinutes(3)));
    }

    [Fact]
    public async Task A_key_for_one_service_calls_that_one_and_nothing_else_until_it_is_revoked()
    {
        var (nlp, admin) = ((await fleet.Key("submitter", "nlp")).Token, fleet.As(fleet.OwnerKey(SignedInFleet.East)));
        await using var one = await Create(nlp, "one");
        await using var two = await Create(nlp, "two");

        var made = await admin.CreateKeyAsync(new NewApiKey { Role = "viewer", Team = "nlp", Service = "one" });

        Assert.Equal("nlp/one", made.Key.Service);
        Assert.Equal((LetIn, 404), (await Call("one", made.Token), await Call("two", made.Token)));
        var (status, body) = await fleet.Ask(HttpMethod.Get, "/api/v1/jobs", made.Token);
        Assert.Equal((403, true), (status, body.Contains("can call service nlp/one, and nothing else")));
        await admin.RevokeKeyAsync(made.Key.Id);
        Assert.Equal(401, await Call("one", made.Token));
    }

    [Fact]
    public async Task A_browser_gets_a_key_for_the_host_of_a_service_that_ends_with_its_own()
    {
        var person = await fleet.Key("submitter", "nlp");
        await using var service = await Create(person.Token, "pages");
        var page = new Uri((await fleet.As(person.Token).GetServiceAsync("pages")).PageAddress!);
        await SignedInFleet.Eventually("the proxy to know it", async () => await Call("pages", person.Token) == LetIn);
        using var http = new HttpClient(
            new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = false, UseCookies = false });

        var toSignIn = await Visit(new Uri(page, "/lab?x=1"));
        var toTicket = await Visit(toSignIn.Headers.Location!, ("Authorization", $"Bearer {person.Token}"));
        var back = await Visit(toTicket.Headers.Location!);
        var cookie = back.Headers.GetValues("Set-Cookie").Single().Split(';')[0];

        Assert.Equal(("pages--nlp.localhost", "/lab?x=1"), (page.Host, back.Headers.Location!.OriginalString));
        Assert.Equal(LetIn, (int)(await Visit(page, ("Cookie", cookie))).StatusCode);
        Assert.Equal(403, (await fleet.Ask(HttpMethod.Get, "/api/v1/jobs", cookie.Split('=')[1])).Status);
        var elsewhere = await fleet.Ask(
            HttpMethod.Get, "/sign-in/service?to=https://pages--nlp.example.org/", person.Token);
        Assert.Equal(400, elsewhere.Status);
        await fleet.As(fleet.OwnerKey(SignedInFleet.East)).RevokeKeyAsync(person.Key.Id);
        Assert.Equal(HttpStatusCode.Redirect, (await Visit(page, ("Cookie", cookie))).StatusCode);

        Task<HttpResponseMessage> Visit(Uri address, params (string Name, string Value)[] headers)
        {
            var request = new HttpRequestMessage(
                HttpMethod.Get, new Uri(fleet.Server(SignedInFleet.East), address.PathAndQuery));
            foreach (var (name, value) in headers.Append(("Host", address.Authority)).Append(("Accept", "text/html")))
            {
                request.Headers.Add(name, value);
            }

            return http.SendAsync(request);
        }
    }

    private async Task<int> Call(string name, string? key, string region = SignedInFleet.East) =>
        (await fleet.Ask(HttpMethod.Get, $"/services/nlp/{name}/", key, region: region)).Status;

    private async Task<Removal> Create(string key, string name, string[]? paths = null)
    {
        var spec = new LeptonSpec(name)
        {
            Run = new() { Command = ["true"] },
            Replicas = new(1),
            Paths = paths,
            Requests = new() { Wait = TimeSpan.Zero },
            Placement = new() { Regions = [SignedInFleet.East, SignedInFleet.West] },
        };
        var applied = await fleet.As(key).ApplyServiceAsync(spec.ToJson());
        return new Removal(fleet.As(fleet.OwnerKey(SignedInFleet.East)), name) { Notes = applied.Notes ?? [] };
    }

    private sealed class Removal(ILepton admin, string name) : IAsyncDisposable
    {
        public IReadOnlyList<string> Notes { get; init; } = [];

        public async ValueTask DisposeAsync() => await admin.RemoveServiceAsync(name, "nlp");
    }
}
