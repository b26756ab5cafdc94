using System.Diagnostics;
using Lepton.Client;

namespace Lepton.EndToEnd.Tests;

/// <summary>The API asks each region, but a scheduler knows the others only by their last heartbeats.</summary>
internal static class Heartbeats
{
    /// <summary>A heartbeat may carry a summary that is up to this old.</summary>
    private const double SummarySeconds = 1;

    /// <summary>Waits until a region has heard what the other regions are like now.</summary>
    public static Task Reach(string region, ILepton client, Func<string> output)
    {
        var since = Stopwatch.StartNew();
        return Fleet.Eventually($"{region} to hear the other regions", client, HasHeard, output);

        async Task<bool> HasHeard(ILepton lepton)
        {
            var oldest = since.Elapsed.TotalSeconds - SummarySeconds;
            return (await lepton.GetRegionAsync(region)).Links is { } links
                && links.All(link => !link.IsCut && link.AgeSeconds < oldest);
        }
    }
}
