using Lepton.Model;

namespace Lepton.Scheduling.Queueing.Spot;

/// <summary>What is left of a task or gang, and of the money that was quoted for it.</summary>
/// <param name="Left">The run time from its newest checkpoint to its end.</param>
/// <param name="Doubt">The time that is kept back in case the estimate is too low.</param>
internal sealed record SpotWork(TimeSpan Left, TimeSpan Doubt = default)
{
    /// <summary>What an estimate lacks that is 5 % short of the truth, as a part of that estimate.</summary>
    public const double Error = 0.05 / 0.95;

    /// <summary>With less slack than this part of the estimate, no machine makes up for such an error.</summary>
    private const double LeastSlack = 0.05;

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
    /// A report only raises the estimate, because its total may be that of one epoch. The error of an estimate that
    /// no report confirms shows only at the end, so the doubt stays whole. Work that never had the time for it keeps
    /// back half of its slack.
    /// </remarks>
    public static SpotWork? Of(TimeSpan? estimate, TimeSpan kept, TimeSpan? reported, TimeSpan? window)
    {
        if (estimate - kept is not { } stated) return null;
        var left = reported > stated ? reported.Value : stated;
        if (left <= TimeSpan.Zero) return null;
        if (reported >= stated / 2) return new(left);
        var error = (window / estimate) - 1 is < LeastSlack and var slack ? Math.Max(0, slack / 2) : Error;
        return new(left, error * estimate!.Value);
    }
}

/// <summary>The share of its group's ceiling that is left for each task or gang that runs at a time.</summary>
/// <param name="Work">The run time that this money must still pay for.</param>
/// <param name="LeastUsdPerHour">The dearest price on demand that its array needs to run at its full width.</param>
internal sealed record SpotFunds(double Usd, TimeSpan Work, double LeastUsdPerHour = 0);
