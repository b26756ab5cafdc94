namespace Lepton.Scheduling.Estimation;

/// <summary>Where the speed of a kind of job on a model comes from, weakest first.</summary>
internal enum SpeedBasis
{
    /// <summary>The model is assumed to be of average speed.</summary>
    Unknown,

    /// <summary>Other kinds of job of the team have run on this model and on another.</summary>
    Inferred,

    /// <summary>The job spec states it.</summary>
    Stated,

    /// <summary>This kind of job has run on the model.</summary>
    Measured,
}

/// <summary>How fast work runs on an allocation.</summary>
/// <param name="Rate">Comparable only with other estimates for the same workload.</param>
/// <param name="Runs">The number of runs on this model that were measured.</param>
internal readonly record struct SpeedEstimate(double Rate, SpeedBasis Basis, int Runs = 0);
