using System.CommandLine;
using System.Text.Json.Nodes;
using Lepton.Benchmarks.Silos;
using Lepton.Benchmarks.Training;
using Lepton.Client;

namespace Lepton.Benchmarks.Verbs;

/// <summary><c>training</c>: a real PyTorch gang through faults, against an undisturbed run.</summary>
internal static class TrainingVerb
{
    private const string Name = "training";

    private static readonly Option<string?> s_torch = new("--torch")
    {
        Description = "an environment with bin/torchrun; default: the one on PATH, or one that micromamba installs",
    };

    private static readonly Option<FaultKind[]> s_faults = new("--faults")
    {
        DefaultValueFactory = _ => Faults.Twenty, AllowMultipleArgumentsPerToken = true,
        Description = "the faults, in order",
    };

    public static Command Create()
    {
        var command = new Command(Name, "A PyTorch gang through 20 faults, against an undisturbed run")
        {
            s_torch, s_faults,
        };
        command.SetAction(async (parse, cancel) =>
        {
            var torchrun = await TorchEnvironment.Torchrun(parse.GetValue(s_torch));
            var faults = parse.GetRequiredValue(s_faults);
            if (faults.Contains(FaultKind.Disk) && !SmallDisks.AreAvailable)
            {
                if (await SmallDisks.RunInNamespace(cancel) is { } exitCode) return exitCode;
                await Console.Error.WriteLineAsync(
                    "This machine allows no mount namespace, so no disk is filled.", CancellationToken.None);
                faults = Array.FindAll(faults, kind => kind != FaultKind.Disk);
            }

            return await Measure(torchrun, faults, cancel) ? 0 : 1;
        });
        return command;
    }

    private static async Task<bool> Measure(string torchrun, FaultKind[] kinds, CancellationToken cancel)
    {
        await using var region = await OneRegion.Start(1, agents: 0, slots: 0, null, without: 0, cancel);
        await using var disks = new SmallDisks();
        for (var agent = 0; agent < TrainingRun.Ranks; agent++)
        {
            if (SmallDisks.AreAvailable) await disks.Mount(region.PathOf($"agent-{agent}"));
            region.AddAgent(agent, silo: 0, slots: 4);
        }

        await using var run = new TrainingRun(region, "disturbed", cancel);
        await using var reference = new TrainingRun(region, "undisturbed", cancel);
        var results = new List<FaultResult>();
        List<string> weights;
        try
        {
            await run.Submit(torchrun);
            await run.UntilSaved();
            foreach (var kind in kinds)
            {
                var rank = results.Count(earlier => earlier.Kind == kind) % TrainingRun.Ranks;
                results.Add(await new Faults(region, run, cancel).Cause(kind, rank));
                await Console.Error.WriteLineAsync(
                    $"{results.Count} of {kinds.Length}, rank {rank}: {results[^1]}", CancellationToken.None);
            }

            run.EndAt(run.StateOf(0).Step + 20);
            weights = await run.Weights();
        }
        catch (TrainingFailedException failure)
        {
            await Console.Error.WriteLineAsync(
                $"{region.Logs}\nThe training has failed. {failure.Message}", CancellationToken.None);
            Figure.Print(Name, "runs_failed", 1, "", ("faults", results.Count));
            return false;
        }

        reference.EndAt(run.StateOf(0).Step);
        await reference.Submit(torchrun);
        var expected = await reference.Weights();
        var differing = expected.Where((weight, index) => weight != weights.ElementAtOrDefault(index)).Count();
        var counts = new JsonObject();
        foreach (var (kind, count) in kinds.CountBy(kind => kind)) counts[$"{kind}".ToLowerInvariant()] = count;
        Figure.Print(Name, "runs_failed", 0, "", ("faults", results.Count), ("kinds", counts));
        Figure.Print(Name, "weights_differ", differing, "", ("weights", expected.Count));
        PrintMedian("crash_to_restart_ms", results.Where(one => one.Kind == FaultKind.Kill).Select(r => r.RestartMs));
        PrintMedian("hang_to_end_ms", results.Where(one => one.Kind == FaultKind.Hang).Select(r => r.EndMs));
        Figure.Print(Name, "steps_redone", results.Sum(one => one.StepsRedone), "", ("steps", run.StateOf(0).Step));
        return await PrintGoodput(region.Clients[0], run.Job, cancel) && differing == 0;
    }

    private static void PrintMedian(string metric, IEnumerable<double?> times)
    {
        if (times.OfType<double>().Order().ToList() is not [.., var longest] sorted) return;
        Figure.Print(Name, metric, sorted[sorted.Count / 2], "ms", ("max", longest), ("samples", sorted.Count));
    }

    /// <summary>Returns whether the parts add up to the time from the submit to the end of the job.</summary>
    private static async Task<bool> PrintGoodput(HttpLepton lepton, string id, CancellationToken cancel)
    {
        var (job, time) = (await lepton.GetJobAsync(id, cancel), await lepton.GetGoodputAsync(id, null, cancel));
        (string Name, JsonNode? Seconds)[] parts =
        [
            ("kept_s", time.KeptSeconds), ("redone_s", time.RedoneSeconds), ("starting_s", time.StartingSeconds),
            ("stalled_s", time.StalledSeconds), ("paused_s", time.PausedSeconds), ("waiting_s", time.WaitingSeconds),
        ];
        var wall = (job.EndedAt!.Value - job.SubmittedAt).TotalSeconds;
        var unaccounted = wall - parts.Sum(part => (double)part.Seconds!);
        Figure.Print(Name, "goodput", time.Ratio, "", [.. parts, ("wall_s", wall)]);
        Figure.Print(Name, "unaccounted_seconds", Math.Round(unaccounted, 3), "s");
        return Math.Abs(unaccounted) <= Math.Max(1, wall / 100);
    }
}
