using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Scheduling.Sweeps;

/// <summary>Finds one task's scores at the rungs: of each rung the first value at or behind its step.</summary>
internal sealed class RungScores(EarlyStopping rule)
{
    /// <summary>Any thread may read it.</summary>
    public ImmutableArray<double> Scores { get; private set; } = [];

    public void Take(string metric, double value, long step)
    {
        if (metric != rule.Metric) return;
        while (step >= rule.StepOf(Scores.Length)) Scores = Scores.Add(rule.ScoreOf(value));
    }

    /// <summary>The scores of earlier attempts stand, and a later attempt adds the rungs behind them.</summary>
    public static ImmutableArray<double> Merged(ImmutableArray<double> earlier, ImmutableArray<double> later) =>
        later.OrEmpty().Length <= earlier.OrEmpty().Length
            ? earlier
            : [.. earlier.OrEmpty(), .. later.Skip(earlier.OrEmpty().Length)];
}
