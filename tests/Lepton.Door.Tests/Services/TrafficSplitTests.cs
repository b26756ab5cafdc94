using System.Net;
using Lepton.Model;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;

namespace Lepton.Door.Tests.Services;

/// <summary>Canaries, sessions and ejections at a real proxy.</summary>
public sealed class TrafficSplitTests
{
    private static readonly ServiceVersion s_stable = new(1, "us-east"), s_canary = new(2, "us-east");

    [Theory]
    [InlineData(0)]
    [InlineData(10)]
    public async Task A_canary_gets_its_share_and_the_requests_that_name_it(int percent)
    {
        var spec = new JobSpec { Kind = "Service", Name = "chat", Groups = [] };
        await using var door = await TestDoor.Start(
            new ServiceRules { Canary = new(percent, null, 0) }, change: service => service with
            {
                Revisions = [new(s_stable, 1, spec, default, ""), new(s_canary, 2, spec, default, "")],
                Stable = s_stable,
                Current = s_canary,
            });
        await door.Add(Says("stable"), revision: s_stable);
        await door.Add(Says("canary"), revision: s_canary);

        Assert.Equal(percent, Enumerable.Range(0, 100).Count(percentile =>
        {
            var taken = (ReplicaDestination)door.Route.TryTake(new RouteWish { Percentile = percentile })!;
            door.Route.GiveBack(taken);
            return taken.Revision == s_canary;
        }));
        Assert.Equal("canary", await Text(door, "Lepton-Revision: 2"));
        Assert.Equal("stable", await Text(door, "Lepton-Revision: 1"));
        Assert.Contains("Use one of: 1, 2.", await Text(door, "Lepton-Revision: 3"));
    }

    [Fact]
    public async Task A_model_name_leads_to_the_revision_that_has_it()
    {
        var spec = new JobSpec { Kind = "Service", Name = "chat", Groups = [] };
        await using var door = await TestDoor.Start(new() { Canary = new(50, null, 0) }, change: service => service with
        {
            Revisions =
            [
                new(s_stable, 1, spec, default, "") { Models = new(["small"]) },
                new(s_canary, 2, spec, default, "") { Models = new(["large"]) },
            ],
            Stable = s_stable,
            Current = s_canary,
        });
        await door.Add(Says("small"), revision: s_stable);
        await door.Add(Says("large"), revision: s_canary);

        foreach (var model in Enumerable.Range(0, 40).Select(i => i < 20 ? "small" : "large"))
        {
            using var answer = await door.Send(
                HttpMethod.Post, "/v1/a", new StringContent($$"""{"model":"{{model}}@nlp"}"""));
            Assert.Equal(model, await answer.Content.ReadAsStringAsync());
        }
    }

    [Fact]
    public void Rejections_count_for_proven_callers_and_once_for_a_session()
    {
        var (filter, replica) = (new RejectionFilter(), new ReplicaDestination(default, default));
        filter.Count(replica, 200, default, "ann");

        for (var i = 0; i < 10; i++)
        {
            filter.Count(replica, 404, default, "ann");
            filter.Count(replica, 400, default, "bob");
            filter.Count(replica, 400, new RouteWish { Session = new(1, null) }, "ann");
        }

        Assert.Equal((11, 19), (replica.Health.Rejected, replica.Health.Ignored));
    }

    [Fact]
    public async Task A_cookie_keeps_its_replica_through_scaling_and_finds_another_when_that_ends()
    {
        await using var door = await TestDoor.Start(new ServiceRules { HasAffinityCookie = true });
        var (first, _) = await door.Add(Says("first"));
        using var answer = await door.Get();
        var cookie = $"Cookie: {answer.Headers.GetValues("Set-Cookie").Single().Split(';')[0]}";
        for (var i = 0; i < 3; i++) await door.Add(Says("later"));

        for (var i = 0; i < 8; i++) Assert.Equal("first", await Text(door, cookie));
        await first.Close();

        using var moved = await door.Get("", cookie);
        Assert.Equal("later", await moved.Content.ReadAsStringAsync());
        Assert.Contains("Path=/services/nlp/chat;", moved.Headers.GetValues("Set-Cookie").Single());
    }

    [Fact]
    public async Task A_session_waits_for_its_replica_and_holds_up_no_other_request()
    {
        await using var door = await TestDoor.Start(new ServiceRules { AffinityHeader = "X-User", Limit = 1 });
        await door.Add(Says("a"));
        await door.Add(Says("b"));
        var home = await Text(door, "X-User: ann");
        await TestDoor.Until(() => door.Route.Loads().IsEmpty);
        var held = door.Route.TryTake(new RouteWish { Session = new(Fnv.Of("ann"u8), null) })!;

        var waiting = Text(door, "X-User: ann");
        await TestDoor.Until(() => door.Route.Waiting == 1);
        Assert.Equal(home == "a" ? "b" : "a", await Text(door));
        door.Route.GiveBack(held);

        Assert.Equal(home, await waiting);
    }

    [Fact]
    public async Task An_outlier_is_reported_and_serves_again_when_no_other_does()
    {
        await using var door = await TestDoor.Start();
        await door.Add(Says("sick", 500));
        var (well, _) = await door.Add(Says("well"));

        for (var i = 0; i < 100; i++) await Text(door);
        await TestDoor.Until(() => door.Reports.Any(report => report.Outcomes.OrEmpty().Any(
            replica => replica is { Replica.Key: "R0", Ejections: > 0 })));
        await well.Close();

        Assert.Equal("sick", await Text(door));
    }

    [Fact]
    public async Task A_stopped_service_says_so_at_once()
    {
        await using var door = await TestDoor.Start(change: service => service with { IsStopped = true });

        Assert.Matches("^503 .*lepton service start chat", await door.Post("x"));
    }

    [Fact]
    public void A_refused_request_is_as_much_demand_as_one_that_was_served()
    {
        var time = new FakeTimeProvider();
        var (tally, began) = (new TrafficTally(time), time.GetTimestamp());
        time.Advance(TimeSpan.FromSeconds(3));
        tally.Served(began);

        for (var i = 0; i < 15; i++) tally.Unserved();

        Assert.Equal(15, tally.Take().Demand, precision: 6);
    }

    private static RequestDelegate Says(string text, int status = (int)HttpStatusCode.OK) => context =>
    {
        context.Response.StatusCode = status;
        return context.Response.WriteAsync(text);
    };

    private static async Task<string> Text(TestDoor door, params string[] headers)
    {
        using var answer = await door.Get("", headers);
        return await answer.Content.ReadAsStringAsync();
    }
}
