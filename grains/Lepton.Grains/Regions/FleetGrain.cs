using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Model;
using Orleans;
using Orleans.Concurrency;

namespace Lepton.Grains.Regions;

/// <summary>Lends the way to all regions that its silo has.</summary>
[StatelessWorker, Reentrant]
public sealed class FleetGrain(IRegionGateway gateway, RegionDirectory directory, IMachineKey? key = null)
    : Grain, IFleetGrain
{
    public Task<ImmutableArray<RegionEndpoint>> Regions() => Task.FromResult(directory.Regions.ToImmutableArray());

    public Task<string?> Key() => Task.FromResult(key?.Token);

    public Task<Reply> Ask(Address to, Message message) => gateway.Ask(to, message, CancellationToken.None);
}
