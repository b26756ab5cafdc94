using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using Lepton.Simulation;
using Lepton.Simulation.Reports;

namespace Lepton.Cli.Commands;

/// <summary>
/// <c>lepton simulate faults --seeds 1..200</c>: runs the product's own machines in a faked world full of faults and checks the rules that
/// must always hold. Needs no server. Exit code 1 when a rule was broken.
/// </summary>
internal static class SimulateCommand
{
    private const int MostSeeds = 1_000_000;

    public static Command Create(Runner runner)
    {
        var command = new Command("simulate", "Run the scheduler in a simulated world.");
        command.Subcommands.Add(Faults(runner));
        command.Subcommands.Add(SimulatePlanCommand.Create(runner));
        return command;
    }

    private static Command Faults(Runner runner)
    {
        var seeds = new Option<int[]>("--seeds")
        {
            Description = "Seeds, each a world of its own: 1..200, or 7, or 1..20,42. Default: 1..200.",
            HelpName = "SEEDS",
            CustomParser = Seeds,
        };
        var usual = new SimulationOptions().StepsAtLeast;
        var steps = Arguments.Number("--steps", $"Steps of a seed before faults end and everything must come to rest. Default: {usual}.", 1);
        var hashes = new Option<bool>("--hashes") { Description = "Print only each seed with the hash of all that happened in it, to compare two versions." };
        var services = new Option<bool>("--services") { Description = "Also create, update and remove services." };
        var budgets = new Option<bool>("--budgets")
        {
            Description = "Give every world a ledger and budgets. Default: a third of them.",
        };
        var pools = new Option<bool>("--pools")
        {
            Description = "Give every world node pools, whose provider fails and takes spot machines back.",
        };
        var buddies = new Option<bool>("--buddies")
        {
            Description = "Give every world buddies, and lose, cut off and evacuate regions. Default: half of them.",
        };
        var all = new Option<bool>("--all")
        {
            Description = "Give every world all features: pools, spot, budgets, services, buddies, set-ups, "
                + "evacuations and maps.",
        };
        var command = new Command("faults", "Crash, cut and delay everything, and check that no rule is ever broken.")
        {
            seeds, steps, hashes, services, buddies, budgets, pools, all,
        };
        runner.Bind(command, (parsed, context) =>
        {
            if (context.Print.Asked is { } asked && !context.Print.ForPeople)
            {
                throw new UsageException($"simulate writes a report; -o {asked.ToString().ToLowerInvariant()} is not offered here.", "Leave -o out; the exit code is 1 when a rule was broken.");
            }

            var options = new SimulationOptions
            {
                Seeds = parsed.GetValue(seeds) is [_, ..] given ? [.. given] : new SimulationOptions().Seeds,
                StepsAtLeast = parsed.GetValue(steps) ?? usual,
                WithServices = parsed.GetValue(services),
                WithBuddies = parsed.GetValue(buddies) ? true : null,
                WithBudgets = parsed.GetValue(budgets) ? true : null,
                WithPools = parsed.GetValue(pools),
                WithAll = parsed.GetValue(all),
            };
            return Task.FromResult(parsed.GetValue(hashes) ? Hashes(context, options) : Run(context, options));
        });
        return command;
    }

    private static int Run(CommandContext context, SimulationOptions options)
    {
        var results = new List<SeedResult>();
        foreach (var result in Results(context, options))
        {
            results.Add(result);
            context.Print.Line(FaultReport.Line(result));
            if (!result.Clean) context.Terminal.Out.Write(FaultReport.Violations(result));
            context.Terminal.Out.Flush();
        }

        context.Terminal.Out.Write(FaultReport.Summary(results));
        return results.All(r => r.Clean) ? ExitCodes.Done : ExitCodes.Failure;
    }

    /// <summary>Nothing but seeds and hashes on standard output, so that the files of two versions differ only where the versions do.</summary>
    private static int Hashes(CommandContext context, SimulationOptions options)
    {
        var clean = true;
        foreach (var result in Results(context, options))
        {
            context.Terminal.Out.Write(FaultReport.HashLine(result) + "\n");
            context.Terminal.Out.Flush();
            if (result.Clean) continue;
            clean = false;
            context.Terminal.Error.Write(FaultReport.Violations(result));
        }

        return clean ? ExitCodes.Done : ExitCodes.Failure;
    }

    /// <summary>Seeds run on all cores; their results come in order.</summary>
    private static ParallelQuery<SeedResult> Results(CommandContext context, SimulationOptions options) => options.Seeds.AsParallel().AsOrdered()
        .WithCancellation(context.Cancel)
        .WithDegreeOfParallelism(Math.Min(Environment.ProcessorCount, 64))
        .WithMergeOptions(ParallelMergeOptions.NotBuffered)
        .Select(seed => FaultSimulation.RunSeed(seed, options));

    private static int[]? Seeds(ArgumentResult result)
    {
        var seeds = new List<int>();
        foreach (var part in result.Tokens[0].Value.Split(','))
        {
            var ends = part.Split("..");
            if (ends.Length > 2 || !Number(ends[0], out var first) || !Number(ends[^1], out var last) || last < first || seeds.Count + (last - (long)first) >= MostSeeds)
            {
                result.AddError(
                    $"'{part}' is not a range of seeds. For example 1..200; at most {MostSeeds:N0} seeds from 0 on.");
                return null;
            }

            seeds.AddRange(Enumerable.Range(first, last - first + 1));
        }

        return [.. seeds];
    }

    private static bool Number(string text, out int number) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number);
}
