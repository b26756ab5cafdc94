using System.Net;
using System.Net.WebSockets;
using System.Security.Cryptography;
using System.Text;
using Lepton.Model;
using Microsoft.AspNetCore.Http;

namespace Lepton.Door.Tests.Services;

/// <summary>What passes between a caller and a replica.</summary>
public sealed class ForwardingTests
{
    [Fact]
    public async Task A_replica_gets_the_request_as_it_was_sent_below_the_address()
    {
        await using var door = await TestDoor.Start();
        await door.Add(async context =>
        {
            var (request, body) = (context.Request, await new StreamReader(context.Request.Body).ReadToEndAsync());
            var raw = context.Features.Get<Microsoft.AspNetCore.Http.Features.IHttpRequestFeature>()!.RawTarget;
            var own = string.Concat(request.Headers.Keys.Where(name => name.StartsWith("Lepton-")));
            await context.Response.WriteAsync(
                $"{request.Method} {raw} {request.ContentType} {request.ContentLength} {body} [{own}] "
                + $"{request.Headers["X-Forwarded-For"]} {request.Headers["X-Forwarded-Prefix"]}");
        });

        using var answer = await door.Send(
            HttpMethod.Put, "replicas/a%2Fb?q=%C3%A4",
            new StringContent("ä", null, "text/x"), "Lepton-Limit: 9", "X-Forwarded-For: 1.2.3.4");

        Assert.Equal(
            "PUT /replicas/a%2Fb?q=%C3%A4 text/x; charset=utf-8 2 ä [] 127.0.0.1 /services/nlp/chat",
            await answer.Content.ReadAsStringAsync());
        Assert.Equal("us-east.R0/0#1", answer.Headers.GetValues("Lepton-Replica").Single());
    }

    [Fact]
    public async Task An_event_arrives_before_the_next_is_written_and_a_caller_who_leaves_ends_the_work()
    {
        await using var door = await TestDoor.Start();
        var left = new TaskCompletionSource();
        await door.Add(async context =>
        {
            await context.Response.WriteAsync("data: one\n");
            context.RequestAborted.Register(left.SetResult);
            await left.Task;
        });

        using (var answer = await door.Get())
        {
            Assert.Equal("data: one", await new StreamReader(await answer.Content.ReadAsStreamAsync()).ReadLineAsync());
        }

        await left.Task.WaitAsync(TestDoor.Patience);
        await TestDoor.Until(() => door.Route.Loads().IsEmpty);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_WebSocket_passes_also_through_another_region(bool hops)
    {
        await using var door = await TestDoor.Start();
        await using var west = await TestDoor.Start(region: "eu-west");
        door.Others.Enqueue((west.Self, west.Address, 1));
        await door.Hear();
        await (hops ? west : door).Add(async context =>
        {
            using var own = await context.WebSockets.AcceptWebSocketAsync();
            var heard = new byte[5];
            await own.ReceiveAsync(heard, default);
            await own.SendAsync(heard.Reverse().ToArray(), WebSocketMessageType.Text, true, default);
            await own.CloseAsync(WebSocketCloseStatus.NormalClosure, "", default);
        });
        using var socket = new ClientWebSocket { Options = { Proxy = null } };
        var answer = new byte[5];

        await socket.ConnectAsync(new UriBuilder(door.Http.BaseAddress!) { Scheme = "ws" }.Uri, default);
        await socket.SendAsync("hello"u8.ToArray(), WebSocketMessageType.Text, true, default);
        await socket.ReceiveAsync(answer, default);

        Assert.Equal("olleh", Encoding.UTF8.GetString(answer));
    }

    [Theory]
    [IntegrationTier]
    [InlineData(40 << 20, false, HttpStatusCode.OK)]
    [InlineData(100, true, HttpStatusCode.OK)]
    [InlineData((40 << 20) + 1, false, HttpStatusCode.RequestEntityTooLarge)]
    public async Task A_body_passes_whole_up_to_the_limit_of_the_service(
        int bytes, bool isChunked, HttpStatusCode status)
    {
        await using var door = await TestDoor.Start(new ServiceRules { MaxBodyBytes = 40 << 20 });
        await door.Add(async context =>
            await context.Response.WriteAsync(Convert.ToHexString(await SHA256.HashDataAsync(context.Request.Body))));
        var body = RandomNumberGenerator.GetBytes(bytes);

        using var answer = await door.Send(
            HttpMethod.Post, "", new ByteArrayContent(body),
            isChunked ? "Transfer-Encoding: chunked" : "Expect: 100-continue");

        Assert.Equal(status, answer.StatusCode);
        var expected = status == HttpStatusCode.OK ? Convert.ToHexString(SHA256.HashData(body)) : "requests.maxBody";
        Assert.Contains(expected, await answer.Content.ReadAsStringAsync());
    }

    [Theory]
    [InlineData(50, null)]
    [InlineData(600_000, "Lepton-Deadline-Ms: 50")]
    [InlineData(50, "Lepton-Deadline-Ms: 600000")]
    public async Task A_request_ends_at_the_earlier_of_its_deadlines(int ofService, string? header)
    {
        await using var door = await TestDoor.Start(
            new ServiceRules { Deadline = TimeSpan.FromMilliseconds(ofService) });
        await door.Add(context => Task.Delay(Timeout.Infinite, context.RequestAborted));

        using var answer = await door.Get("", header is null ? [] : [header]);

        Assert.Equal(HttpStatusCode.GatewayTimeout, answer.StatusCode);
        Assert.Contains("within 50 ms", await answer.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task The_service_hears_how_many_requests_were_answered_and_how_many_failed()
    {
        await using var door = await TestDoor.Start();
        await door.Add(context =>
        {
            context.Response.StatusCode = context.Request.Path == "/bad" ? 500 : 404;
            return Task.CompletedTask;
        });

        foreach (var path in new[] { "a", "b", "bad" }) (await door.Get(path)).Dispose();

        await TestDoor.Until(() => door.Reports.Sum(report => report.Counts.Requests) == 3);
        var counts = door.Reports.Aggregate(RequestCounts.None, (sum, report) => sum.Add(report.Counts));
        Assert.Equal((1, 0, 3), (counts.Errors, counts.Refused, counts.Latencies.Sum()));
    }
}
