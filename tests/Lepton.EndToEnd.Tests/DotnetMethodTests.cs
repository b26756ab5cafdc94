using System.Diagnostics;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Tests.Shared;
using Lepton.TestWorker;

namespace Lepton.EndToEnd.Tests;

/// <summary>C# methods on real nodes.</summary>
[IntegrationTier]
public sealed class DotnetMethodTests(SharedFleet shared) : MethodContract
{
    private static readonly string s_worker = Programs.TestWorker;

    protected override int Seeds => 1;

    protected override MethodOptions Options => new()
    {
        Run = new() { Command = ["dotnet", s_worker] },
        Resources = new() { Cpus = 0.25, Memory = "256MiB" },
    };

    [Fact]
    public async Task A_training_resumes_from_its_checkpoint_after_a_drain()
    {
        await using var fleet = new Fleet();
        fleet.Start("--no-sample", "--regions", "us-east,eu-west");
        await fleet.Ready(2);
        var lepton = fleet.Client();
        using var limit = new CancellationTokenSource(Fleet.Patience);
        var run = await lepton.RunAsync<Work, Fitted>(work => work.Resume(LeptonContext.Current), Options);
        await run.Job.LinesAsync(limit.Token).FirstAsync(line => line.Text == "epoch 7", limit.Token);

        await lepton.HoldNodeAsync((await run.Job.TaskAt(0).GetAsync()).Node!, NodeAction.Drain);

        Assert.Equal(new Fitted(0, FirstEpoch: 7, Attempt: 2), await run.ResultAsync(limit.Token));
    }

    [Fact]
    public async Task A_method_that_leaves_a_foreground_thread_ends_its_task()
    {
        using var limit = new CancellationTokenSource(Fleet.Patience);

        var run = await (await Client()).RunAsync<Work, int>(work => work.LeaveThread(), Options);

        Assert.Equal(1, await run.ResultAsync(limit.Token));
    }

    [Fact]
    public async Task Work_that_allows_spot_runs_after_its_deadline_and_is_reported_as_late()
    {
        var (lepton, year) = (await Client(), TimeSpan.FromDays(365).TotalSeconds);
        var options = Options with
        {
            Spot = "allow", Deadline = DateTimeOffset.UtcNow.AddYears(-2),
            Checkpoint = new() { Every = TimeSpan.FromMinutes(1) },
        };

        var run = await lepton.RunAsync<Work, int>(work => work.Add(1, 2), options);

        Assert.Equal(3, await run.ResultAsync());
        Assert.True((await run.Job.GetAsync()).LateSeconds > year);
        Assert.EndsWith("after its deadline.", (await run.Job.TaskAt(0).GetAsync()).Message, StringComparison.Ordinal);
        var events = lepton.WatchJobsAsync(new() { Job = run.Job.Id });
        Assert.True((await events.FirstAsync(one => one.Kind == JobEventKind.Succeeded)).LateSeconds > year);
    }

    [Fact]
    public async Task A_method_runs_in_the_trace_of_its_caller()
    {
        var lepton = await Client();
        using var request = new Activity("request") { ActivityTraceFlags = ActivityTraceFlags.Recorded }.Start();

        var run = await lepton.RunAsync<Work, string?>(work => work.Trace(), Options);

        Assert.Equal($"{request.TraceId}", await run.ResultAsync());
    }

    [Fact]
    public async Task A_map_whose_worker_crashes_at_its_start_fails_at_once_and_names_the_exception()
    {
        var options = new MapOptions
        {
            Resources = Options.Resources,
            Spec = new("crash") { Run = new() { Command = ["dotnet", s_worker, "crash"] } },
        };

        var map = await (await Client()).MapAsync(new MapFunction<int, int>("crash"), 3, options);

        var failed = await Assert.ThrowsAsync<JobFailedException>(async () => await map.ResultsAsync().ToListAsync());
        Assert.Contains("InvalidOperationException: It has no connection string.", failed.Message);
        Assert.All(failed.Tasks, task => Assert.Null(Assert.Single(task.Attempts).Signal));
    }

    protected override async Task<ILepton> Client() => (await shared.Ready()).Client();
}
