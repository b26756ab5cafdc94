using System.CommandLine;
using Lepton.Benchmarks.Backlogs;
using Lepton.Benchmarks.EndToEnd;

namespace Lepton.Benchmarks.Verbs;

/// <summary><c>backlog</c>: whether tasks start as fast from a long queue as from a short one, and whether the region answers meanwhile.</summary>
internal static class BacklogVerb
{
    private const int Short = 1_000;

    private static readonly Option<int> Jobs = new Option<int>("--jobs") { DefaultValueFactory = _ => 20_000, Description = "jobs of one task in the long queue" }.AtLeast(Short);
    private static readonly Option<int> Slots = new Option<int>("--slots") { DefaultValueFactory = _ => 128, Description = "tasks that the node has room for" }.AtLeast(1);
    private static readonly Option<int> Nodes = new Option<int>("--nodes") { DefaultValueFactory = _ => 1_000, Description = "of the region's machine alone, at least 10; 0: it is not measured" }.AtLeast(0);
    private static readonly Option<int> Starts = new Option<int>("--starts") { DefaultValueFactory = _ => 500, Description = "timed in each round of the machine alone" }.AtLeast(1);
    private static readonly Option<bool> MachineOnly = new("--machine-only") { Description = "no silo" };
    private static readonly Option<int> Rounds = new Option<int>("--rounds") { DefaultValueFactory = _ => 15, Description = "of each queue, in turns; the medians are compared" }.AtLeast(1);

    public static Command Create()
    {
        var command = new Command("backlog", "Starts from a long queue of single jobs against a short one, on a real silo") { Jobs, Slots, Rounds, Nodes, Starts, MachineOnly };
        command.SetAction(Run);
        return command;
    }

    private static async Task<int> Run(ParseResult parse, CancellationToken cancel)
    {
        var (jobs, slots, rounds) = (parse.GetValue(Jobs), parse.GetValue(Slots), parse.GetValue(Rounds));
        if (parse.GetValue(Nodes) is > 0 and var nodes) Machine(nodes, jobs, rounds, parse.GetValue(Starts));
        if (parse.GetValue(MachineOnly)) return 0;
        await using var few = await SiloBacklog.Start(slots, Short);
        await using var many = await SiloBacklog.Start(slots, jobs);
        var (fromFew, fromMany) = (new List<double>(), new List<double>());
        for (var round = -1; round < rounds; round++)
        {
            var (a, b) = (await few.Round(Short - slots), await many.Round(Short - slots));
            await Console.Error.WriteLineAsync($"{(round < 0 ? "warm-up" : $"round {round + 1}")}: {a:0} starts/s from {Short}, {b:0} from {jobs}", CancellationToken.None);
            if (round < 0) continue;
            fromFew.Add(a);
            fromMany.Add(b);
        }

        var answers = many.Answers.Order().ToList();
        Print("starts_per_second_short", Median(fromFew), "1/s");
        Print("starts_per_second_long", Median(fromMany), "1/s");
        Print("starts_ratio", Median(fromMany) / Median(fromFew), "");
        Print("region_answer_p99_ms", answers[(int)((answers.Count - 1) * 0.99)], "ms");
        Print("silo_mib", many.ResidentMib(), "MiB");
        return 0;

        void Print(string metric, double value, string unit) => Figure.Print(
            "backlog", metric, value, unit,
            ("jobs", jobs), ("short", Short), ("slots", slots), ("rounds", rounds), ("answers", answers.Count), ("load", ProcessTimes.Load()),
            ("how", "two silos, each with one node; its queue is full at the start of each round, whose first starts are timed; in turns"));
    }

    private static void Machine(int nodes, int jobs, int rounds, int starts)
    {
        var (fromFew, fromMany) = (new List<double>(), new List<double>());
        for (var round = 0; round <= rounds; round++)
        {
            var (a, b) = (MachineBacklog.StartsPerCpuSecond(nodes, Short, starts, 1), MachineBacklog.StartsPerCpuSecond(nodes, jobs, starts, 1));
            Console.Error.WriteLine($"machine, {(round == 0 ? "warm-up" : $"round {round}")}: {a:0} starts a CPU second from {Short}, {b:0} from {jobs}");
            if (round == 0) continue;
            fromFew.Add(a);
            fromMany.Add(b);
        }

        Figure.Print(
            "backlog", "machine_starts_ratio", Median(fromMany) / Median(fromFew), "",
            ("jobs", jobs), ("short", Short), ("nodes", nodes), ("starts", starts), ("rounds", rounds), ("starts_per_cpu_second", Median(fromMany)),
            ("how", "the region's machine alone, processor time, in turns; full nodes, many shapes, reservations and preemption"));
    }

    private static double Median(List<double> values) => values.Order().ElementAt(values.Count / 2);
}
