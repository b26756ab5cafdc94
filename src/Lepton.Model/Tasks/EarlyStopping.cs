using Orleans;

namespace Lepton.Model;

/// <summary>Successive halving: at each rung only the best part of a group's tasks goes on.</summary>
/// <param name="MinSteps">The step of the first rung. Each further rung lies <paramref name="Reduction"/> times as far.
/// </param>
/// <param name="MaxSteps">No rung lies at or behind this step; null: rungs have no end.</param>
[GenerateSerializer, Immutable, Alias("EarlyStopping")]
public sealed record EarlyStopping(
    [property: Id(0)] string Metric,
    [property: Id(1)] bool Maximize,
    [property: Id(2)] long MinSteps,
    [property: Id(3)] int Reduction,
    [property: Id(4)] long? MaxSteps)
{
    /// <summary>The score of a value that is not finite.</summary>
    internal const double Diverged = double.MaxValue;

    /// <summary>The step of a rung; null: there is no such rung.</summary>
    internal long? StepOf(int rung)
    {
        var step = MinSteps * Math.Pow(Reduction, rung);
        return step < (MaxSteps ?? 1L << 53) ? (long)step : null;
    }

    /// <summary>A lower score is better, whichever way the metric goes.</summary>
    internal double ScoreOf(double value) => !double.IsFinite(value) ? Diverged : Maximize ? -value : value;

    internal double ValueOf(double score) => Maximize ? -score : score;
}
