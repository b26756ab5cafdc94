using System.Collections.Immutable;
using Lepton.Contracts;
using Orleans;
using Orleans.Concurrency;

namespace Lepton.Grains.Regions;

/// <summary>Lends the key of its silo.</summary>
[StatelessWorker, Reentrant]
public sealed class FleetGrain(IMachineKey? key = null) : Grain, IFleetGrain
{
    public Task<ImmutableArray<RegionEndpoint>> Regions() => throw new NotSupportedException(
        "This app was built with Lepton.Client.Orleans 0.6.0 or earlier. Rebuild it with version 0.7.0 or later.");

    public Task<string?> Key() => Task.FromResult(key?.Token);
}
