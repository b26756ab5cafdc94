using Lepton.Model;

namespace Lepton.Agent.Attempts;

/// <summary>Makes the inputs of one URI scheme readable on this machine.</summary>
internal interface IInputSource
{
    /// <summary>Returns the path under which the task finds the input.</summary>
    /// <param name="region">The region that the spec names for the input, if any.</param>
    /// <exception cref="PreparationException">The input cannot be fetched.</exception>
    Task<string> Stage(DataUri uri, RegionId? region, AttemptFolder folder, CancellationToken cancel);
}
