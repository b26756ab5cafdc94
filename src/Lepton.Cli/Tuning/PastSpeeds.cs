using Lepton.Simulation.Replaying;

namespace Lepton.Cli.Tuning;

/// <summary>The relative speed of one kind of job by model and width, as its recorded runs show it.</summary>
internal sealed class PastSpeeds
{
    /// <summary>Run times also differ by the size of the work, so fewer runs say nothing about a model.</summary>
    private const int MinimumRuns = 3;

    /// <summary>The speed is assumed to grow with this power of the width, beyond what was recorded.</summary>
    private const double Scaling = 0.8;

    private readonly List<(ModelWidth On, double LogRate)> _measured;

    public PastSpeeds(IEnumerable<PastRun> runs)
    {
        var leaders = runs.Where(run => run.IsLeader).Distinct().ToList();
        var hasSteps = leaders.Exists(run => run.StepRate is not null);
        _measured =
        [
            .. leaders.Select(run => hasSteps ? run.StepRate : run.RunRate).OfType<(ModelWidth On, double Rate)>()
                .GroupBy(sample => sample.On, sample => Math.Log(sample.Rate))
                .Where(rates => hasSteps || rates.Count() >= MinimumRuns)
                .Select(rates => (rates.Key, rates.Average())),
        ];
    }

    /// <summary>The nearest recorded width counts. A model without runs has the mean speed of the others.</summary>
    public double Of(ModelWidth on)
    {
        if (_measured.Count == 0) return Math.Pow(on.Width, Scaling);
        var same = _measured.FindAll(one => one.On.Model == on.Model);
        var nearest = (same.Count > 0 ? same : _measured)
            .GroupBy(one => Math.Log(on.Width / one.On.Width)).MinBy(width => Math.Abs(width.Key))!;
        return Math.Exp(nearest.Average(one => one.LogRate) + (Scaling * nearest.Key));
    }
}
