using Lepton.Model;

namespace Lepton.Scheduling.Maps;

/// <summary>Estimates the rate and the end of a map from about its last five minutes.</summary>
internal static class MapRate
{
    private static readonly TimeSpan SampleEvery = TimeSpan.FromMinutes(3), LongestRest = TimeSpan.FromDays(3650);

    public static MapState Sampled(MapState map, DateTimeOffset now)
    {
        var sample = new ItemsDone(now, map.Succeeded + map.Failed);
        return map.Samples.OrEmpty() switch
        {
            [] => map with { Samples = [sample] },
            [.., var last] when now - last.At >= SampleEvery => map with { Samples = [last, sample] },
            _ => map,
        };
    }

    /// <summary>Null if no item was finished in that time.</summary>
    public static (double PerSecond, DateTimeOffset End)? Of(MapState map, DateTimeOffset now)
    {
        var done = map.Succeeded + map.Failed;
        if (map.Samples.OrEmpty() is not [var first, ..] || done <= first.Count || now <= first.At) return null;
        var rate = (done - first.Count) / (now - first.At).TotalSeconds;
        return (rate, now.AddSeconds(Math.Min((map.Items!.Total - done) / rate, LongestRest.TotalSeconds)));
    }
}
