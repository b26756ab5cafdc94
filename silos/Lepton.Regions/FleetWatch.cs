using System.Collections.Concurrent;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Links;
using Lepton.Model;
using Lepton.Regions.SignIn;
using Lepton.Server;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Lepton.Regions;

/// <summary>
/// Asks the other regions which fleet they know, and says where it is another one than here: in the log, each difference
/// once, and in lists of regions. What passes by itself within one pause is no difference.
/// </summary>
internal sealed partial class FleetWatch(
    ClusterLepton self, RegionDirectory directory, TimeProvider time, ILogger<FleetWatch> log, FleetSignIn signIn,
    IRegionGateway gateway, IMachineKey? key = null, MachineHttp? machines = null) : BackgroundService
{
    private static readonly TimeSpan Every = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<string, string> _seen = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<RegionId, bool> _waitedFor = [];

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Every, time);
        do
        {
            var peers = directory.Regions.Where(r => r.Region != directory.Self);
            await Task.WhenAll(peers.Select(peer => Compare(peer, stoppingToken)));
        }
        while (await timer.WaitForNextTickAsync(stoppingToken));
    }

    private async Task Compare(RegionEndpoint peer, CancellationToken cancel)
    {
        // A new peer gets one round to learn the key. One that takes no messages is asked all the same.
        if (!await Introduce(peer.Region, cancel) && _waitedFor.TryAdd(peer.Region, true)) return;
        try
        {
            using var http = machines is null ? HttpLepton.NewHttpClient(peer.Http, Patience) : PeerApis.NewClient(machines, peer.Http, Patience);
            var other = new HttpLepton(http, time) { Token = key?.Token };
            var (here, there) = (await self.GetVersionAsync(cancel), await other.GetVersionAsync(cancel));
            if (there.SignIn == true && key is null) signIn.Adopt();
            Note(peer.Region.Value, FleetLists.Difference(here, there));
        }
        catch (LeptonException refused) when (refused.Code == ProblemCodes.NotSignedIn && key is null)
        {
            signIn.Adopt();
        }
        catch (LeptonException)
        {
            // It does not answer now: that is said elsewhere, and it is asked again.
        }
    }

    private async Task<bool> Introduce(RegionId peer, CancellationToken cancel)
    {
        try
        {
            return key is not RegionKey own || await own.Introduce(peer, gateway, cancel).WaitAsync(Patience, cancel);
        }
        catch (TimeoutException)
        {
            return false;
        }
    }

    private void Note(string peer, string? difference)
    {
        var before = _seen.GetValueOrDefault(peer);
        if (difference is null)
        {
            _seen.TryRemove(peer, out _);
            self.Disagreements.TryRemove(peer, out _);
            return;
        }

        _seen[peer] = difference;
        if (before != difference || self.Disagreements.GetValueOrDefault(peer) == difference) return;
        self.Disagreements[peer] = difference;
        LogDifference(log, difference);
    }

    /// <remarks>An error, because a silo shows nothing less unless it is told to.</remarks>
    [LoggerMessage(
        1, LogLevel.Error,
        "Tasks may be misrouted: {Difference}. "
        + "Make 'fleet' and 'signIn' the same in the files of all regions, and start their silos again.")]
    private static partial void LogDifference(ILogger log, string difference);
}
