using Lepton.Model;

namespace Lepton.Scheduling.Queueing.Spot;

/// <summary>What is left of a task or gang, and of the money that was quoted for it.</summary>
/// <param name="Left">The run time from its newest checkpoint to its end.</param>
/// <param name="Doubt">The time that is kept back in case the estimate is too low.</param>
internal sealed record SpotWork(TimeSpan Left, TimeSpan Doubt = default)
{
    /// <summary>The part by which an estimate that no report confirms may be too low.</summary>
    private const double Error = 0.1;

    /// <summary>At most this part of the first slack is kept back, because that time is paid on demand.</summary>
    private const double MostOfSlack = 0.1;

    /// <summary>Null: it has no checkpoint.</summary>
    public RegionId? CheckpointIn { get; init; }

    /// <summary>Null: no ceiling binds it.</summary>
    public SpotFunds? Funds { get; init; }

    /// <summary>Spot nodes outside of pools could run it.</summary>
    public bool HasSpotNodes { get; init; }

    /// <summary>Other nodes outside of pools could run it.</summary>
    public bool HasOtherNodes { get; init; }

    /// <summary>Null: there is no estimate, or it is used up and the program reports no progress.</summary>
    /// <param name="reported">The time that is left by the program's own steps.</param>
    /// <param name="window">The time from its submit to its deadline.</param>
    /// <remarks>
    /// A report only raises the estimate, because its total may be that of one epoch. The policy's reserve covers
    /// the error of the work that is left, so the doubt grows with the work that is done.
    /// </remarks>
    public static SpotWork? Of(TimeSpan? estimate, TimeSpan kept, TimeSpan? reported, TimeSpan? window)
    {
        if (estimate - kept is not { } stated) return null;
        var left = reported > stated ? reported.Value : stated;
        if (left <= TimeSpan.Zero) return null;
        var error = Math.Clamp(MostOfSlack * ((window / estimate) - 1) ?? Error, 0, Error);
        return new(left, reported >= stated / 2 || kept <= TimeSpan.Zero ? TimeSpan.Zero : error * kept);
    }
}

/// <summary>The share of its group's ceiling that is left for each task or gang that runs at a time.</summary>
/// <param name="Work">The run time that this money must still pay for.</param>
/// <param name="LeastUsdPerHour">The dearest price on demand that its array needs to run at its full width.</param>
internal sealed record SpotFunds(double Usd, TimeSpan Work, double LeastUsdPerHour = 0);
