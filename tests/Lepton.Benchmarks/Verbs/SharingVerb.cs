using System.CommandLine;
using System.Text.Json.Nodes;
using Lepton.Benchmarks.Sharing;

namespace Lepton.Benchmarks.Verbs;

/// <summary><c>sharing</c>: scenarios of quotas and preemption, and one large reclaim, in virtual time.</summary>
internal static class SharingVerb
{
    private static readonly Option<FileInfo?> s_scenarios =
        new("--scenarios") { Description = "A file with one scenario on each line, in JSON" };

    private static readonly Option<int> s_nodes = new("--nodes")
    {
        DefaultValueFactory = _ => 1000,
        Description = "The nodes of the large reclaim, which grows with them; 0 leaves it out",
    };

    private static readonly Option<string?> s_seeds =
        new("--seeds") { Description = "Checks the random worlds of seeds such as 1..1000,70164 instead" };

    private static readonly Option<string> s_worlds = new("--worlds")
    {
        DefaultValueFactory = _ => "region,fleet,mixed",
        Description = "The worlds of each seed",
    };

    private static readonly Option<FileInfo?> s_record =
        new("--record") { Description = "Writes a hash of each world's decisions to this file" };

    private static readonly Option<int[]> s_dump = new("--dump")
    {
        AllowMultipleArgumentsPerToken = true,
        Description = "Prints the runs and holds of each world after the last pass before these seconds",
    };

    public static Command Create()
    {
        var command = new Command("sharing", "Quotas, priorities and preemption between queues")
        {
            s_scenarios, s_nodes, s_seeds, s_worlds, s_record, s_dump,
        };
        command.SetAction(parse =>
        {
            if (parse.GetValue(s_seeds) is { } seeds)
            {
                var sweep = new SeedSweep(seeds, parse.GetValue(s_worlds)!);
                return parse.GetValue(s_dump) is [_, ..] at ? sweep.Dump(at) : sweep.Check(parse.GetValue(s_record));
            }

            if (parse.GetValue(s_scenarios) is { } file) RunScenarios(file);
            if (parse.GetValue(s_nodes) is > 0 and var nodes) RunReclaims(nodes);
            return 0;
        });
        return command;
    }

    private static void RunScenarios(FileInfo file)
    {
        if (!file.Exists) throw new UsageException($"There is no file {file}.");
        var scenarios = File.ReadLines(file.FullName).Where(line => !string.IsNullOrWhiteSpace(line))
            .Select(line => new Scenario(JsonNode.Parse(line)!));
        foreach (var group in
            scenarios.GroupBy(scenario => scenario.Verdict).OrderBy(group => group.Key, StringComparer.Ordinal))
        {
            var differing = new JsonArray();
            foreach (var scenario in group)
            {
                if (new ScenarioRun(scenario).Differences().ToList() is not [_, ..] differences) continue;
                differing.Add(scenario.Id);
                Console.Error.WriteLine($"{scenario.Id} ({group.Key}): {string.Join("; ", differences)}");
            }

            Figure.Print("sharing", "cases", group.Count(), "cases", ("verdict", group.Key));
            Figure.Print("sharing", "differing", differing.Count, "cases", ("verdict", group.Key), ("ids", differing));
        }
    }

    private static void RunReclaims(int nodes)
    {
        var (gpus, waiting) = (Math.Max(1, nodes * 128 / 1000) * LargeReclaim.GpusPerNode, Math.Max(1000, nodes * 10));
        foreach (var isGang in (bool[])[false, true])
        {
            var (seconds, victims, cpu) = LargeReclaim.Run(nodes, gpus, waiting, isGang);
            Figure.Print(
                "sharing", "reclaim_seconds", seconds, "s", ("owner", isGang ? "gang" : "array"), ("nodes", nodes),
                ("gpus", gpus), ("waiting", waiting), ("grace_seconds", LargeReclaim.Grace.TotalSeconds),
                ("victims", victims), ("cpu_seconds", Math.Round(cpu, 1)));
        }
    }
}
