using Lepton.Model;

namespace Lepton.Simulation.Replaying;

/// <summary>The true length and speed of a replayed program. A region learns them only from reports.</summary>
/// <param name="Rate">Steps a second on an allocation.</param>
internal sealed record ProgramModel(double Steps, Func<Allocation, double> Rate)
{
    /// <summary>The time from each start to the first step.</summary>
    public TimeSpan Startup { get; init; }

    /// <summary>The working time after which an attempt reports its rate; null if it reports no steps.</summary>
    public TimeSpan? ReportAfter { get; init; }

    /// <summary>The total that the program reports.</summary>
    public long? Total { get; init; }

    /// <summary>The standard deviation of the logarithm of a reported rate.</summary>
    public double Noise { get; init; }

    /// <summary>False if the program writes no checkpoint, whatever its spec says.</summary>
    public bool WritesCheckpoints { get; init; } = true;

    /// <summary>It uses its whole grace period even if it keeps no checkpoint.</summary>
    public bool UsesGrace { get; init; }

    public long CheckpointBytes { get; init; }

    /// <summary>A program whose rate does not depend on the number of nodes.</summary>
    public static ProgramModel Of(double steps, Func<ModelWidth, double> rate) =>
        new(steps, on => rate(new(on.Model, on.Width)));
}

/// <summary>An allocation without its number of nodes. The model is empty if it is unknown.</summary>
internal readonly record struct ModelWidth(string Model, double Width);
