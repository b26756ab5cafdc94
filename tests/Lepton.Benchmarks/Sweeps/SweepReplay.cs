using System.Globalization;
using Lepton.Model;
using Lepton.Scheduling;
using Lepton.Scheduling.Sweeps;

namespace Lepton.Benchmarks.Sweeps;

/// <summary>Replays recorded learning curves under early stopping. A sweep is an array of curves.</summary>
internal static class SweepReplay
{
    public const string Metric = "val_loss";

    /// <summary>Reads the columns val_loss_1, val_loss_2 and so on; each row is one run.</summary>
    public static double[][] ReadCurves(string file)
    {
        if (!File.Exists(file)) throw new UsageException($"There is no file {file}.");
        var rows = File.ReadLines(file).Where(line => line.Length > 0).Select(line => line.Split(',')).ToList();
        var first = rows.Count < 2 ? -1 : Array.IndexOf(rows[0], $"{Metric}_1");
        if (first < 0) throw new UsageException($"{file} needs a column {Metric}_1 and a row for each run.");
        return [.. rows.Skip(1).Select((row, at) => row.Length == rows[0].Length
            ? Array.ConvertAll(row[first..], cell => Number(cell, at))
            : throw new UsageException($"{file}: run {at + 1} has {row.Length} of {rows[0].Length} columns."))];

        double Number(string cell, int at) =>
            double.TryParse(cell, CultureInfo.InvariantCulture, out var value) && double.IsFinite(value)
                ? value
                : throw new UsageException($"{file}: '{cell}' in run {at + 1} is not a finite number.");
    }

    /// <summary>Draws different curves, in the order in which their runs start.</summary>
    public static double[][] Draw(double[][] curves, int runs, int seed)
    {
        var chance = SeedStream.For((ulong)seed, "sweep");
        var left = curves.ToList();
        var sweep = new double[runs][];
        for (var run = 0; run < runs; run++)
        {
            var at = chance.Next(left.Count);
            sweep[run] = left[at];
            left.RemoveAt(at);
        }

        return sweep;
    }

    /// <summary>How many epochs each run gets. Runs reach each rung in the order of their start.</summary>
    public static int[] Epochs(double[][] sweep, EarlyStopping rule)
    {
        var halving = new SuccessiveHalving(rule);
        return [.. sweep.Select((curve, run) =>
        {
            var rungs = new RungScores(rule);
            for (var epoch = 1; epoch < curve.Length; epoch++)
            {
                var reached = rungs.Scores.Length;
                rungs.Take(Metric, curve[epoch - 1], epoch);
                if (rungs.Scores.Length > reached && halving.Judge(run, rungs.Scores) is not null) return epoch;
            }

            return curve.Length;
        })];
    }

    /// <summary>The rank, from 1, that the best of the finished runs has in the full sweep.</summary>
    public static int RankOfWinner(double[][] sweep, int[] epochs)
    {
        var winner = sweep.Where((curve, run) => epochs[run] == curve.Length).Min(curve => curve[^1]);
        return 1 + sweep.Count(curve => curve[^1] < winner);
    }
}
