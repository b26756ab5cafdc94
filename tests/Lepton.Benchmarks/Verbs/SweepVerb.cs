using System.CommandLine;
using Lepton.Benchmarks.Sweeps;
using Lepton.Model;

namespace Lepton.Benchmarks.Verbs;

/// <summary><c>sweep</c>: how many epochs early stopping saves, and how often it keeps one of the best runs.</summary>
internal static class SweepVerb
{
    public static Command Create()
    {
        var seeds = new Option<int>("--seeds") { DefaultValueFactory = _ => 1000 }.AtLeast(1, 100_000);
        var runs = new Option<int>("--runs") { DefaultValueFactory = _ => 40 }.AtLeast(4);
        var minSteps = new Option<int>("--min-steps") { DefaultValueFactory = _ => 1 }.AtLeast(1);
        var reduction = new Option<int>("--reduction") { DefaultValueFactory = _ => 3 }.AtLeast(2);
        var file = new Option<string>("--curves")
        {
            DefaultValueFactory = _ => Path.Combine(AppContext.BaseDirectory, "Sweeps", "curves.csv"),
            Description = "a table as Sweeps/make_curves.py prints it",
        };
        var python = new Option<string?>("--optuna") { Description = "a Python with Optuna: measures its pruner too" };
        var command = new Command("sweep", "Early stopping on recorded learning curves")
        {
            seeds, runs, minSteps, reduction, file, python,
        };
        command.SetAction(parse =>
        {
            var (curves, size) = (SweepReplay.ReadCurves(parse.GetValue(file)!), parse.GetValue(runs));
            if (size > curves.Length) throw new UsageException($"--runs is {size}; there are {curves.Length} curves.");
            var rule = new EarlyStopping(
                SweepReplay.Metric, false, parse.GetValue(minSteps), parse.GetValue(reduction), curves[0].Length);
            var sweeps = Enumerable.Range(1, parse.GetValue(seeds))
                .Select(seed => SweepReplay.Draw(curves, size, seed)).ToArray();
            Print("lepton", rule, sweeps, [.. sweeps.Select(sweep => SweepReplay.Epochs(sweep, rule))]);
            if (parse.GetValue(python) is not { } program) return 0;
            var optuna = OptunaReplay.Run(program, sweeps, rule);
            Print($"optuna {optuna.Version}", rule, sweeps, optuna.Epochs);
            return 0;
        });
        return command;
    }

    private static void Print(string pruner, EarlyStopping rule, double[][][] sweeps, int[][] epochs)
    {
        var ranks = sweeps.Zip(epochs, SweepReplay.RankOfWinner).ToList();
        Share("epochs_ratio", epochs.Average(sweep => sweep.Average()) / sweeps[0][0].Length);
        Share("winner_in_top3", ranks.Average(rank => rank <= 3 ? 1.0 : 0));
        Share("winner_is_best", ranks.Average(rank => rank == 1 ? 1.0 : 0));

        void Share(string metric, double value) => Figure.Print(
            "sweep",
            metric,
            value,
            "ratio",
            ("pruner", pruner),
            ("seeds", sweeps.Length),
            ("runs", sweeps[0].Length),
            ("epochs", rule.MaxSteps),
            ("min_steps", rule.MinSteps),
            ("reduction", rule.Reduction));
    }
}
