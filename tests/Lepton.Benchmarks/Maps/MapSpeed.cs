using System.Diagnostics;
using System.Text.Json.Nodes;
using Lepton.Benchmarks.EndToEnd;
using Lepton.Benchmarks.Silos;
using Lepton.Benchmarks.Training;
using Lepton.Tests.Shared;

namespace Lepton.Benchmarks.Maps;

/// <summary>Maps a tiny Python function with two workers of Lepton and of Dask, in turns.</summary>
internal sealed class MapSpeed(OneRegion region, Process driver, bool onlyBatches)
{
    private const int WarmUps = 10;

    /// <summary>Dask's plain map takes minutes for so many items, so it runs once, last.</summary>
    private const int SlowFrom = 50_000;

    public static async Task Run(int[] sizes, int runs, bool onlyBatches, CancellationToken cancel)
    {
        var dask = await CondaEnvironment.Installed("dask", "python=3.12", "distributed")
            ?? throw new UsageException("micromamba could not install Dask.");
        await using var region = await OneRegion.Start(1, agents: 1, slots: 2, null, without: 0, cancel);
        var script = Path.Combine(AppContext.BaseDirectory, "Maps", "driver.py");
        var start = new ProcessStartInfo(Path.Combine(dask, "bin", "python"), ["-B", script])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            WorkingDirectory = region.PathOf(""),
        };
        start.Environment["PYTHONPATH"] = RepositoryRoot.PathOf("src", "python");
        start.Environment["LEPTON_SERVER"] = region.Http(0).ToString();
        start.Environment["DASK_DISTRIBUTED__ADMIN__TICK__LIMIT"] = "1h";
        using var driver = Process.Start(start)!;
        try
        {
            await driver.StandardOutput.ReadLineAsync(cancel);
            var speed = new MapSpeed(region, driver, onlyBatches);
            for (var i = 0; i < WarmUps; i++) await speed.Measure("lepton", 1_000, cancel);
            await speed.Measure("dask", 1_000, cancel);
            foreach (var items in sizes) await speed.Compare(items, runs, cancel);
        }
        finally
        {
            driver.Kill(entireProcessTree: true);
        }
    }

    private static double Median(IEnumerable<double> values) =>
        values.Order().ToList() is var sorted ? sorted[sorted.Count / 2] : 0;

    private async Task Compare(int items, int runs, CancellationToken cancel)
    {
        var samples = new List<(string Tool, double CpuMs, double Seconds)>();
        for (var run = 0; run < runs; run++)
        {
            var isPlain = !onlyBatches && (items < SlowFrom || run == runs - 1);
            string[] tools = isPlain ? ["lepton", "batches", "dask"] : ["lepton", "batches"];
            foreach (var tool in tools) samples.Add(await Measure(tool, items, cancel));
        }

        var byTool = samples.ToLookup(sample => sample.Tool);
        foreach (var (tool, peer) in new[] { ("dask", "dask"), ("batches", "dask with batches") })
        {
            if (!byTool.Contains(tool)) continue;
            Print("cpu_ratio", "cpu_ms", sample => sample.CpuMs);
            Print("time_ratio", "seconds", sample => sample.Seconds);

            void Print(string metric, string unit, Func<(string Tool, double CpuMs, double Seconds), double> of)
            {
                var (own, other) = (Median(byTool["lepton"].Select(of)), Median(byTool[tool].Select(of)));
                Figure.Print(
                    "map", metric, own / other, "", ("items", items), ("peer", peer), ($"lepton_{unit}", own),
                    ($"peer_{unit}", other), ("peer_runs", byTool[tool].Count()), ("load", ProcessTimes.Load()));
            }
        }
    }

    /// <summary>Lepton's CPU is that of silo, agent, workers and driver, until the job has ended.</summary>
    private async Task<(string, double, double)> Measure(string tool, int items, CancellationToken cancel)
    {
        double Used() => tool == "lepton"
            ? region.SiloCpuMs + ProcessTimes.CpuMsOfFamily(region.AgentPid(0)) + ProcessTimes.CpuMs(driver.Id)
            : ProcessTimes.CpuMsOfFamily(driver.Id);
        var before = Used();
        await driver.StandardInput.WriteLineAsync($"{tool} {items}");
        var answer = JsonNode.Parse(await driver.StandardOutput.ReadLineAsync(cancel) ?? "{}")!;
        if ((int?)answer["right"] != items) throw new InvalidOperationException($"{tool} has answered {answer}.");
        var live = new Client.JobFilter { LiveOnly = true };
        await region.Until(async () => (await region.Clients[0].ListJobsAsync(live, cancel)).Items.IsEmpty, cancel);
        return (tool, Used() - before, (double)answer["seconds"]!);
    }
}
