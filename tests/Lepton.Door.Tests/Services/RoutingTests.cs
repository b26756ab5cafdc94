using System.Collections.Concurrent;
using System.Net;
using System.Text;
using Lepton.Model;
using Lepton.Tests.Shared;
using Microsoft.AspNetCore.Http;

namespace Lepton.Door.Tests.Services;

/// <summary>Which replica or region gets a request, and when it gets another.</summary>
public sealed class RoutingTests
{
    private readonly TaskCompletionSource _go = new();
    private readonly ConcurrentQueue<string> _begun = new();

    [Fact]
    public async Task Requests_go_to_the_least_loaded_then_wait_in_order_and_then_get_429()
    {
        await using var door = await TestDoor.Start(new ServiceRules { Limit = 2, MaxWaiting = 1 });
        await door.Add(Holds("a"));
        await door.Add(Holds("b"));
        var open = new List<Task<string>>();
        for (var i = 1; i <= 4; i++)
        {
            open.Add(door.Post($"{i}"));
            await TestDoor.Until(() => _begun.Count == i);
            if (i % 2 == 0) Assert.Equal(i / 2, _begun.Count(name => name == "a"));
        }

        open.Add(door.Post("5"));
        await TestDoor.Until(() => door.Route.Waiting == 1);
        using var refused = await door.Get();
        _go.SetResult();

        Assert.Equal((HttpStatusCode.TooManyRequests, 1),
            (refused.StatusCode, refused.Headers.RetryAfter!.Delta!.Value.Seconds));
        Assert.All(await Task.WhenAll(open), answer => Assert.StartsWith("200 ", answer));
    }

    [Fact]
    public async Task Replicas_of_equal_load_take_turns()
    {
        await using var door = await TestDoor.Start();
        await door.Add(Answers("a"));
        await door.Add(Answers("b"));

        var turns = Enumerable.Range(0, 6).Select(_ =>
        {
            var taken = door.Route.TryTake(default)!;
            door.Route.GiveBack(taken);
            return taken;
        });

        Assert.Equal([3, 3], turns.CountBy(taken => taken).Select(replica => replica.Value));
    }

    [Fact]
    public async Task A_request_waits_for_the_first_replica_as_long_as_the_service_allows()
    {
        await using var door = await TestDoor.Start();
        await using var hasty = await TestDoor.Start(new ServiceRules { Wait = TimeSpan.FromMilliseconds(1) });

        var held = door.Post("x");
        await TestDoor.Until(() => door.Reports.Any(report => report is { Demand: >= 1, Waiting: 1 }));
        await door.Add(Answers("a"));

        Assert.Equal("200 a x", await held);
        Assert.Matches("^429 .*No replica of service nlp/chat was ready within 0.001 s", await hasty.Post("x"));
    }

    [Fact]
    public async Task A_replica_that_drains_finishes_its_requests_and_gets_no_others()
    {
        await using var door = await TestDoor.Start();
        var (old, _) = await door.Add(Holds("old"));
        var open = door.Post("first");
        await TestDoor.Until(() => _begun.Count == 1);
        await door.Add(Answers("new"));

        var drained = old.Close();

        Assert.All(
            await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => door.Post("x"))), a => Assert.Equal("200 new x", a));
        Assert.False(drained.IsCompleted);
        _go.SetResult();
        Assert.Equal("200 old first", await open);
        await drained.WaitAsync(TestDoor.Patience);
    }

    [Fact]
    public async Task A_request_that_no_program_has_taken_goes_to_another_replica()
    {
        await using var door = await TestDoor.Start();
        var (dead, program) = await door.Add(Answers("dead"));
        await door.Add(Answers("alive"));
        await program.StopAsync();

        while (dead.IsReady) Assert.Equal("200 alive x", await door.Post("x"));
    }

    [Theory]
    [InlineData(false, false, "503 ")]
    [InlineData(false, true, "502 ")]
    [InlineData(true, false, "200 second x")]
    [InlineData(true, true, "200 second x")]
    public async Task A_request_that_has_failed_is_repeated_only_where_that_is_safe(
        bool isSafe, bool breaks, string expected)
    {
        await using var door = await TestDoor.Start(new ServiceRules { IsIdempotent = isSafe });
        var tries = 0;
        for (var i = 0; i < 2; i++) await door.Add(FailsFirst);

        Assert.StartsWith(expected, await door.Post("x"));
        Assert.Equal(isSafe ? 2 : 1, tries);

        Task FailsFirst(HttpContext context)
        {
            if (Interlocked.Increment(ref tries) > 1) return Answers("second")(context);
            // A program cannot have its request repeated by saying that it has not started.
            (context.Response.StatusCode, context.Response.Headers["Lepton-Not-Started"]) = (503, "full");
            if (breaks) context.Abort();
            return Task.CompletedTask;
        }
    }

    [Fact]
    public async Task A_late_request_is_hedged_and_the_slower_try_is_ended()
    {
        await using var door = await TestDoor.Start(
            new ServiceRules { IsIdempotent = true, HedgeAfter = TimeSpan.FromMilliseconds(5) });
        var (tries, ended) = (0, new TaskCompletionSource());
        for (var i = 0; i < 2; i++)
        {
            await door.Add(context =>
            {
                if (Interlocked.Increment(ref tries) > 1) return Answers("twin")(context);
                context.RequestAborted.Register(ended.SetResult);
                return ended.Task;
            });
        }

        Assert.Equal("200 twin x", await door.Post("x"));
        await ended.Task.WaitAsync(TestDoor.Patience);
        await TestDoor.Until(() => door.Route.Loads().IsEmpty);
    }

    [Fact]
    public async Task The_turns_of_a_chat_stay_at_one_replica_until_it_has_more_than_its_share()
    {
        await using var door = await TestDoor.Start(new ServiceRules { Route = RequestRouting.Prefix });
        var holds = false;
        foreach (var name in new[] { "a", "b", "c" })
        {
            await door.Add(context => (holds ? Holds(name) : Answers(name))(context));
        }
        var homes = new HashSet<char>();
        for (var chat = 0; chat < 20; chat++)
        {
            var turns = new List<char>();
            foreach (var more in new[] { "", """,{"role":"assistant","content":"b"},{"role":"user","content":"c"}""" })
            {
                turns.Add((await door.Post(Chat(chat, more)))[4]);
            }

            homes.Add(Assert.Single(turns.Distinct()));
        }

        holds = true;
        var crowd = Task.WhenAll(Enumerable.Range(0, 30).Select(_ => door.Post(Chat(0, ""))));
        await TestDoor.Until(() => _begun.Count == 30);
        _go.SetResult();
        await crowd;

        Assert.Equal(3, homes.Count);
        Assert.InRange(_begun.CountBy(name => name).Max(replica => replica.Value), 10, 14);

        static string Chat(int chat, string more) =>
            $$"""{"n":1,"messages":[{"role":"system","content":"s"},{"content":"{{chat}}","role":"user"}{{more}}]}""";
    }

    [Theory]
    [InlineData("")]
    [InlineData("[1]")]
    [InlineData("""{"messages": [{"role": """)]
    [InlineData("""{"options": {"prompt": "a"}}""")]
    public void A_body_without_a_prompt_has_no_prefix(string body) =>
        Assert.Null(PromptPrefix.Of(Encoding.UTF8.GetBytes(body)));

    [Fact]
    public async Task A_full_region_hands_requests_to_the_nearest_with_room_which_hands_on_none()
    {
        var one = new ServiceRules { Limit = 1 };
        await using var east = await TestDoor.Start(one, hasSignIn: true);
        await using var west = await TestDoor.Start(one, hasSignIn: true, region: "eu-west");
        await using var north = await TestDoor.Start(one, hasSignIn: true, region: "eu-north");
        east.Http.DefaultRequestHeaders.Authorization = new("Bearer", east.Key("lep_a", AccessRole.Viewer, "nlp"));
        east.Others.Enqueue((west.Self, west.Address, 1));
        east.Others.Enqueue((north.Self, north.Address, 1));
        west.Others.Enqueue((north.Self, north.Address, 9));
        foreach (var door in new[] { east, west, north }) await door.Add(Holds(door.Self.Value));

        var open = new List<Task<string>>();
        for (var i = 1; i <= 3; i++)
        {
            open.Add(east.Post("x"));
            await TestDoor.Until(() => _begun.Count == i);
        }

        _go.SetResult();

        Assert.Equal(["200 us-east x", "200 eu-west x", "200 eu-north x"], await Task.WhenAll(open));
    }

    [Fact]
    public async Task A_region_without_replicas_passes_over_one_that_is_gone()
    {
        await using var south = await TestDoor.Start(region: "ap-south");
        await using var west = await TestDoor.Start(region: "eu-west");
        await west.Add(Answers("west"));
        south.Others.Enqueue((new RegionId("us-east"), new Uri($"http://127.0.0.1:{ReservedPorts.Next()}"), 5));
        south.Others.Enqueue((west.Self, west.Address, 0));
        await south.Hear();

        Assert.Equal("200 west x", await south.Post("x"));
    }

    private static RequestDelegate Answers(string name) => async context =>
        await context.Response.WriteAsync($"{name} {await new StreamReader(context.Request.Body).ReadToEndAsync()}");

    private RequestDelegate Holds(string name) => async context =>
    {
        _begun.Enqueue(name);
        await _go.Task;
        await Answers(name)(context);
    };
}
