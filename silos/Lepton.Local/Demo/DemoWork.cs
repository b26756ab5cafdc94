using System.Text.Json.Nodes;
using Lepton.Client;
using Lepton.Local.Sample;
using Lepton.Server;
using static Lepton.Local.Demo.DemoFleet;

namespace Lepton.Local.Demo;

/// <summary>Submits the demo's jobs in rounds, in the name of each team. The scheduler decides the rest.</summary>
internal sealed class DemoWork(ClusterLepton fleet, TimeProvider time)
{
    private const int SecondsOfRound = 270;

    private static readonly DemoJob[] s_round =
    [
        // Vision fills us-east within its quota.
        new(0, Vision, "pretrain", 2, "H100:4", 240) { IsGang = true, Regions = [East], Priority = 80 },
        new(0, Vision, "lr-sweep", 8, "H100:1", 200) { Regions = [East, West] },

        // Speech can run only there, and may preempt nobody. So a plan moves a part of the sweep.
        new(8, Speech, "transcribe", 4, "H100:1", 120) { Regions = [East] },
        new(8, Speech, "asr-finetune", 1, "L4:4", 180),

        // Vision borrows the idle quota of nlp, which then reclaims it.
        new(70, Vision, "augment", 12, "1", 100) { Priority = 10 },
        new(105, Nlp, "llm-finetune", 2, "H100:3", 100) { IsGang = true },

        // This one waits for a whole node, which is reserved for it.
        new(150, Nlp, "distill", 1, "H100:8", 40) { Regions = [East] },
    ];

    public async Task Run(CancellationToken stop)
    {
        await SampleClient.Until(async () => await IsReady(stop), stop);
        await Try(() => As(Nlp).ApplyServiceAsync(Service(), stop));
        await Task.WhenAll(Try(() => DemoData.Start(As(Nlp), stop)), RunRounds(stop));
    }

    private async Task RunRounds(CancellationToken stop)
    {
        while (true)
        {
            var began = time.GetTimestamp();
            foreach (var job in s_round)
            {
                await Until(job.At);
                await Try(() => Submit(job, stop));
            }

            await Until(SecondsOfRound);

            Task Until(int second) => Task.Delay(
                TimeSpan.FromSeconds(Math.Max(0, second - time.GetElapsedTime(began).TotalSeconds)), time, stop);
        }
    }

    /// <summary>A user may drain nodes or change settings meanwhile, which must not end the fleet.</summary>
    private static async Task Try(Func<Task> submit)
    {
        try
        {
            await submit();
        }
        catch (LeptonException refused)
        {
            await Console.Error.WriteLineAsync($"warning: the demo could not submit a job: {refused.Message}");
        }
    }

    private static string Service() => new JsonObject
    {
        ["apiVersion"] = "lepton.dev/v1",
        ["kind"] = "Service",
        ["name"] = "chat",
        ["queue"] = Nlp,
        ["run"] = new JsonArray(
            [.. SampleSpec.Command.Concat(["hello", "--port", "${port}"]).Select(word => JsonValue.Create(word))]),
        ["resources"] = new JsonObject { ["cpus"] = 1, ["memory"] = "256MiB", ["gpus"] = 1 },
        ["placement"] = new JsonObject { ["regions"] = new JsonArray(West, South) },
        ["replicas"] = new JsonObject { ["min"] = 1, ["max"] = 2 },
        ["paths"] = new JsonArray("/"),
    }.ToJsonString();

    private ClusterLepton As(string team) => fleet.For(new Caller(new(team), team, []));

    private async Task<bool> IsReady(CancellationToken stop) =>
        (await SampleClient.Patiently(() => fleet.ListRegionsAsync(stop), stop)).Items
        .All(region => region is { ReadyNodes: 2, Devices: [{ Unhealthy: 0 }] });

    /// <summary>A job of an earlier round or start that is still there takes its place, so no backlog grows.</summary>
    private async Task Submit(DemoJob job, CancellationToken stop)
    {
        var team = As(job.Team);
        if ((await team.ListJobsAsync(new JobFilter { Name = job.Name, LiveOnly = true }, stop)).Total > 0) return;
        await team.SubmitAsync(job.Spec(), new SubmitOptions($"{East}/{Guid.NewGuid()}"), stop);
    }
}
