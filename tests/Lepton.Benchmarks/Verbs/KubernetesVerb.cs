using System.CommandLine;
using System.Text.Json.Nodes;
using Lepton.Benchmarks.Clusters;
using Lepton.Tests.Shared;

namespace Lepton.Benchmarks.Verbs;

/// <summary><c>kubernetes</c>: the Helm chart with a real kubelet. Exit code 1: work was harmed.</summary>
internal static class KubernetesVerb
{
    private const int Samples = 9;

    private static readonly string[] s_all = ["start", "kill", "lease", "nodes"];

    private static readonly Option<string[]> s_cases = new Option<string[]>("--case")
    {
        DefaultValueFactory = _ => s_all, AllowMultipleArgumentsPerToken = true, Description = "which parts",
    }.AcceptOnlyFromAmong(s_all);

    private static readonly Option<int> s_pods = new Option<int>("--pods")
    {
        DefaultValueFactory = _ => 100, Description = "tasks that run through the kills",
    }.AtLeast(20, 500);

    private static readonly Option<int> s_nodes = new Option<int>("--nodes")
    {
        DefaultValueFactory = _ => 1_000, Description = "node objects beside the real node",
    }.AtLeast(2 * Samples, 5_000);

    public static Command Create()
    {
        var command = new Command("kubernetes", "Tasks as pods, through kills of agent, bridge, API server and kubelet")
        {
            s_cases, s_pods, s_nodes,
        };
        command.SetAction(async (parse, cancel) =>
        {
            if (await KubernetesLab.Missing() is { } reason) throw new UsageException(reason);
            var (cases, isClean) = (parse.GetRequiredValue(s_cases), true);
            await using var cluster = await BenchCluster.Open();
            if (cases.Contains("start")) await Start(cluster, cancel);
            if (cases.Contains("kill")) isClean &= await Kill(cluster, parse.GetValue(s_pods), cancel);
            if (cases.Contains("lease")) isClean &= await Lease(cluster, cancel);
            if (cases.Contains("nodes")) await Nodes(cluster, parse.GetValue(s_nodes), cancel);
            return isClean ? 0 : 1;
        });
        return command;
    }

    private static async Task Start(BenchCluster cluster, CancellationToken cancel)
    {
        var (own, bare) = await InTurns(
            () => PodStarts.OfLepton(cluster, cancel), () => PodStarts.Bare(cluster, cancel));
        Print("start_ratio", own / bare, "", ("lepton_ms", Math.Round(own)), ("bare_pod_ms", Math.Round(bare)));
    }

    private static async Task<bool> Kill(BenchCluster cluster, int pods, CancellationToken cancel)
    {
        var report = await new PodKills(cluster, pods).Run(cancel);
        (string Metric, int Count)[] zeros =
        [
            ("accepted_twice", report.AcceptedTwice), ("tasks_lost", report.TasksLost), ("pods_left", report.PodsLeft),
            ("attempts_lost_in_rollout", report.LostInRollout),
        ];
        foreach (var (metric, count) in zeros) Print(metric, count, "", ("pods", pods));
        Print("attempts_lost_in_kills", report.LostInKills, "", ("pods", pods));
        Print("attempts_not_started", report.NotStarted, "", ("pods", pods));
        return zeros.All(zero => zero.Count == 0);
    }

    private static async Task<bool> Lease(BenchCluster cluster, CancellationToken cancel)
    {
        var overrun = await PodLease.Overrun(cluster, cancel);
        Print("beyond_lease_ms", overrun.TotalMilliseconds, "ms", ("pods", PodLease.Pods));
        return overrun < TimeSpan.FromSeconds(1);
    }

    private static async Task Nodes(BenchCluster cluster, int count, CancellationToken cancel)
    {
        var nodes = await ManyNodes.Create(cluster, count, cancel);
        var (cordon, pod) = await InTurns(() => nodes.Cordon(cancel), () => nodes.ForeignPod(cancel));
        Print("cordon_ms", cordon, "ms", ("nodes", count));
        Print("foreign_pod_ms", pod, "ms", ("nodes", count));
    }

    /// <summary>Returns the medians of two measurements.</summary>
    private static async Task<(double, double)> InTurns(Func<Task<double>> one, Func<Task<double>> other)
    {
        var (ones, others) = (new List<double>(), new List<double>());
        while (ones.Count < Samples)
        {
            ones.Add(await one());
            others.Add(await other());
        }

        return (ones.Order().ElementAt(Samples / 2), others.Order().ElementAt(Samples / 2));
    }

    private static void Print(string metric, double value, string unit, params (string, JsonNode?)[] fields) =>
        Figure.Print("kubernetes", metric, value, unit, fields);
}
