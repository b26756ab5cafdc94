using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using Lepton.Benchmarks.EndToEnd;
using Lepton.Client;

namespace Lepton.Benchmarks.Verbs;

/// <summary>
/// <c>planning</c>: from submit to start while the coordinator looks for better placements without a pause, and while
/// it does not, in turns.
/// </summary>
internal static class PlanningVerb
{
    private const int Slots = 250;

    /// <summary>Tasks that run in each region meanwhile: what could be moved.</summary>
    private const int Running = 200;

    /// <summary>Estimates differ, so that the coordinator has many kinds of work to look at.</summary>
    private const int Kinds = 20;

    private const int WarmStarts = 300;
    private static readonly Option<int> Rounds = new Option<int>("--rounds")
    {
        DefaultValueFactory = _ => 3, Description = "windows of each kind",
    }.AtLeast(1);

    private static readonly Option<int> Samples = new Option<int>("--samples")
    {
        DefaultValueFactory = _ => 1_000, Description = "starts in each window",
    }.AtLeast(100);

    public static Command Create()
    {
        var command = new Command("planning", "Submit to start while the coordinator plans") { Rounds, Samples };
        command.SetAction(Run);
        return command;
    }

    private static async Task<int> Run(ParseResult parse, CancellationToken cancel)
    {
        var (rounds, samples) = (parse.GetValue(Rounds), parse.GetValue(Samples));
        await using var fleet = await BenchFleet.Start(Slots, cancel: cancel);
        await Fill(fleet, cancel);
        await Starts(fleet, WarmStarts, cancel);
        var (idle, planning, passes) = (new List<double>(), new List<double>(), 0);
        for (var round = 0; round < rounds; round++)
        {
            idle.AddRange(await Starts(fleet, samples, cancel));
            using var over = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            var looks = Look(fleet, over.Token);
            planning.AddRange(await Starts(fleet, samples, cancel));
            await over.CancelAsync();
            passes += await looks;
            await Console.Error.WriteLineAsync($"round {round + 1}: {passes} looks so far", CancellationToken.None);
        }

        idle.Sort();
        planning.Sort();
        foreach (var (name, share) in new[] { ("p50", 0.5), ("p99", 0.99) })
        {
            var (without, with) = (idle[(int)(idle.Count * share)], planning[(int)(planning.Count * share)]);
            Print($"start_{name}_ms_planning", with, "ms");
            Print($"start_{name}_ratio", with / without, "");
        }

        return 0;

        void Print(string metric, double value, string unit) => Figure.Print(
            "planning", metric, value, unit,
            ("rounds", rounds), ("samples", samples), ("looks", passes), ("running", Running * fleet.Regions.Count),
            ("regions", fleet.Regions.Count), ("load", ProcessTimes.Load()),
            ("how", "one start at a time; windows with looks one after the other and windows without take turns"));
    }

    private static async Task Fill(BenchFleet fleet, CancellationToken cancel)
    {
        var names = new JsonArray([.. fleet.Regions.Select(region => (JsonNode)region.Plan.Region.Value)]);
        foreach (var region in fleet.Regions)
        {
            for (var kind = 0; kind < Kinds; kind++)
            {
                var spec = JsonNode.Parse(EndToEnd.Specs.Of("long", Running / Kinds, "sleep", "1d"))!;
                spec["estimate"] = new JsonObject
                {
                    ["runtime"] = string.Create(CultureInfo.InvariantCulture, $"{kind + 1}h"),
                };
                spec["placement"] = new JsonObject { ["regions"] = names.DeepClone() };
                await region.Lepton.SubmitAsync(spec.ToJsonString(), new SubmitOptions(), cancel);
            }
        }

        var running = new TaskFilter { States = ["Running"], Limit = 1 };
        while ((await fleet.Lepton.ListTasksAsync(running, cancel)).Total < Running * fleet.Regions.Count)
        {
            await Task.Delay(200, cancel);
        }
    }

    private static async Task<List<double>> Starts(BenchFleet fleet, int count, CancellationToken cancel)
    {
        var took = new List<double>(count);
        for (var i = 0; i < count; i++)
        {
            took.Add(await Measures.SubmitToStart(fleet.Regions[i % fleet.Regions.Count], cancel));
        }

        return took;
    }

    /// <summary>One look after the other; nothing is moved.</summary>
    private static async Task<int> Look(BenchFleet fleet, CancellationToken over)
    {
        for (var looks = 0; ; looks++)
        {
            try
            {
                var pass = await fleet.Lepton.RebalanceAsync(apply: false, over);
                if (looks == 0) await Console.Error.WriteLineAsync(pass.Found, CancellationToken.None);
            }
            catch (Exception) when (over.IsCancellationRequested)
            {
                return looks;
            }
        }
    }
}
