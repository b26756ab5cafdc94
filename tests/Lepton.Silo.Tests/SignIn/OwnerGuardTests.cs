using System.Net;
using System.Text.RegularExpressions;
using Lepton.Client;
using Lepton.Regions.SignIn;
using Lepton.Tests.Shared;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Silo.Tests.SignIn;

/// <summary>Another Unix user at a region that has an https address and no sign-in.</summary>
[IntegrationTier]
public sealed class OwnerGuardTests : IAsyncLifetime
{
    private HttpsDoor? _door;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private HttpsDoor Door => _door!;

    public async ValueTask InitializeAsync()
    {
        OtherUser.SkipUnlessRoot();
        _door = await HttpsDoor.Start(hasSignIn: false, isAlone: true);
    }

    public ValueTask DisposeAsync() => _door?.DisposeAsync() ?? ValueTask.CompletedTask;

    [Fact]
    public async Task Of_all_endpoints_only_health_and_the_public_certificate_answer()
    {
        var routes = (
            from endpoint in Door.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
            from method in endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods ?? ["GET", "POST"]
            select (method, path: Regex.Replace(endpoint.RoutePattern.RawText!, "{.*?}", "1").TrimStart('/'))).ToList();
        using var plain = OtherUser.Client(Door.Configuration.Http.Port);
        using var secure = Door.AsNobody();

        Assert.Contains(("GET", "data/secrets/1/1/1"), routes);
        Assert.Equal(["healthz", "readyz"], await Admitted(plain, HttpStatusCode.Forbidden));

        // The others check an invitation themselves.
        Assert.Equal(
            ["machines/authority", "machines/join", "machines/release/1/1", "machines/release/1/failure"],
            await Admitted(secure, HttpStatusCode.Unauthorized));

        async Task<SortedSet<string>> Admitted(HttpClient client, HttpStatusCode refusal)
        {
            var admitted = new SortedSet<string>(StringComparer.Ordinal);
            foreach (var (method, path) in routes)
            {
                using var request = new HttpRequestMessage(HttpMethod.Parse(method), path);
                using var answer = await client.SendAsync(request, Cancel);
                Assert.False(answer.Headers.Contains(LeptonHeaders.Region), path);
                if (answer.StatusCode != refusal) admitted.Add(path);
            }

            return admitted;
        }
    }

    [Fact]
    public async Task The_link_admits_a_browser_through_a_port_with_another_number_but_no_foreign_page()
    {
        const string Forwarded = "http://localhost:9/";
        using var browser = OtherUser.Client(Door.Configuration.Http.Port);
        browser.DefaultRequestHeaders.Add("Accept", "text/html");
        using (var guessed = await browser.GetAsync($"{Forwarded}?token=lep_link_guessed", Cancel))
        {
            Assert.Contains("open the link", await guessed.Content.ReadAsStringAsync(Cancel));
        }

        using var page = await browser.GetAsync($"{Forwarded}api/v1/jobs?limit=1&token={OwnerLink.Token}", Cancel);

        Assert.Equal(HttpStatusCode.OK, page.StatusCode);
        Assert.Equal($"{Forwarded}api/v1/jobs?limit=1", $"{page.RequestMessage!.RequestUri}");
        browser.DefaultRequestHeaders.Add("Origin", "http://localhost:10");
        using var foreign = await browser.GetAsync($"{Forwarded}api/v1/jobs", Cancel);
        Assert.Contains("ForbiddenOrigin", await foreign.Content.ReadAsStringAsync(Cancel));
    }

    [Fact]
    public async Task The_gateway_takes_the_token_of_the_link_and_names_it_in_its_refusal()
    {
        await using var door = new OtherUsersDoor(Door.Configuration.Gateway, 2, key: null);
        await using var stranger = new OrleansLepton("us-east", $"{door.Address}", "lep_link_guessed");
        await using var owner = new OrleansLepton("us-east", $"{door.Address}", OwnerLink.Token);

        var refused = await Assert.ThrowsAsync<LeptonException>(() => stranger.GetRegionAsync("us-east", Cancel));

        Assert.Contains("owner's link", refused.Message);
        Assert.Equal("us-east", (await owner.GetRegionAsync("us-east", Cancel)).Region);
    }
}
