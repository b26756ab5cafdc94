using Lepton.Client.Wire;
using Orleans.Concurrency;

namespace Lepton.Regions.Silos;

/// <summary>Hands the requests of Orleans clients to the API of the silo whose gateway they have reached.</summary>
[GrainType(IApiGrain.Type), StatelessWorker(1), Reentrant]
internal sealed class ApiGrain(InProcessServer server) : Grain, IApiGrain
{
    /// <remarks>The pipeline runs outside the grain, so requests use all cores, and call grains as a client.</remarks>
    public Task<ApiAnswer?> Send(ApiRequest request)
    {
        using (ExecutionContext.SuppressFlow()) return Task.Run(() => server.Serve(request));
    }
}
