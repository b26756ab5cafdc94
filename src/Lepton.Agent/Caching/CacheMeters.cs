using System.Diagnostics.Metrics;
using Lepton.Model;

namespace Lepton.Agent.Caching;

/// <summary>Shows the cache's counts as metrics.</summary>
internal static class CacheMeters
{
    public static void AddTo(Meter meter, DataCache cache, NodeId node)
    {
        KeyValuePair<string, object?>[] tags = [new("node", node.ToString())];
        var counts = cache.Counts;
        Count("downloads", () => counts.Downloads, "Inputs and artifacts that the cache has fetched.");
        Count("downloaded_bytes", () => counts.DownloadedBytes, "Bytes of those downloads.");
        Count("hits", () => counts.Hits, "Reads that needed no download of their own.");
        Count("evictions", () => counts.Evictions, "Entries that were removed for space or age.");
        meter.CreateObservableGauge(
            "lepton_cache_bytes", () => new Measurement<double>(cache.Bytes, tags), null, "Size of the cache.");

        void Count(string name, Func<long> value, string help) => meter.CreateObservableCounter(
            $"lepton_cache_{name}_total", () => new Measurement<double>(value(), tags), null, help);
    }
}
