using System.Collections.Immutable;
using Lepton.Client;
using Lepton.Contracts;
using Lepton.Hosting;
using Lepton.Model;
using Lepton.Regions;
using Lepton.Silo.Tests.SignIn;
using Lepton.Tests.Shared;
using Microsoft.Extensions.DependencyInjection;
using Orleans;

namespace Lepton.Silo.Tests;

/// <summary>A real region keeps years of usage for which it has no rows of jobs.</summary>
[IntegrationTier]
public sealed class LedgerTests : IDisposable
{
    private const int Days = 1000;

    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-ledger-").FullName;
    private readonly int _ports = ReservedPorts.Block(3);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Past_days_keep_their_cost_through_a_restart_and_other_prices()
    {
        var first = UsageLine.StartOf(UsageLine.DayOf(DateTimeOffset.UtcNow) - Days - 2);
        await using (var region = await RegionHost.Start(Configuration(usd: 1), Cancel))
        {
            var ledger = region.Services.GetRequiredService<IGrainFactory>().GetGrain<IUsageGrain>("us-east");
            var charge = new Charge("node/us-east/n01", 1, [OneCore("nlp", first, Days), OneCore("vision", first, 1)]);
            Assert.Equal(Ack.Done, await ledger.Ask(charge));
            Assert.Equal(Ack.Done, await ledger.Ask(charge));
        }

        await using var again = await RegionHost.Start(Configuration(usd: 7), Cancel);
        var lepton = new HttpLepton(again.Configuration.Http);

        var ofTeam = new CostFilter { From = first, By = ["day"], Filter = "team:nlp" };
        var days = await lepton.GetCostAsync(ofTeam, Cancel);
        Assert.Equal(Enumerable.Repeat(24m, Days), days.Items.Select(day => day.Usd));
        var week = new CostFilter { From = first.AddHours(5), To = first.AddDays(7), Source = "ledger" };
        var teams = await lepton.GetCostAsync(week, Cancel);
        Assert.Equal([("nlp", 168m), ("vision", 24m)], teams.Items.Select(team => (team.Key["team"], team.Usd)));
        Assert.Equal(first, teams.From);
    }

    [Fact]
    public async Task Calls_just_before_a_stop_are_kept_and_reported_apart_from_work()
    {
        var all = new CostFilter { From = DateTimeOffset.UtcNow, Source = "ledger" };
        await using (var region = await RegionHost.Start(Configuration(usd: 1), Cancel))
        {
            var charges = region.Services.GetRequiredService<Door.CallCharges>();
            charges.Add(new(new("nlp"), "chat"), "small", "nlp/ann", new(2, 30, 4, 1));
            charges.Add(new(new("nlp"), "chat"), "small", "nlp/bob", new(1, 5, 0, 0));
        }

        await using var again = await RegionHost.Start(Configuration(usd: 1), Cancel);
        var lepton = new HttpLepton(again.Configuration.Http);

        var service = Assert.Single((await lepton.GetCostAsync(all with { By = ["service"] }, Cancel)).Items);
        Assert.Equal(("nlp/chat", 3, 35), (service.Key["service"], service.Requests, service.InputTokens));
        var ann = Assert.Single((await lepton.GetCostAsync(all with { Filter = "key:nlp/ann" }, Cancel)).Items);
        Assert.Equal((2, 4, 1), (ann.Requests, ann.OutputTokens, ann.EstimatedRequests));
        Assert.Empty((await lepton.GetCostAsync(all, Cancel)).Items);
    }

    [Fact]
    public async Task A_day_keeps_the_sum_of_its_attempts_when_retention_has_removed_them()
    {
        // The attempts claim to have run almost a day ago, so that their day is mostly on a page of its own.
        var ran = UsageSpan.StartOf(UsageSpan.MinuteOf(DateTimeOffset.UtcNow.AddHours(-23)));
        var day = UsageLine.StartOf(UsageLine.DayOf(ran));
        var attempts = new CostFilter { From = day, To = day.AddDays(1), Source = "attempts" };
        var ledger = attempts with { Source = "ledger" };
        decimal sum;
        await using (var region = await RegionHost.Start(Configuration(usd: 3600), Cancel))
        {
            var lepton = new HttpLepton(region.Configuration.Http);
            await RunThreeTasks(region, lepton, ran, async () =>
                (await lepton.GetCostAsync(ledger, Cancel)).Items is [{ Tasks: 3 }]);
            sum = (await lepton.GetCostAsync(attempts, Cancel)).Usd;
            Assert.Equal(2 * (10 + 11 + 12), sum);

            await SignedInFleet.Eventually("the jobs to expire", async () =>
            {
                using var retention = ActivatorUtilities.CreateInstance<RetentionService>(
                    region.Services, new RetentionOptions { Jobs = TimeSpan.Zero });
                await retention.Sweep(Cancel);
                return !await region.Services.GetRequiredService<IRegionStore>().Scan(new("task/", false), Cancel)
                    .AnyAsync(Cancel);
            });
        }

        await using var again = await RegionHost.Start(Configuration(usd: 7), Cancel);
        var later = new HttpLepton(again.Configuration.Http);
        Assert.Empty((await later.ListJobsAsync(new JobFilter(), Cancel)).Items);
        Assert.Empty((await later.GetCostAsync(attempts, Cancel)).Items);
        Assert.Equal(sum, (await later.GetCostAsync(ledger, Cancel)).Usd);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    /// <summary>Plays a node on which tasks of two cores take 10, 11 and 12 s, until they are charged.</summary>
    private static async Task RunThreeTasks(
        RegionHost region, ILepton lepton, DateTimeOffset start, Func<Task<bool>> isCharged)
    {
        const string spec = "apiVersion: lepton.dev/v1\nkind: TaskArray\nname: three\narray: {count: 3}\n"
            + "resources: {cpus: 2}\nrun: {command: [work]}";
        var (gateway, node) = (region.Services.GetRequiredService<IRegionGateway>(), new NodeId(new("us-east"), "n01"));
        var machine = new NodeSpec(new(8000, 8L << 30), [], ImmutableSortedDictionary<string, string>.Empty, "test");
        var held = new Dictionary<AttemptId, AgentAttempt>();
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        limit.CancelAfter(TimeSpan.FromMinutes(5));
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        string? job = null;
        for (var sequence = 1; await pace.WaitForNextTickAsync(limit.Token); sequence++)
        {
            var beat = new AgentBeat(node, 1, sequence, machine, [.. held.Values], false);
            if (await gateway.Ask(Address.Of(node), beat, Cancel) is not LeaseReply lease) continue;
            foreach (var attempt in lease.Forget.OrEmpty()) held.Remove(attempt);
            foreach (var given in lease.Assign.OrEmpty())
            {
                var at = start.AddSeconds(10 + given.Attempt.Task.Index);
                var end = new AttemptEnd(AttemptEndCause.Completed, 0, null, "", start, at, [], []);
                held[given.Attempt] = new(given.Attempt, given.NodeEpoch, TaskPhase.Stopping, start, end, []);
            }

            job ??= (await lepton.SubmitAsync(spec, new SubmitOptions(), Cancel)).Job;
            if ((await lepton.GetJobAsync(job, Cancel)).State == "Succeeded" && await isCharged()) return;
        }
    }

    private static UsageSpan OneCore(string team, DateTimeOffset from, int days) => new(
        new UsageKey(team, "default", UsageKinds.Work, "", default),
        UsageSpan.MinuteOf(from),
        days * UsageSpan.MinutesOfDay,
        new UsageAmounts { CoreSeconds = 60 });

    private RegionConfiguration Configuration(int usd) => RegionConfigurationFile.Parse(
        $$"""
        region: us-east
        dataFolder: {{_folder}}/data
        siloPort: {{_ports}}
        fleet: [{region: us-east, gateway: "127.0.0.1:{{_ports + 1}}", http: "http://127.0.0.1:{{_ports + 2}}/"}]
        prices: [{item: cpu, usdPerHour: {{usd}}}]
        """,
        "file");
}
