using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Model;
using Orleans.Concurrency;

namespace Lepton.Grains.Services;

/// <summary>Reads the names of services from the region's store.</summary>
[StatelessWorker]
public sealed class ServiceListGrain(IRegionStore store) : Grain, IServiceListGrain
{
    public async Task<ImmutableArray<string>> List()
    {
        var names = ImmutableArray.CreateBuilder<string>();
        await foreach (var record in store.Scan(new RowScan(ServiceRow.Prefix, true), CancellationToken.None))
        {
            if (record.Value.Row is ServiceRow { Definition: { IsRemoved: false } known })
            {
                names.Add($"{known.Service}");
            }
        }

        return names.ToImmutable();
    }
}
