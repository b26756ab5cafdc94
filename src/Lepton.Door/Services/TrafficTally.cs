using Lepton.Model;

namespace Lepton.Door;

/// <summary>How a request has ended, as metrics name it.</summary>
internal enum CallOutcome
{
    Answered,
    Error,
    Refused,
    Abandoned,
}

/// <summary>Counts the requests of one service at this silo between two reports.</summary>
internal sealed class TrafficTally(TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly int[] _latencies = new int[RequestCounts.Buckets];
    private long _requests, _errors, _refused;
    private int _demand;

    /// <summary>The open requests, summed over time since <see cref="_takenAt"/>.</summary>
    private double _area;
    private long _changedAt = time.GetTimestamp(), _takenAt = time.GetTimestamp();

    /// <summary>The moving average of the time that a request holds its place; null: none has ended yet.</summary>
    private double? _meanLength;

    /// <summary>A request has held a place at a replica since this timestamp.</summary>
    public void Served(long since)
    {
        var length = time.GetTimestamp() - since;
        lock (_gate) _meanLength = (0.95 * (_meanLength ?? length)) + (0.05 * length);
    }

    /// <summary>A request has found no place. It is as much demand as one of the mean length, or of a second.</summary>
    public void Unserved()
    {
        lock (_gate) _area += _meanLength ?? time.TimestampFrequency;
    }

    /// <summary>A request that this region should have replicas for has begun (1) or ended (-1).</summary>
    public void Demand(int change)
    {
        lock (_gate)
        {
            Advance();
            _demand += change;
        }
    }

    /// <param name="latency">The time until the answer began; null: none did.</param>
    public void Count(CallOutcome outcome, TimeSpan? latency)
    {
        lock (_gate)
        {
            _requests++;
            if (outcome == CallOutcome.Error) _errors++;
            if (outcome == CallOutcome.Refused) _refused++;
            if (latency is { } took) _latencies[RequestCounts.BucketOf(took)]++;
        }
    }

    /// <summary>Returns the mean of open requests and the counts since the last call.</summary>
    public (double Demand, RequestCounts Counts) Take()
    {
        lock (_gate)
        {
            Advance();
            var mean = _changedAt > _takenAt ? _area / (_changedAt - _takenAt) : _demand;
            var counts = _requests == 0 ? RequestCounts.None : new(_requests, _errors, _refused, [.. _latencies]);
            (_area, _takenAt, _requests, _errors, _refused) = (0, _changedAt, 0, 0, 0);
            Array.Clear(_latencies);
            return (mean, counts);
        }
    }

    private void Advance()
    {
        var now = time.GetTimestamp();
        (_area, _changedAt) = (_area + ((double)_demand * (now - _changedAt)), now);
    }
}
