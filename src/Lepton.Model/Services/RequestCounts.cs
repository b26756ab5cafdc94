using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>Requests that have ended in some span of time.</summary>
/// <param name="Errors">Those that ended with a status of 500 or more, or whose answer broke off.</param>
/// <param name="Refused">Those that found no replica in time.</param>
/// <param name="Latencies">How many answers began within the bound of each bucket; see <see cref="BucketOf"/>.</param>
[GenerateSerializer, Immutable, Alias("RequestCounts")]
internal sealed record RequestCounts(
    [property: Id(0)] long Requests,
    [property: Id(1)] long Errors,
    [property: Id(2)] long Refused,
    [property: Id(3)] ImmutableArray<int> Latencies)
{
    /// <summary>Four buckets to each doubling, from 0.25 ms to 15 minutes.</summary>
    public const int Buckets = 88;

    private const double FirstMs = 0.25;

    public static readonly RequestCounts None = new(0, 0, 0, []);

    public static int BucketOf(TimeSpan latency) =>
        (int)Math.Clamp(Math.Ceiling(4 * Math.Log2(latency.TotalMilliseconds / FirstMs)), 0, Buckets - 1);

    public RequestCounts Add(RequestCounts other) => new(
        Requests + other.Requests,
        Errors + other.Errors,
        Refused + other.Refused,
        Latencies.IsEmpty ? other.Latencies
            : other.Latencies.IsEmpty ? Latencies
            : [.. Latencies.Zip(other.Latencies, (one, two) => one + two)]);

    /// <summary>Returns the upper bound of the bucket that holds a quantile; null: nothing was answered.</summary>
    public double? LatencyMs(double quantile)
    {
        var left = Math.Ceiling(quantile * Latencies.Sum(count => (long)count));
        for (var bucket = 0; left > 0; bucket++)
        {
            if ((left -= Latencies[bucket]) <= 0) return FirstMs * Math.Pow(2, bucket / 4.0);
        }

        return null;
    }
}
