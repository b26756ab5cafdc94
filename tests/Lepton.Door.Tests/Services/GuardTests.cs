using System.Net;
using Lepton.Model;
using Microsoft.AspNetCore.Http;

namespace Lepton.Door.Tests.Services;

/// <summary>Who reaches a service, and what a service learns of them.</summary>
public sealed class GuardTests
{
    private const string Host = "Host: chat--nlp.apps.test";

    [Theory]
    [InlineData("Team", "401 401 200 200 404 200 404 200 404")]
    [InlineData("Owner", "401 401 200 404 404 200 404 200 404")]
    [InlineData("Anybody", "200 200 200 200 200 200 200 200 200")]
    public async Task A_service_lets_in_whom_its_access_names(string access, string expected)
    {
        await using var door = await Echoing(Enum.Parse<ServiceAccess>(access), hasSignIn: true);
        string?[] keys =
        [
            null,
            "lep_unknown",
            door.Key("lep_owner", AccessRole.Submitter, "nlp", name: "ann"),
            door.Key("lep_colleague", AccessRole.Viewer, "nlp"),
            door.Key("lep_other", AccessRole.Submitter, "vision", name: "ann"),
            door.Key("lep_this", AccessRole.Viewer, "nlp", only: TestDoor.Service),
            door.Key("lep_that", AccessRole.Viewer, "nlp", only: TestDoor.Service with { Name = "score" }),
            door.Key("lep_operator", AccessRole.Operator, "ops"),
            "lep_region",
        ];

        var answers = await Task.WhenAll(
            keys.Select(key => door.Get("", key is null ? [] : [$"Authorization: Bearer {key}"])));

        Assert.Equal(expected, string.Join(' ', answers.Select(answer => (int)answer.StatusCode)));
        foreach (var answer in answers) Assert.DoesNotContain("lep_", await answer.Content.ReadAsStringAsync());
        using var unknown = await door.Get("../none/");
        Assert.Equal(HttpStatusCode.Unauthorized, unknown.StatusCode);
    }

    [Fact]
    [IntegrationTier]
    public async Task A_revoked_key_loses_its_open_stream_and_another_key_keeps_its_own()
    {
        await using var door = await TestDoor.Start(hasSignIn: true);
        var finish = new TaskCompletionSource();
        await door.Add(async context =>
        {
            await context.Response.WriteAsync("first ");
            await finish.Task.WaitAsync(context.RequestAborted);
            await context.Response.WriteAsync("last");
        });
        using var kept = await Open("lep_kept");
        using var revoked = await Open("lep_revoked");

        door.Revoke("lep_revoked");

        await Assert.ThrowsAnyAsync<IOException>(() => revoked.ReadToEndAsync().WaitAsync(TestDoor.Patience));
        finish.SetResult();
        Assert.Equal("first last", await kept.ReadToEndAsync());

        async Task<StreamReader> Open(string key)
        {
            door.Http.DefaultRequestHeaders.Authorization = new("Bearer", door.Key(key, AccessRole.Viewer, "nlp"));
            return new StreamReader(await door.Http.GetStreamAsync(""));
        }
    }

    [Fact]
    public async Task On_the_origin_of_the_dashboard_no_cookie_passes_and_pages_are_sandboxed()
    {
        await using var door = await Echoing(ServiceAccess.Team, hasSignIn: false);

        using var answer = await door.Get("", "Cookie: lepton-443=lep_session");

        Assert.Equal("|", await answer.Content.ReadAsStringAsync());
        Assert.False(answer.Headers.Contains("Set-Cookie"));
        Assert.Equal(["default-src *", "sandbox"], answer.Headers.GetValues("Content-Security-Policy"));
    }

    [Fact]
    public async Task A_browser_signs_in_by_a_ticket_that_counts_once_and_its_cookie_never_reaches_the_service()
    {
        await using var door = await Echoing(ServiceAccess.Team, hasSignIn: true);
        door.Tickets["t"] = door.Key("lep_browser", AccessRole.Viewer, "nlp");

        using var first = await door.Get("/lab?x=1", Host, "Accept: text/html");
        using var back = await door.Get("/.lepton/sign-in?ticket=t&to=//elsewhere.test", Host);
        using var again = await door.Get("/.lepton/sign-in?ticket=t", Host);
        using var page = await door.Get(
            "/lab", Host, "Cookie: own=1; __Host-lepton-service=lep_browser", "Authorization: token 7");

        Assert.EndsWith(
            "/sign-in/service?to=http%3A%2F%2Fchat--nlp.apps.test%2Flab%3Fx%3D1", first.Headers.Location!.AbsoluteUri);
        Assert.Equal("/", back.Headers.Location!.OriginalString);
        Assert.Equal(
            "__Host-lepton-service=lep_browser; path=/; secure; samesite=lax; httponly",
            back.Headers.GetValues("Set-Cookie").Single());
        Assert.Equal(HttpStatusCode.Forbidden, again.StatusCode);
        Assert.Equal("token 7|own=1", await page.Content.ReadAsStringAsync());
        Assert.Equal(["own=2"], page.Headers.GetValues("Set-Cookie"));
    }

    [Theory]
    [InlineData(200, "Origin: http://chat--nlp.apps.test")]
    [InlineData(200, "Sec-Fetch-Site: cross-site", "Sec-Fetch-Dest: document")]
    [InlineData(403, "Origin: http://score--vision.apps.test")]
    [InlineData(403, "Origin: null")]
    [InlineData(403, "Sec-Fetch-Site: same-site", "Sec-Fetch-Dest: script")]
    public async Task A_page_of_another_origin_can_only_link_to_a_service(int status, params string[] headers)
    {
        await using var signedIn = await Echoing(ServiceAccess.Team, hasSignIn: true);
        await using var open = await Echoing(ServiceAccess.Team, hasSignIn: false);
        var cookie = $"Cookie: __Host-lepton-service={signedIn.Key("lep_browser", AccessRole.Viewer, "nlp")}";

        using var one = await signedIn.Get("/", [Host, cookie, .. headers]);
        using var other = await open.Get("/", [Host, .. headers]);

        Assert.Equal((status, status), ((int)one.StatusCode, (int)other.StatusCode));
    }

    [Fact]
    public async Task No_host_or_header_leads_past_the_guard_or_into_the_API()
    {
        await using var signedIn = await Echoing(ServiceAccess.Team, hasSignIn: true);
        await using var open = await Echoing(ServiceAccess.Team, hasSignIn: false);
        var key = $"Lepton-Hop-Key: {signedIn.Key("lep_admin", AccessRole.Admin, "nlp")}";

        HttpResponseMessage[] answers =
        [
            await open.Get("", "Host: rebound.test"),
            await open.Get("/", "Host: rebound.test", "Lepton-Hop: nlp/chat"),
            await open.Get("/api/v1/jobs", "Host: www.apps.test"),
            await signedIn.Get("/", "Lepton-Hop: nlp/chat"),
            await signedIn.Get("/", "Lepton-Hop: nlp/chat", key),
        ];

        Assert.Equal([403, 403, 404, 401, 403], answers.Select(answer => (int)answer.StatusCode));
        Assert.Equal("the API", await open.Http.GetStringAsync("/api/v1/jobs"));
    }

    [Fact]
    public async Task An_agent_gets_no_request_for_a_replica_of_another_node()
    {
        await using var door = await TestDoor.Start(new ServiceRules { Wait = TimeSpan.Zero });
        await door.Add(context => context.Response.WriteAsync("stolen"), placedOn: door.Node with { Name = "n02" });
        var (own, _) = await door.Add(context => context.Response.WriteAsync("own"));
        Assert.Equal("200 own", await door.Post(""));

        await own.Close();

        Assert.StartsWith("429 ", await door.Post(""));
    }

    [Fact]
    public async Task A_region_outside_the_residency_names_the_others_and_passes_nothing_on()
    {
        await using var west = await TestDoor.Start(region: "eu-west");
        await using var east = await TestDoor.Start(change: s => s with { Residency = new(["eu-*"], [west.Self]) });
        east.Others.Enqueue((west.Self, west.Address, 1));
        await east.Hear();

        var answer = await east.Post("private");

        Assert.StartsWith("421 ", answer);
        Assert.Contains(west.Http.BaseAddress!.AbsoluteUri, answer);
    }

    private static async Task<TestDoor> Echoing(ServiceAccess access, bool hasSignIn)
    {
        var door = await TestDoor.Start(new ServiceRules { Access = access }, hasSignIn);
        await door.Add(context =>
        {
            context.Response.Headers.SetCookie = new(["own=2", "__Host-lepton-service=planted; Secure; Path=/"]);
            context.Response.Headers.ContentSecurityPolicy = "default-src *";
            return context.Response.WriteAsync(
                $"{context.Request.Headers.Authorization}|{context.Request.Headers.Cookie}");
        });
        return door;
    }
}
