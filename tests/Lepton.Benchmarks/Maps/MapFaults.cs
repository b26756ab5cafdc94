using System.Collections;
using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Lepton.Cli.Drills;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Tests.Shared;

namespace Lepton.Benchmarks.Maps;

/// <summary>Runs one map in three regions through kill -9 of workers, an agent and a silo, and a lost home.</summary>
internal sealed class MapFaults(DrillFleet fleet, int items, CancellationToken cancel)
{
    /// <summary>A worker answers with twice its item, and is slow enough for all faults to meet it.</summary>
    private const string Worker = """
        import json, os, sys, time
        open(os.path.join(os.environ["PIDS"], str(os.getpid())), "w").close()
        for line in sys.stdin:
            request = json.loads(line)
            if request["item"] % 100 == 0:
                time.sleep(20_000 / int(os.environ["ITEMS"]))
            print(json.dumps({"index": request["index"], "result": 2 * request["item"]}), flush=True)
        """;

    private string _job = "";

    private string Pids => fleet.Folder.PathOf("pids");

    private HttpLepton Lepton => fleet.Survivor.Lepton;

    public static async Task<bool> Run(int items, CancellationToken cancel)
    {
        var sites = DrillSite.From(ReservedPorts.Block(DrillSite.Names.Count * DrillSite.Ports));
        await using var fleet = await DrillFleet.Start(Verbs.TakeoverVerb.Programs, sites, null, slots: 1, cancel);
        return await new MapFaults(fleet, items, cancel).Run();
    }

    private static double ResidentMiB(int pid)
    {
        using var process = Process.GetProcessById(pid);
        return process.WorkingSet64 >> 20;
    }

    private async Task<bool> Run()
    {
        await Submit();
        var streamed = Read(ordered: false);
        await At(10, "kill all workers", KillWorkers);
        await At(20, "kill all workers again", KillWorkers);
        var early = ResidentMiB(fleet.Survivor.PidOf("agent"));
        await At(30, "kill the agent of the home", () => fleet.Home.Restart("agent"));
        await At(45, "kill the silo of the home", () => fleet.Home.Restart("silo"));
        await At(65, "wait for a buddy", () => fleet.Buddy(cancel));
        await At(65, "lose the home", () => fleet.Home.DisposeAsync().AsTask());
        await At(70, "continue at the buddy", () => Task.CompletedTask);
        var siloEarly = ResidentMiB(fleet.Survivor.PidOf("silo"));
        await At(100, "finish", () => Task.CompletedTask);
        var (late, siloLate) = (ResidentMiB(fleet.Survivor.PidOf("agent")), ResidentMiB(fleet.Survivor.PidOf("silo")));
        JobDetail? job = null;
        await fleet.Until(
            "the end", async () => (job = await Lepton.GetJobAsync(_job, cancel)).EndedAt is not null, cancel);

        var (asFinished, inOrder) = (await streamed, await Read(ordered: true));
        var (lost, twice) = (asFinished.Lost + inOrder.Lost, asFinished.Twice + inOrder.Twice);
        (string, JsonNode?)[] fields = [("items", items), ("state", job!.State), ("held_by", job.HeldBy)];
        Figure.Print("map", "items_lost", lost, "", fields);
        Figure.Print("map", "items_accepted_twice", twice, "", fields);
        Figure.Print("map", "agent_rss_mib", late, "MiB", ("items", items), ("at_20_percent", early));
        Figure.Print("map", "silo_rss_mib", siloLate, "MiB", ("items", items), ("at_70_percent", siloEarly));
        return (lost, twice, job.State) == (0, 0, "Succeeded");
    }

    private async Task Submit()
    {
        var env = new { PIDS = Directory.CreateDirectory(Pids).FullName, ITEMS = $"{items}" };
        var step = new
        {
            name = "double",
            map = new { count = items, workers = 3 },
            run = new { interpreter = "python3", script = Worker, env },
        };
        var spec = new { apiVersion = "lepton.dev/v1", kind = "Job", name = "map", tasks = new[] { step } };
        var key = new SubmitOptions { IdempotencyKey = $"{fleet.Home.Name}/map" };
        _job = (await fleet.Home.Lepton.SubmitAsync(JsonSerializer.Serialize(spec), key, cancel)).Job;
    }

    private async Task At(int percent, string what, Func<Task> fault)
    {
        var done = 0;
        await fleet.Until($"{percent} % of the items", async () =>
        {
            var page = await Lepton.ReadMapAsync(_job, new() { From = int.MaxValue }, cancel);
            return (done = page.Progress.Succeeded) >= (long)items * percent / 100 || page.Ended;
        }, cancel);
        await Console.Error.WriteLineAsync($"{DateTime.Now:T} at {done} items: {what}");
        if (done == items && percent < 100) throw new InvalidOperationException($"The map ended before: {what}.");
        await fault();
    }

    private Task KillWorkers()
    {
        foreach (var file in Directory.GetFiles(Pids))
        {
            var pid = int.Parse(Path.GetFileName(file), CultureInfo.InvariantCulture);
            File.Delete(file);
            if (!Directory.Exists($"/proc/{pid}") || !File.ReadAllText($"/proc/{pid}/environ").Contains(Pids)) continue;
            using var worker = Process.GetProcessById(pid);
            worker.Kill();
        }

        return Task.CompletedTask;
    }

    /// <summary>An item with a wrong result, or out of its order, counts as lost.</summary>
    private async Task<(int Lost, int Twice)> Read(bool ordered)
    {
        var (seen, right, twice, next, hasEnded) = (new BitArray(items), 0, 0, 0, false);
        while (!hasEnded)
        {
            MapPage? page = null;
            var query = new MapQuery { Ordered = ordered, From = next, Wait = true };
            await fleet.Until(
                "a page", async () => (page = await Lepton.ReadMapAsync(_job, query, cancel)) is not null, cancel);
            foreach (var range in page!.Ranges)
            {
                foreach (var line in await Lines(range))
                {
                    var result = JsonNode.Parse(line)!;
                    var index = (int)result["index"]!;
                    if (seen[index]) twice++;
                    else if ((int?)result["result"] == 2 * index && (!ordered || index == right)) right++;
                    seen[index] = true;
                }
            }

            (next, hasEnded) = (page.Next, page.Ended);
        }

        return (items - right, twice);
    }

    private async Task<string[]> Lines(MapRange range)
    {
        string[] lines = [];
        await fleet.Until($"the results from {range.First}", async () =>
        {
            using var reader = new StreamReader(await Lepton.OpenMapRangeAsync(_job, range.First, null, cancel));
            lines = (await reader.ReadToEndAsync(cancel)).Split('\n', StringSplitOptions.RemoveEmptyEntries);
            return true;
        }, cancel);
        return lines;
    }
}
