using System.Net;
using System.Net.Http.Json;
using Lepton.Identity;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Silo.Tests;

/// <summary>Every route for machines, asked by everybody. Whoever adds a route adds its line here.</summary>
[IntegrationTier]
public sealed class MachineRoutesTests
{
    /// <summary>Local: nobody, without TLS, where nobody signs in.</summary>
    private static readonly Dictionary<string, (int Nobody, int Local, int Node, int Region)> s_answers = new()
    {
        ["GET machines/authority"] = (200, 200, 200, 200),
        ["GET machines/fleet"] = (401, 200, 200, 200),
        ["GET machines/release/{ticket}/{file}"] = (410, 410, 410, 410),    // No invitation has this ticket.
        ["POST machines/release/{ticket}/failure"] = (410, 410, 410, 410),
        ["GET machines/removed"] = (401, 204, 204, 204),
        ["GET machines/tunnel"] = (401, 400, 400, 403),     // The request asks for no upgrade.
        ["POST machines/cluster/admit"] = (401, 401, 403, 403),
        ["POST machines/cluster/report"] = (401, 401, 403, 403),
        ["POST machines/join"] = (200, 200, 200, 200),
        ["POST machines/loan"] = (401, 401, 403, 200),
        ["POST machines/messages"] = (401, 401, 200, 200),
        ["POST machines/renew"] = (401, 401, 200, 200),
    };

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Each_route_serves_those_whom_it_is_for(bool hasSignIn)
    {
        await using var door = await HttpsDoor.Start(hasSignIn);
        Assert.Equal(s_answers.Keys.Order(), Routes(door).Order());
        using var nobody = door.AsNobody();
        using var local = door.WithoutTls();
        using var node = door.As(await door.Join(MachineRole.Node, "n01"));
        using var region = door.As(await door.Join(MachineRole.Region, "eu-west"));

        await Assert.AllAsync(s_answers.Keys, async route =>
        {
            var expected = s_answers[route];
            if (hasSignIn) expected.Local = expected.Nobody;
            Task<int> By(HttpClient http) => Ask(door, http, route);
            Assert.Equal(expected, (await By(nobody), await By(local), await By(node), await By(region)));
        });
    }

    [Fact]
    public async Task The_record_of_the_fleet_is_told_to_whoever_has_an_older_one()
    {
        await using var door = await HttpsDoor.Start(hasSignIn: true);
        using var region = door.As(await door.Join(MachineRole.Region, "eu-west"));
        var fleet = door.Identity.Fleet;

        var told = await region.GetFromJsonAsync(
            $"{SignedFleet.Route}?after={fleet.Now.Number - 1}", FleetJson.Default.SignedFleet, Cancel);
        using var known = await region.GetAsync($"{SignedFleet.Route}?after={fleet.Now.Number}", Cancel);

        Assert.Equivalent(fleet.Signed, told, strict: true);
        Assert.Equal(HttpStatusCode.NoContent, known.StatusCode);
    }

    [Fact]
    public async Task A_certificate_that_has_ended_is_good_for_a_new_one_and_nothing_else()
    {
        await using var door = await HttpsDoor.Start(hasSignIn: true);
        using var key = new OwnKey();
        var joined = await JoinClient.Join(door.Invite(MachineRole.Node, "n01"), "n01", key, Cancel);
        using var ended = door.Identity.Nodes.Sign(
            key.Request(), joined.Name, [], DateTimeOffset.UtcNow.AddHours(-3), TimeSpan.FromHours(1));
        var old = Papers.Of(joined.Text with { Certificate = ended.ExportCertificatePem() });
        var others = s_answers.Keys.Where(route => route != $"POST {JoinRoutes.Renew}").ToList();

        // A connection for each question: a refusal may end it.
        await Assert.AllAsync(others, async route =>
        {
            using var http = door.As(old);
            Assert.Equal(403, await Ask(door, http, route));
        });
        using var before = door.As(old);
        using var refused = await before.GetAsync($"data/artifacts/{new string('a', 64)}", Cancel);
        var why = await refused.Content.ReadAsStringAsync(Cancel);
        Assert.Contains("The certificate of us-east/n01 expired", why, StringComparison.Ordinal);

        using var renewing = door.As(old);
        var renewed = await JoinClient.Renew(renewing, old, Cancel);

        Assert.Equal(joined.Name, renewed.Name);
        using var after = door.As(renewed);
        foreach (var route in others) Assert.Equal(s_answers[route].Node, await Ask(door, after, route));
    }

    private static IEnumerable<string> Routes(HttpsDoor door) =>
        from endpoint in door.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
        let pattern = endpoint.RoutePattern.RawText!.TrimStart('/')
        where pattern.StartsWith("machines", StringComparison.Ordinal)
        from method in endpoint.Metadata.GetMetadata<HttpMethodMetadata>()?.HttpMethods ?? ["ANY"]
        select $"{method} {pattern}";

    /// <summary>Nothing is wrong with the request but, maybe, who makes it.</summary>
    private static async Task<int> Ask(HttpsDoor door, HttpClient http, string route)
    {
        var (method, path) = (route.Split(' ')[0], route.Split(' ')[1]);
        using var key = new OwnKey();
        var after = path == JoinRoutes.Removed ? door.Identity.Removals.Number : 0;
        using var request = new HttpRequestMessage(new HttpMethod(method), $"{path}?after={after}");
        request.Version = HttpVersion.Version20;
        request.Content = path switch
        {
            JoinRoutes.Join => JsonContent.Create(
                new JoinRequest(door.Invite(MachineRole.Node, "n02").Secret, MachineRole.Node, "n02", key.Request()),
                JoinJson.Default.JoinRequest),
            JoinRoutes.Renew => JsonContent.Create(new RenewRequest(key.Request()), JoinJson.Default.RenewRequest),
            "machines/loan" => JsonContent.Create(new { reader = "", has = Array.Empty<string>() }),
            _ => null,
        };
        using var answer = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Cancel);
        return (int)answer.StatusCode;
    }
}
