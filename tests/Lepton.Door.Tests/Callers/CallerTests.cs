using System.Net;
using Lepton.Door.Tests.Services;
using Lepton.Model;
using Microsoft.AspNetCore.Http;

namespace Lepton.Door.Tests.Callers;

/// <summary>How callers are named, counted and limited, and which pages may call.</summary>
public sealed class CallerTests
{
    private const string Page = "Origin: https://app.test", Preflight = "Access-Control-Request-Method: POST";
    private const string Usage = """{"usage": {"prompt_tokens": 700, "completion_tokens": 30}}""";

    private static readonly CallerRules s_rules = new() { Models = ["small"], Origins = ["https://app.test"] };

    [Theory]
    [InlineData(false, "nlp/Jos%C3%A9||", "x-api-key: lep_a")]
    [InlineData(false, "nlp/Jos%C3%A9||", "x-api-key: lep_a", "Authorization: Bearer lep_a")]
    [InlineData(false, "nlp/Jos%C3%A9||own", "x-api-key: own", "Authorization: Bearer lep_a")]
    [InlineData(true, "nlp/Jos%C3%A9|Bearer own|", "x-api-key: lep_a", "Authorization: Bearer own")]
    [InlineData(true, "||", "x-api-key: lep_unknown")]
    public async Task A_replica_learns_the_keys_name_and_not_the_key(bool isOpen, string seen, params string[] sent)
    {
        var rules = new ServiceRules { Access = isOpen ? ServiceAccess.Anybody : ServiceAccess.Team };
        await using var west = await TestDoor.Start(rules, hasSignIn: true, region: "eu-west");
        await using var east = await Before(west);
        await west.Add(context =>
        {
            var got = context.Request.Headers;
            return context.Response.WriteAsync(
                $"{got["Lepton-Caller"]}{got["Lepton_Caller"]}|{got.Authorization}|{got["x-api-key"]}");
        });

        foreach (var door in new[] { west, east })
        {
            door.Key("lep_a", AccessRole.Viewer, "nlp", "José");
            using var answer = await door.Get("", ["Lepton-Caller: ops/root", "Lepton_Caller: ops/root", .. sent]);
            Assert.Equal(seen, await answer.Content.ReadAsStringAsync());
        }
    }

    [Theory]
    [InlineData("v1/completions")]
    [InlineData("/v1/completions")]
    public async Task A_stream_is_not_held_back_and_counts_only_where_it_arrived(string path)
    {
        await using var west = await TestDoor.Start(new() { Callers = s_rules }, hasSignIn: true, region: "eu-west");
        await using var east = await Before(west);
        var finish = new TaskCompletionSource();
        await west.Add(async context =>
        {
            context.Response.ContentType = "text/event-stream";
            await context.Response.WriteAsync($": {context.Request.Headers.AcceptEncoding}\n");
            await finish.Task;
            await context.Response.WriteAsync($"data: {Usage}\n\n");
        });

        using var answer = await Post(east, path, "ann", "Accept-Encoding: gzip");
        using var lines = new StreamReader(await answer.Content.ReadAsStreamAsync());
        Assert.Equal(": identity", await lines.ReadLineAsync());
        finish.SetResult();
        Assert.Equal($"data: {Usage}\n\n", await lines.ReadToEndAsync());

        var span = Assert.Single((await NextCharge(east, Ack.Done))!.Spans);
        Assert.Equal(("chat", "small", "nlp/ann"), (span.Key.Service, span.Key.Model, span.Key.Caller));
        Assert.Equal(new CallAmounts(1, 700, 30, 0), span.Each.Calls);
        Assert.Null(await NextCharge(west, Ack.Done));
    }

    [Fact]
    public async Task A_charge_is_repeated_unchanged_until_the_ledger_has_it()
    {
        await using var door = await TestDoor.Start();
        door.Charges.Add(TestDoor.Service, null, null, new(1, 2, 3, 0));
        var first = await NextCharge(door, new Unanswered("the store is away"));
        door.Charges.Add(TestDoor.Service, null, null, new(1, 5, 0, 0));

        Assert.Same(first, await NextCharge(door, Ack.Done));
        var second = (await NextCharge(door, Ack.Done))!;
        Assert.Equal((2, new CallAmounts(1, 5, 0, 0)), (second.Number, second.Spans.Single().Each.Calls));
        Assert.Null(await NextCharge(door, Ack.Done));
    }

    [Fact]
    public async Task A_limit_holds_at_both_addresses_for_one_key_and_its_refusals_are_not_reported()
    {
        await using var door = await TestDoor.Start(
            new() { Callers = s_rules with { TokensPerMinute = 10 } }, hasSignIn: true);
        await door.Add(context => context.Response.WriteAsync(Usage));
        using var first = await Post(door, "/v1/completions", "ann");
        await first.Content.LoadIntoBufferAsync();

        using var refused = await Post(door, "v1/completions", "ann");
        using var other = await Post(door, "v1/completions", "bob");

        Assert.Equal((429, 200), ((int)refused.StatusCode, (int)other.StatusCode));
        Assert.InRange(refused.Headers.RetryAfter!.Delta!.Value.TotalMinutes, 60, 73);
        Assert.Equal(["10"], first.Headers.GetValues("x-ratelimit-limit-tokens"));
        Assert.Equal(["0"], refused.Headers.GetValues("x-ratelimit-remaining-tokens"));
        Assert.Matches(@"^\d+m\d+s$", refused.Headers.GetValues("x-ratelimit-reset-tokens").Single());
        Assert.Contains("rate_limit_exceeded", await refused.Content.ReadAsStringAsync());
        await TestDoor.Until(() => door.Reports.Sum(load => load.Counts.Requests) >= 2);
        Assert.Equal(0, door.Reports.Sum(load => load.Counts.Refused));
    }

    [Theory]
    [InlineData("2001:db8:0:1::1", "2001:db8:0:1:ffff::2", true)]
    [InlineData("2001:db8:0:1::1", "2001:db8::1", false)]
    [InlineData("::ffff:192.0.2.1", "192.0.2.1", true)]
    [InlineData("::ffff:192.0.2.1", "::ffff:192.0.2.2", false)]
    [InlineData("64:ff9b::192.0.2.1", "64:ff9b::192.0.2.2", false)]
    public async Task Callers_without_a_key_share_limits_within_an_IPv6_network(string one, string other, bool isShared)
    {
        await using var door = await TestDoor.Start(
            new() { Access = ServiceAccess.Anybody, Callers = s_rules with { TokensPerMinute = 10 } }, hasSignIn: true);
        await door.Add(context => context.Response.WriteAsync(Usage));

        door.CallerAddress = IPAddress.Parse(one);
        Assert.StartsWith("200", await door.Post("{}"));
        door.CallerAddress = IPAddress.Parse(other);
        Assert.StartsWith(isShared ? "429" : "200", await door.Post("{}"));
        Assert.Equal(isShared, OwnerAt(one) == OwnerAt(other));

        static BodyOwner OwnerAt(string address) =>
            BodyOwner.Of(null, new DefaultHttpContext { Connection = { RemoteIpAddress = IPAddress.Parse(address) } });
    }

    [Theory]
    [InlineData("v1/completions", true)]
    [InlineData("v1/completions", false)]
    [InlineData("/v1/completions", true)]
    [InlineData("/v1/completions", false)]
    public async Task Only_pages_of_a_listed_origin_may_call(string path, bool hasSignIn)
    {
        await using var door = await TestDoor.Start(new() { Callers = s_rules }, hasSignIn);
        await door.Add(context =>
        {
            context.Response.Headers.AccessControlAllowOrigin = "*";
            return Task.CompletedTask;
        });

        using var asked = await door.Send(
            HttpMethod.Options, path, null, Page, Preflight, "Access-Control-Request-Headers: authorization");
        using var called = await Post(door, path, "ann", Page);
        using var keyless = await Post(door, path, null, Page);
        using var foreign = await door.Send(HttpMethod.Options, path, null, "Origin: https://other.test", Preflight);
        using var simple = await Post(door, path, null, "Origin: https://other.test");

        Assert.Equal(["authorization"], asked.Headers.GetValues("Access-Control-Allow-Headers"));
        Assert.Equal(
            ["204 https://app.test", "200 https://app.test", $"{(hasSignIn ? 401 : 200)} https://app.test", "403 "],
            new[] { asked, called, keyless, foreign }.Select(Seen));
        Assert.Matches("^40[13] $", Seen(simple));

        static string Seen(HttpResponseMessage answer) => $"{(int)answer.StatusCode} "
            + (answer.Headers.TryGetValues("Access-Control-Allow-Origin", out var origin) ? origin.Single() : "");
    }

    [Fact]
    public async Task A_listed_origin_cannot_use_the_browsers_cookie()
    {
        await using var door = await TestDoor.Start(new() { Callers = s_rules }, hasSignIn: true);
        var cookie = $"Cookie: {DoorGuard.Cookie}={door.Key("lep_browser", AccessRole.Viewer, "nlp")}";

        using var answer = await door.Get("/", "Host: chat--nlp.apps.test", cookie, Page);

        Assert.Equal(HttpStatusCode.Forbidden, answer.StatusCode);
    }

    private static Task<HttpResponseMessage> Post(TestDoor door, string path, string? name, params string[] headers)
    {
        string[] key = name is null ? [] : [$"x-api-key: {door.Key($"lep_{name}", AccessRole.Viewer, "nlp", name)}"];
        return door.Send(HttpMethod.Post, path, new StringContent("""{"model": "small@nlp"}"""), [.. key, .. headers]);
    }

    /// <summary>Starts a region without replicas that passes its requests on.</summary>
    private static async Task<TestDoor> Before(TestDoor serving)
    {
        var door = await TestDoor.Start(serving.Definition.Rules, hasSignIn: true);
        door.Others.Enqueue((serving.Self, serving.Address, 1));
        await door.Hear();
        return door;
    }

    private static async Task<Charge?> NextCharge(TestDoor door, Reply reply)
    {
        Charge? sent = null;
        door.Ledger = message =>
        {
            sent = (Charge)message;
            return reply;
        };
        await door.Charges.Send(CancellationToken.None);
        return sent;
    }
}
