using System.Globalization;
using Lepton.Client;
using Lepton.Tests.Shared;

namespace Lepton.Benchmarks.Clusters;

/// <summary>Tasks compute while their agent and the kubelet stand still, until their guards end the lease.</summary>
internal static class PodLease
{
    public const int Pods = 6;

    private const string Script = """
        trap '' TERM
        while :; do read -r now _ </proc/uptime; echo $now >>/ledger/tick-POLICY-$LEPTON_INDEX; sleep 0.05; done
        """;

    private static readonly string[] s_policies = ["pause", "stop"];

    /// <summary>The last moment at which any task computed, less the deadline. Below 0, none was late.</summary>
    public static async Task<TimeSpan> Overrun(BenchCluster cluster, CancellationToken cancel)
    {
        var jobs = new List<string>();
        foreach (var then in s_policies)
        {
            var script = Script.Replace("POLICY", then, StringComparison.Ordinal);
            jobs.Add(await cluster.Submit(Pods / 2, script, $"disconnect: {then}", cancel));
        }

        await Until(() => Ticks().Length == Pods);
        await cluster.Lab.Pause(LabPart.Kubelet);
        await cluster.Signal("agent", "STOP");
        await Until(() => Seconds("/proc/uptime") > Deadline() + 5);
        var overrun = Ticks().Max(Seconds) - Deadline();
        foreach (var job in jobs) await cluster.Lepton.CancelJobAsync(job, new CancelOptions(), cancel);
        await cluster.Signal("agent", "CONT");
        await cluster.Lab.Resume(LabPart.Kubelet);
        return TimeSpan.FromSeconds(overrun);

        string[] Ticks() => Directory.GetFiles(cluster.Ledger, "tick-*");

        double Deadline() => Seconds(Path.Combine(cluster.State, "deadline"));

        Task Until(Func<bool> holds) =>
            BenchCluster.Time(() => Task.CompletedTask, () => Task.FromResult(holds()), cancel);
    }

    private static double Seconds(string file) =>
        double.Parse(File.ReadLines(file).Last().Split(' ')[0], CultureInfo.InvariantCulture);
}
