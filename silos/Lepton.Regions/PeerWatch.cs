using Lepton.Client;
using Lepton.Server;
using Microsoft.Extensions.Hosting;

namespace Lepton.Regions;

/// <summary>Keeps in mind what the other regions work on, so that people still see it when one is lost.</summary>
internal sealed class PeerWatch(ClusterLepton self) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            await self.RememberPeersAsync(stoppingToken);
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The silo goes down.
        }
    }
}
