using System.Globalization;
using System.Text;

namespace Lepton.Benchmarks.LongRuns;

/// <summary>The file of one silo: defaults but for ports, folder and retention.</summary>
internal static class RegionFile
{
    public static string Of(int number, LongRunOptions options, string dataFolder)
    {
        var regions = LongRunOptions.Regions;
        var text = new StringBuilder();
        text.Append(CultureInfo.InvariantCulture, $"region: {regions[number]}\nsiloPort: {options.SiloPort(number)}\ndataFolder: {dataFolder}\nfleet:\n");
        for (var i = 0; i < regions.Count; i++)
        {
            text.Append(CultureInfo.InvariantCulture, $"  - {{region: {regions[i]}, gateway: \"127.0.0.1:{options.GatewayPort(i)}\", http: \"http://127.0.0.1:{options.HttpPort(i)}/\"}}\n");
        }

        // A sweep of artifacts needs all regions up, so sweeps must come more often than kills.
        var every = Math.Min(options.Retain.TotalSeconds / 4, options.KillEvery.TotalSeconds / 2);
        var (keep, sweep) = (Seconds(options.Retain), Seconds(TimeSpan.FromSeconds(Math.Max(1, every))));
        text.Append(CultureInfo.InvariantCulture, $"retention: {{jobs: {keep}, guests: {keep}, logs: {keep}, artifacts: {keep}, sweepEvery: {sweep}}}\n");
        return text.ToString();
    }

    private static string Seconds(TimeSpan time) => string.Create(CultureInfo.InvariantCulture, $"{(int)time.TotalSeconds}s");
}
