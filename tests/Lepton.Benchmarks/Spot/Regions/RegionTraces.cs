using System.Globalization;
using Lepton.Model;
using Lepton.Simulation.Renting;

namespace Lepton.Benchmarks.Spot.Regions;

/// <param name="SkyNomadUsd">Null: the data has no result for it.</param>
internal sealed record TracedRun(string Set, TracedJob Job, double? SkyNomadUsd);

/// <summary>Reads the traces and runs of SkyNomad's artifact, as CSV files.</summary>
internal static class RegionTraces
{
    public static List<TracedRun> Read(string folder)
    {
        var zones = Rows(folder, "zones").ToDictionary(row => row[1]);
        var stock = Rows(folder, "h100_stock").Concat(Rows(folder, "v100_stock")).ToLookup(row => row[0]);
        var prices = Rows(folder, "spot_prices").ToLookup(row => row[1], row => row[1..]);
        var series = zones.ToDictionary(
            zone => zone.Key,
            zone => (Stock: Series(stock[zone.Key], zone.Value), Usd: Series(prices[zone.Key], zone.Value)));
        var rival = Rows(folder, "published").Concat(Rows(folder, "rerun")).Where(row => row[1] == "skynomad")
            .DistinctBy(row => row[0]).ToDictionary(row => row[0], row => (double?)Number(row[2]));
        var runs = Rows(folder, "runs");
        return [.. runs.Select(row => new TracedRun(row[1], Job(row), rival.GetValueOrDefault(row[0])))];

        TracedJob Job(string[] row)
        {
            var (names, start, machines) = (row[3].Split(' '), (int)Number(row[4]), Number(row[8]));
            return new(
                [.. names.Select(name => Zone(name, start, machines))],
                TimeSpan.FromSeconds(Number(zones[names[0]][3])),
                (int)Number(row[5]),
                TimeSpan.FromSeconds(Number(row[6])),
                Number(row[7]));
        }

        TracedZone Zone(string name, int start, double machines)
        {
            var (count, usd) = series[name];
            return new(
                name,
                new RegionId(zones[name][2]),
                Number(zones[name][5]),
                tick => count[Math.Min(start + tick, count.Length - 1)] >= machines,
                tick => usd[Math.Min(start + tick, usd.Length - 1)]);
        }
    }

    /// <summary>A value holds until the zone's next row.</summary>
    private static double[] Series(IEnumerable<string[]> rows, string[] zone)
    {
        var values = new double[(int)Number(zone[4])];
        foreach (var row in rows) values.AsSpan(Math.Min(values.Length, (int)Number(row[1]))).Fill(Number(row[2]));
        return values;
    }

    private static double Number(string text) => double.Parse(text, CultureInfo.InvariantCulture);

    private static IEnumerable<string[]> Rows(string folder, string name) =>
        Path.Combine(folder, $"{name}.csv") is var path && File.Exists(path)
            ? File.ReadLines(path).Skip(1).Select(line => line.Split(','))
            : throw new UsageException($"'{folder}' has no {name}.csv.");
}
