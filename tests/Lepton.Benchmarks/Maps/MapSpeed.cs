using System.Diagnostics;
using System.Text.Json.Nodes;
using Lepton.Benchmarks.EndToEnd;
using Lepton.Benchmarks.LongRuns;
using Lepton.Benchmarks.Silos;
using Lepton.Benchmarks.Training;
using Lepton.Tests.Shared;

namespace Lepton.Benchmarks.Maps;

/// <summary>Maps a Python function with two workers of Lepton and of Dask, in turns.</summary>
internal sealed class MapSpeed(OneRegion region, Process driver)
{
    private const int WarmUps = 10;

    /// <summary>Dask's plain map takes minutes for so many items, so it runs once, last.</summary>
    private const int SlowFrom = 50_000;

    public static Task Run(int[] sizes, int runs, bool onlyBatches, CancellationToken cancel) => With(
        "driver.py",
        async speed =>
        {
            foreach (var items in sizes) await speed.Compare(items, runs, onlyBatches, cancel);
        },
        cancel);

    public static Task RunTable(int rows, int runs, CancellationToken cancel) =>
        With("table.py", speed => speed.CompareTable(rows, runs, cancel), cancel);

    private static async Task With(string program, Func<MapSpeed, Task> measure, CancellationToken cancel)
    {
        var dask = await CondaEnvironment.Installed("dask-tables", "python=3.12", "distributed", "pandas", "pyarrow")
            ?? throw new UsageException("micromamba could not install Dask.");
        await using var region = await OneRegion.Start(1, agents: 1, slots: 2, null, without: 0, cancel);
        var script = Path.Combine(AppContext.BaseDirectory, "Maps", program);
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
            var speed = new MapSpeed(region, driver);
            for (var i = 0; i < WarmUps; i++) await speed.Measure("lepton", 1_000, cancel);
            await speed.Measure("dask", 1_000, cancel);
            await measure(speed);
        }
        finally
        {
            driver.Kill(entireProcessTree: true);
        }
    }

    private static double Median(IEnumerable<double> values) =>
        values.Order().ToList() is var sorted ? sorted[sorted.Count / 2] : 0;

    private async Task CompareTable(int rows, int runs, CancellationToken cancel)
    {
        var (own, peer) = (new List<double>(), new List<double>());
        for (var run = 0; run < runs; run++)
        {
            own.Add((await Measure("lepton", rows, cancel)).Item3);
            peer.Add((await Measure("dask", rows, cancel)).Item3);
        }

        Figure.Print(
            "map", "time_ratio", Median(own) / Median(peer), "", ("rows", rows), ("lepton_seconds", Median(own)),
            ("peer_seconds", Median(peer)), ("load", ProcessTimes.Load()));
        var (small, large) = (await Peaks(rows), await Peaks(10 * rows));
        foreach (var (i, of) in ((string[])["program", "agent"]).Index())
        {
            Figure.Print("map", "memory_ratio", (double)large[i] / small[i], "", ("of", of), ("mib", large[i] >> 20));
        }

        // The larger table has larger row groups, and the agent's memory must not follow them.
        async Task<long[]> Peaks(int count)
        {
            var (running, most) = (Measure("lepton", count, cancel), 0L);
            while (await Task.WhenAny(running, Task.Delay(500, cancel)) != running)
            {
                var workers = Process.GetProcessesByName("python").Select(process => process.Id)
                    .Where(pid => Proc.CommandLine(pid) is var line && line.Contains("_map_worker")
                        && line.Contains("table.py"));
                most = workers.Select(Proc.PeakResident).Append(most).Max();
            }

            await running;
            return [most, Proc.PeakResident(region.AgentPid(0))];
        }
    }

    private async Task Compare(int items, int runs, bool onlyBatches, CancellationToken cancel)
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
