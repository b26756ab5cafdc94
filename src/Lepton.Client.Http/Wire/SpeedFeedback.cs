using System.Collections.Immutable;

namespace Lepton.Client.Wire;

/// <summary>The steps a second that were predicted for attempts, and those that they then reported.</summary>
public sealed record SpeedFeedback
{
    /// <summary>Attempts with a prediction. The newest 16 of each kind of job are kept.</summary>
    public required int Attempts { get; init; }

    /// <summary>0.2: half of the predictions were less than 20 % off. Absent: there were none.</summary>
    public double? MedianError { get; init; }

    /// <summary>1.1: attempts run 10 % faster than predicted, in the median.</summary>
    public double? Bias { get; init; }

    /// <summary>By job name and model, the largest error first.</summary>
    public required ImmutableArray<SpeedFeedbackGroup> Groups { get; init; }

    /// <summary>Newest first.</summary>
    public required ImmutableArray<FeedbackSpeed> Points { get; init; }
}

/// <summary>The attempts of one job name on one model. The rates are medians, in steps a second.</summary>
public sealed record SpeedFeedbackGroup(
    string Name, string Model, int Attempts, double Predicted, double Measured, double MedianError);

/// <summary>The predicted and the measured steps a second of one attempt.</summary>
public sealed record FeedbackSpeed(
    string Task, string Name, string Model, DateTimeOffset At, double Predicted, double Measured);
