namespace Lepton.Cli.Drills;

/// <summary>A step of a drill did not happen, so there is nothing to judge.</summary>
internal sealed class DrillFailedException(string message) : Exception(message);
