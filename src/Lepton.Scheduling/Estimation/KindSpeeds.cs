using Lepton.Model;

namespace Lepton.Scheduling.Estimation;

/// <summary>Predicts the rates of one kind of job from the samples of all regions.</summary>
internal sealed class KindSpeeds
{
    /// <summary>Between measurements, rate ~ width^0.8 × nodes^-0.15.</summary>
    private const double WidthExponent = 0.8, NodesExponent = -0.15;

    private readonly ModelFactors _factors;
    private readonly Measurement[] _rates;

    public KindSpeeds(SpeedRow row, ModelFactors factors)
    {
        (Row, _factors) = (row, factors);
        foreach (var sample in row.Samples)
        {
            HasSteps |= !sample.IsRunTime;
            Startup = sample.Startup ?? Startup;
            StatedRun = sample.StatedRun ?? StatedRun;
        }

        var runs = Means(ofRunTimes: true);
        _rates = HasSteps ? Means(ofRunTimes: false) : runs;
        var length = HasSteps
            ? runs.Join(_rates, run => run.On, rate => rate.On, (run, rate) => (double?)rate.Level - run.Level)
                .Average()
            : 0;
        Length = length is { } known ? Math.Exp(known) : null;
        var models = _rates.GroupBy(one => one.On.Model, StringComparer.OrdinalIgnoreCase).ToList();
        Models = [.. models.Select(model => model.Key)];
        Comparisons = models.Count == 1 ? [] :
        [
            .. from a in models
               from b in models
               where a != b
               let gain = a.Average(one => one.Level) - b.Average(one => one.Level)
               select new ModelComparison(a.Key, b.Key, gain, (double)a.Count() * b.Count() / _rates.Length),
        ];
    }

    public SpeedRow Row { get; }

    /// <summary>Whether rates are steps a second. Otherwise they are runs a second.</summary>
    public bool HasSteps { get; }

    /// <summary>The work of a typical run, in the unit of the rates; null if none has ended.</summary>
    public double? Length { get; }

    /// <summary>The <c>estimate.runtime</c> of a run of that length.</summary>
    public TimeSpan? StatedRun { get; }

    /// <summary>The newest time to the first step.</summary>
    public TimeSpan? Startup { get; }

    /// <summary>The models that were measured.</summary>
    public string[] Models { get; }

    public ModelComparison[] Comparisons { get; }

    public static double LogScaling(Allocation on) =>
        (WidthExponent * Math.Log(on.Width)) + (NodesExponent * Math.Log(on.Nodes));

    /// <summary>Predicts the rate on a model from the measurement that is nearest in width and nodes.</summary>
    public SpeedEstimate Predict(string model, Allocation size)
    {
        var (nearest, least, runs) = (_rates[0], double.MaxValue, 0);
        var (width, nodes) = (Math.Log(size.Width), Math.Log(size.Nodes));
        foreach (var one in _rates)
        {
            var isSame = string.Equals(one.On.Model, model, StringComparison.OrdinalIgnoreCase);
            var distance = (isSame ? 0 : 100) + Math.Abs(one.LogWidth - width) + Math.Abs(one.LogNodes - nodes);
            if (distance < least) (nearest, least) = (one, distance);
            if (isSame) runs += one.Runs;
        }

        var log = nearest.Level + (WidthExponent * width) + (NodesExponent * nodes);
        if (width > nearest.LogWidth) log += (width - nearest.LogWidth) * ShortfallAt(nearest);
        if (runs > 0) return new(Math.Exp(log), SpeedBasis.Measured, runs);
        return _factors.Ratio(model, nearest.On.Model) is { } ratio
            ? new(Math.Exp(log) * ratio, SpeedBasis.Inferred)
            : new(Math.Exp(log) * (_factors.Of(model) ?? 1) / (_factors.Of(nearest.On.Model) ?? 1), SpeedBasis.Unknown);
    }

    private static int Weight(SpeedSample sample) => Math.Min(SpeedRows.Memory, sample.Runs);

    private Measurement[] Means(bool ofRunTimes) =>
    [
        .. from sample in Row.Samples
           where sample.IsRunTime == ofRunTimes
           group sample by sample.On into same
           orderby same.Key.Width, same.Key.Nodes
           let logRate = same.Sum(one => Weight(one) * one.LogRateAt(StatedRun)) / same.Sum(Weight)
           select new Measurement(same.Key, logRate - LogScaling(same.Key), same.Sum(one => one.Runs)),
    ];

    /// <summary>The measured exponent of width up to a measurement, less the assumed one; at most 0.</summary>
    private double ShortfallAt(Measurement wide)
    {
        Measurement? narrow = null;
        foreach (var one in _rates)
        {
            if (one.On.Model != wide.On.Model || one.On.Width * 2 > wide.On.Width) continue;
            if (narrow is null || one.On.Width > narrow.On.Width) narrow = one;
        }

        if (narrow is null) return 0;
        return Math.Clamp((wide.Level - narrow.Level) / (wide.LogWidth - narrow.LogWidth), -WidthExponent, 0);
    }

    /// <param name="Level">The logarithm of the rate without the assumed scaling.</param>
    private sealed record Measurement(Allocation On, double Level, int Runs)
    {
        public double LogWidth { get; } = Math.Log(On.Width);

        public double LogNodes { get; } = Math.Log(On.Nodes);
    }
}
