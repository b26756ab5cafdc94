using System.Collections.Concurrent;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>One HTTP client for each other region, made when first needed and kept as long as the process lives.</summary>
/// <param name="connect">Makes the client.</param>
internal sealed class PeerClients(Func<RegionEndpoint, HttpClient> connect)
{
    private readonly ConcurrentDictionary<RegionId, HttpClient> _clients = new();

    /// <param name="endpoint">The other region.</param>
    /// <param name="token">In whose name it is asked; null: nobody signs in.</param>
    public ILepton Of(RegionEndpoint endpoint, string? token) =>
        new HttpLepton(_clients.GetOrAdd(endpoint.Region, _ => connect(endpoint))) { Token = token };
}
