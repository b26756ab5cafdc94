using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using Lepton.Model;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Lepton.Door.Tests.Services;

/// <summary>What works straight at a program works through the proxy, and reaches the program once.</summary>
public sealed class TransparencyTests
{
    private static readonly string[] s_methods = ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS", "REPORT"];
    private static readonly int[] s_statuses = [200, 201, 204, 206, 302, 304, 401, 404, 418, 429, 500, 502, 503];
    private static readonly int[] s_sizes = [0, 1, 1_000, 70_000, (1 << 20) + 1];

    private static readonly string[] s_targets =
        ["/", "/a/b/", "/a//b", "/a%2Fb%252F", "/%C3%A4?q=%C3%A4+b&q=", "/a;v=1?", "/api/v1/jobs", "/v1/models"];

    private static readonly string[] s_headers =
    [
        "X-Name: Jos\u00c3\u00a9", "X-Latin: Jos\u00e9", "X-Empty: ", "Range: bytes=0-9", "Cookie: a=1; b=2",
        "Accept-Encoding: gzip, br", "If-None-Match: \"a\"", "Authorization: Basic YTpi", "User-Agent: a/1 (b; c)",
        "Idempotency-Key: \u00c3\u00a4", $"X-Long: {new string('x', 20_000)}",
    ];

    [Theory]
    [IntegrationTier]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Varied_requests_get_the_same_answers_as_straight_at_the_program(bool hops)
    {
        await using var west = await TestDoor.Start(region: "eu-west");
        await using var south = await TestDoor.Start(region: "ap-south");
        var (_, program) = await west.Add(Echo);
        south.Others.Enqueue((west.Self, west.Address, 1));
        await south.Hear();

        for (var seed = 0; seed < 150; seed++)
        {
            var straight = await Ask(west, new Uri(program.Urls.Single()), seed);
            var proxied = await Ask(west, (hops ? south : west).Address, seed);
            Assert.True(straight == proxied, $"seed {seed}\n{straight}\n---\n{proxied}");
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_request_whose_connection_closes_without_an_answer_is_not_sent_again(bool isRegion)
    {
        await using var door = await TestDoor.Start();
        using var program = new RawProgram("");
        if (isRegion) door.Others.Enqueue((new("eu-west"), new Uri($"http://127.0.0.1:{program.Port}"), 1));
        for (var i = 0; i < 2; i++) await (isRegion ? door.Hear() : door.Add(program.Port));

        using var answer = await door.Get("crash");

        Assert.Equal((HttpStatusCode.BadGateway, 1), (answer.StatusCode, program.Requests.Count));
        Assert.Contains("It may have worked on the request", await answer.Content.ReadAsStringAsync());
    }

    [Theory]
    [IntegrationTier]
    [InlineData("HTTP/1.1 413 Large\r\nConnection: close", 20 << 20, 3)]
    [InlineData("HTTP/1.0 413 Large", 0, 200)]
    public async Task An_answer_passes_although_the_program_closes_the_connection(string head, int bytes, int times)
    {
        await using var door = await TestDoor.Start();
        using var program = new RawProgram($"{head}\r\nContent-Length: 2\r\n\r\nno");
        await door.Add(program.Port);

        for (var i = 0; i < times; i++) Assert.Equal("413 no", await door.Post(new string('x', bytes)));
    }

    [Fact]
    public async Task The_headers_of_a_stream_come_before_its_first_event_which_is_a_sign_of_life()
    {
        await using var door = await TestDoor.Start();
        var heard = new TaskCompletionSource();
        var (replica, _) = await door.Add(async context =>
        {
            await context.Response.Body.FlushAsync();
            await heard.Task;
            await context.Response.WriteAsync("data: one\n");
        });

        using var answer = await door.Get();
        var signs = replica.Answers;
        heard.SetResult();

        Assert.Equal("data: one\n", await answer.Content.ReadAsStringAsync());
        Assert.InRange(signs, 1, replica.Answers - 1);
    }

    [Fact]
    public async Task A_chunked_body_beyond_the_limit_gets_413()
    {
        await using var door = await TestDoor.Start(new ServiceRules { MaxBodyBytes = 10 });
        await door.Add(Echo);

        using var answer = await door.Send(
            HttpMethod.Post, "", new ByteArrayContent(new byte[100]), "Transfer-Encoding: chunked");

        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, answer.StatusCode);
    }

    [Theory]
    [InlineData("/items/?a=b", "/services/nlp/chat/items/?a=b")]
    [InlineData("http://HOST/items/", "ORIGIN/services/nlp/chat/items/")]
    [InlineData("/services/nlp/chat/items/", "/services/nlp/chat/items/")]
    [InlineData("/services/nlp/chatter", "/services/nlp/chat/services/nlp/chatter")]
    [InlineData("items/", "items/")]
    [InlineData("//other.test/a", "//other.test/a")]
    [InlineData("https://other.test/HOST", "https://other.test/inner.test")]
    public async Task A_redirect_to_an_own_path_stays_within_the_address(string location, string expected)
    {
        await using var door = await TestDoor.Start(new ServiceRules { Host = "inner.test" });
        await door.Add(context =>
        {
            context.Response.Redirect(location.Replace("HOST", context.Request.Host.Value));
            return Task.CompletedTask;
        });

        using var answer = await door.Get();

        Assert.Equal(expected.Replace("ORIGIN/", $"{door.Address}"), answer.Headers.Location!.OriginalString);
    }

    private static async Task<string> Ask(TestDoor door, Uri server, int seed)
    {
        var chance = new Random(seed);
        var (method, target, body) = (Any(s_methods), Any(s_targets), new byte[Any(s_sizes)]);
        chance.NextBytes(body);
        var content = method is "GET" or "HEAD" ? null : new ByteArrayContent(body);
        string[] headers =
        [
            "Host: chat--nlp.apps.test", $"X-Answer: {Any(s_statuses)} {Any(s_sizes)} {chance.Next(2)}",
            .. s_headers.Where(_ => chance.Next(3) == 0),
            .. content is not null && chance.Next(3) == 0 ? ["Transfer-Encoding: chunked"] : (string[])[],
        ];
        using var answer = await door.Send(new(method), $"http://{server.Authority}{target}", content, headers);
        var lines = answer.Headers.NonValidated.Concat(answer.Content.Headers.NonValidated)
            .Where(header => IsEndToEnd(header.Key))
            .Select(header => $"{header.Key.ToUpperInvariant()} {header.Value}");
        return $"{answer.StatusCode}\n{string.Join('\n', lines.Order())}\n"
            + Convert.ToHexString(SHA256.HashData(await answer.Content.ReadAsByteArrayAsync()));

        T Any<T>(T[] of) => of[chance.Next(of.Length)];
    }

    private static bool IsEndToEnd(string header) =>
        header.ToUpperInvariant().Split('-') is not (["LEPTON", ..] or ["X", "FORWARDED", _] or ["DATE"]
            or ["TRANSFER", "ENCODING"]);

    /// <summary>Describes the request in the headers of the answer that it asks for.</summary>
    private static async Task Echo(HttpContext context)
    {
        var (request, response) = (context.Request, context.Response);
        var body = Convert.ToHexString(await SHA256.HashDataAsync(request.Body));
        response.Headers["X-Saw"] = $"{request.Method} {context.Features.Get<IHttpRequestFeature>()!.RawTarget} {body}";
        foreach (var (name, value) in request.Headers.Where(header => IsEndToEnd(header.Key)))
        {
            if (value != "0") response.Headers[$"Saw-{name}"] = Uri.EscapeDataString($"[{value}]");
        }

        response.Headers.SetCookie = (string[])["a=1; Path=/", "b=2, 3"];
        (response.Headers.Location, response.Headers.ContentDisposition) = ("/next", "inline; filename=\u00c3\u00a9");
        var asked = Array.ConvertAll($"{request.Headers["X-Answer"]}".Split(' '),
            number => int.Parse(number, CultureInfo.InvariantCulture));
        response.StatusCode = asked[0];
        if (asked[0] is 204 or 304) return;
        if (asked[2] == 0) response.ContentLength = asked[1];
        await response.WriteAsync(new string('y', asked[1]));
    }
}
