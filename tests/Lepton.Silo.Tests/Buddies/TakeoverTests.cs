using System.Text;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Hosting;
using Lepton.Model;
using Lepton.Silo.Tests.SignIn;
using Microsoft.Extensions.DependencyInjection;
using static Lepton.Silo.Tests.Buddies.BuddyFleet;

namespace Lepton.Silo.Tests.Buddies;

/// <summary>What users of real regions see of buddy jobs while their home is there, gone and back.</summary>
[IntegrationTier]
public sealed class TakeoverTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_buddy_serves_the_jobs_of_a_lost_region_and_gives_them_back()
    {
        await using var fleet = new BuddyFleet();
        await fleet.StartAll();
        var (east, south) = (fleet.At(East), fleet.At(South));
        var done = await Succeeded(fleet);
        var waiting = (await Submit(east, "waits", "us-east/waits")).Job;
        var plain = (await Submit(east, "plain", "us-east/plain", ""","durability":"region" """)).Job;
        var submitted = await south.WatchJobsAsync(new() { Job = waiting }, Cancel).FirstAsync(Cancel);

        await fleet.Stop(East);
        await fleet.Holds(West, buddy: null);

        var held = await Answer(() => south.GetJobAsync(waiting, Cancel));
        Assert.Equal(("buddy", West), (held.Durability, held.HeldBy));
        Assert.Equal(waiting, (await Submit(south, "waits", "us-east/waits")).Job);
        await using (var output = await Answer(() => south.OpenOutputAsync($"{done}/0", "model", cancel: Cancel)))
        {
            using var reader = new StreamReader(output.Content);
            Assert.Equal(QuickNode.Output, await reader.ReadToEndAsync(Cancel));
        }

        var log = await Answer(() => south.ReadLogAsync($"{done}/0", new LogRead(), Cancel));
        Assert.Equal(QuickNode.Log, Encoding.UTF8.GetString(log.Bytes.Span));
        await Lists(south, done, waiting);
        await Answer(() => south.CancelJobAsync(waiting, new CancelOptions(), Cancel));
        await Reaches(south, waiting, "Cancelled");
        await GapThenCancelled(south);
        var again = (await Answer(() => south.RetryJobAsync(waiting, new(false, "us-east/again"), Cancel))).Job;
        var late = await Submit(south, "late", "us-east/late");
        Assert.Contains(late.Notes!.Value, note => note.Contains("in one region only", StringComparison.Ordinal));

        await fleet.Start(East);
        await fleet.Holds(East, West);

        east = fleet.At(East);
        await Lists(east, done, waiting, plain, again, late.Job);
        var back = await Answer(() => east.GetJobAsync(waiting, Cancel));
        Assert.Equal(("Cancelled", null), (back.State, back.HeldBy));
        Assert.Equal("buddy", (await Answer(() => east.GetJobAsync(again, Cancel))).Durability);
        Assert.Equal(late.Job, (await Submit(east, "late", "us-east/late")).Job);
        await using var node = new QuickNode(fleet, South);
        await Reaches(east, late.Job, "Succeeded");
        await GapThenCancelled(east);

        async Task GapThenCancelled(ILepton lepton)
        {
            var events = lepton.WatchJobsAsync(new() { Job = waiting, After = submitted.Cursor }, Cancel);
            Assert.Equal(JobEventKind.Gap, (await events.FirstAsync(Cancel)).Kind);
            var end = await events.FirstAsync(one => one.Kind != JobEventKind.Gap, Cancel);
            Assert.Equal(JobEventKind.Cancelled, end.Kind);
        }
    }

    [Fact]
    public async Task What_cannot_be_kept_is_refused_and_retention_empties_the_copy_too()
    {
        await using var fleet = new BuddyFleet();
        await fleet.StartAll();
        var east = fleet.At(East);
        const string asked = ""","durability":"buddy" """;
        const string resident = ""","placement":{"residency":["us-east"]}""";

        var outside = await Assert.ThrowsAsync<LeptonException>(() => Submit(east, "a", "us-east/a", asked + resident));
        var alone = await Assert.ThrowsAsync<LeptonException>(() => Submit(east, "b", "ap-south/b", asked));
        var byDefault = await Submit(east, "c", "us-east/c", resident);

        Assert.Contains("eu-west is a buddy of us-east", outside.Message, StringComparison.Ordinal);
        Assert.Contains("region ap-south has no buddies", alone.Message, StringComparison.Ordinal);
        Assert.Contains("kept in us-east only", Assert.Single(byDefault.Notes!.Value), StringComparison.Ordinal);

        var job = (await Submit(east, "d", "us-east/d")).Job;
        async Task<bool> Has(string region, string key) =>
            (await fleet.Get<IRegionStore>(region).Read(key, Cancel))?.Value.Row is JobRow;
        await SignedInFleet.Eventually("the copy", () => Has(West, $"mirror/us-east/job/{job}"));
        Assert.False(await Has(West, $"mirror/us-east/job/{byDefault.Job}"));
        await Answer(() => east.CancelJobAsync(job, new CancelOptions(), Cancel));
        using var retention = ActivatorUtilities.CreateInstance<RetentionService>(
            fleet.Get<IServiceProvider>(East), new RetentionOptions { Jobs = TimeSpan.Zero });
        await SignedInFleet.Eventually("both rows to go", async () =>
        {
            await fleet.Holds(East, West);
            await retention.Sweep(Cancel);
            return !await Has(East, $"job/{job}") && !await Has(West, $"mirror/us-east/job/{job}");
        });
    }

    /// <summary>A job that has run at home. Its log follows its outcome, so that copy is awaited.</summary>
    private static async Task<string> Succeeded(BuddyFleet fleet)
    {
        await using var node = new QuickNode(fleet, East);
        var job = (await Submit(fleet.At(East), "done", "us-east/done", ""","outputs":["model"]""")).Job;
        await Reaches(fleet.At(East), job, "Succeeded");
        var attempts = (await Answer(() => fleet.At(East).GetTaskAsync($"{job}/0", Cancel))).Attempts.Length;
        Assert.True(TaskId.TryParse($"{job}/0", out var task));
        var attempt = new AttemptId(task, attempts);
        await SignedInFleet.Eventually(
            "the log", async () => await fleet.Get<ILogStore>(West).Extent(attempt, Cancel) is { Complete: true });
        await Answer(() => fleet.At(East).HoldNodeAsync("us-east/n01", NodeAction.Cordon, cancel: Cancel));
        await fleet.Holds(East, West);
        return job;
    }

    private static Task<SubmitAccepted> Submit(HttpLepton at, string name, string key, string more = "") => Answer(() =>
        at.SubmitAsync(
            $$"""{"apiVersion":"lepton.dev/v1","kind":"Task","name":"{{name}}","run":{"command":["true"]}{{more}} }""",
            new SubmitOptions(key),
            Cancel));

    private static Task Reaches(HttpLepton at, string job, string state) => SignedInFleet.Eventually(
        $"{job} to be {state}", async () => (await Answer(() => at.GetJobAsync(job, Cancel))).State == state);

    /// <summary>A list leaves out a region that is slow, so it is asked for until it is whole.</summary>
    private static Task Lists(HttpLepton at, params string[] jobs) => SignedInFleet.Eventually("the list", async () =>
    {
        var page = await Answer(() => at.ListJobsAsync(new JobFilter(), Cancel));
        return page.Items.Select(job => job.Id).Order().SequenceEqual(jobs.Order());
    });
}
