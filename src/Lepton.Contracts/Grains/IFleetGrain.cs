using System.Collections.Immutable;
using Orleans;

namespace Lepton.Contracts;

/// <summary>What an agent on the machine of a region needs of the fleet. Stateless; key 0.</summary>
public interface IFleetGrain : IGrainWithIntegerKey
{
    /// <summary>The first call of an app that was built with Lepton 0.6.0 or earlier. It is refused.</summary>
    Task<ImmutableArray<RegionEndpoint>> Regions();

    /// <summary>What to show to the HTTP addresses of regions; null: callers do not sign in.</summary>
    Task<string?> Key();
}
