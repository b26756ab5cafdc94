using System.Text.Json;
using Lepton.Benchmarks;
using Lepton.Benchmarks.Sweeps;
using Lepton.Benchmarks.Verbs;

namespace Lepton.Scheduling.Tests.Sweeps;

/// <summary>The verb prints to the console, so nothing runs beside these tests.</summary>
[CollectionDefinition(DisableParallelization = true)]
[Collection(typeof(SweepBenchmarkTests))]
public sealed class SweepBenchmarkTests
{
    [Fact]
    public void Early_stopping_meets_its_aims_on_the_recorded_curves()
    {
        var figures = Run("--seeds", "300", "--min-steps", "2");
        Assert.InRange(figures["epochs_ratio"], 0.1, 0.35);
        Assert.InRange(figures["winner_in_top3"], 0.9, 1);
    }

    [Fact]
    public void Without_a_rung_all_epochs_run_and_the_best_wins() =>
        Assert.Equal([1.0, 1, 1], Run("--seeds", "3", "--min-steps", "30").Values);

    [Fact]
    public void A_run_that_was_stopped_cannot_win() =>
        Assert.Equal(2, SweepReplay.RankOfWinner([[9, 1], [5, 2], [5, 3]], [1, 2, 2]));

    [Fact]
    public void More_runs_than_curves_are_refused() => Assert.Throws<UsageException>(() => Run("--runs", "301"));

    private static Dictionary<string, double> Run(params string[] arguments)
    {
        using var printed = new StringWriter();
        var console = Console.Out;
        Console.SetOut(printed);
        try
        {
            var parsed = SweepVerb.Create().Parse(arguments);
            Assert.Equal(0, parsed.Invoke(new() { EnableDefaultExceptionHandler = false }));
        }
        finally
        {
            Console.SetOut(console);
        }

        return printed.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => JsonElement.Parse(line))
            .ToDictionary(line => $"{line.GetProperty("metric")}", line => line.GetProperty("value").GetDouble());
    }
}
