using Lepton.Model;

namespace Lepton.Scheduling.Coordinating;

/// <summary>Prices the device time of each model by how much it delays work that waits for any of several.</summary>
/// <remarks>
/// Without this price, a plan moves a wide job to a model on which it takes twice the device time, so that one narrow
/// job starts. The whole queue then waits longer.
/// </remarks>
internal static class QueueDelays
{
    /// <summary>A waiting task loses the share of its possible throughput that a taken device has.</summary>
    public static Dictionary<string, double> ByModel(IEnumerable<WorkCount> all, IReadOnlyList<WorldPicture.Pool> pools)
    {
        var delays = new Dictionary<string, double>(StringComparer.Ordinal);
        foreach (var work in all.Where(work => work.What is { On: null, Devices.Length: > 1 }))
        {
            var models = pools.Where(pool => work.What.Regions.Contains(pool.Region)).Select(pool => pool.Report)
                .Where(pool => work.What.Devices.Contains(pool.Devices))
                .AggregateBy(pool => pool.Devices, 0.0, (devices, pool) => devices + (pool.Milli / 1000.0)).ToList();
            var throughput = models.Sum(model => model.Value * SpeedOn(model.Key));
            foreach (var (model, _) in throughput > 0 ? models : [])
            {
                delays[model] = delays.GetValueOrDefault(model) + (work.Pieces * SpeedOn(model) / throughput);
            }

            double SpeedOn(string model) => work.Speeds?.TryGetValue(model, out var speed) == true ? speed : 1;
        }

        return delays;
    }
}
