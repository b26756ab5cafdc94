using Lepton.Model;

namespace Lepton.Scheduling.Queueing.Spot;

/// <summary>A placed task of a job with a quote, as the meter sees it.</summary>
/// <param name="After">Tells its attempts apart.</param>
/// <param name="IdleUsd">What its machine costs until the pool gives it back.</param>
internal sealed record MeteredTask(int Group, int After, double UsdPerHour, double IdleUsd, double EgressUsd);

/// <summary>Adds up what pools pay for a job: its machines from their launch, their idle time, and egress.</summary>
internal sealed class RentMeter(int groups)
{
    private double[] _usd = new double[groups];
    private double[]? _usdPerHour;
    private DateTimeOffset? _at;

    /// <summary>The tasks that were placed at the last reading, by their index.</summary>
    public Dictionary<int, MeteredTask> Placed { get; set; } = [];

    /// <summary>The regions to which the inputs of each group were brought, by its first task.</summary>
    public HashSet<(int Group, RegionId Region)> HasInputsIn { get; } = [];

    /// <summary>What the job's row has.</summary>
    public RentPaid? Stored { get; set; }

    public void Restore(RentPaid? stored)
    {
        if (stored?.Groups.Length != groups) return;
        (_usd, _at, Stored) = ([.. stored.Groups.Select(micros => micros / 1e6)], stored.At, stored);
    }

    public double UsdOf(int group, DateTimeOffset now) =>
        _usd[group] + ((_usdPerHour?[group] ?? 0) * Math.Max(0, (now - (_at ?? now)).TotalHours));

    public RentPaid Read(DateTimeOffset now) =>
        new([.. Enumerable.Range(0, groups).Select(group => UsdOf(group, now) * 1e6)], now);

    public void Add(int group, double usd) => _usd[group] += usd;

    /// <summary>Counts at these prices from now on, and after a restart since the time that was stored.</summary>
    /// <returns>Whether they differ from those before.</returns>
    public bool Follow(double[] usdPerHour, DateTimeOffset now)
    {
        var before = _usdPerHour ??= usdPerHour;
        for (var group = 0; group < groups; group++) _usd[group] = UsdOf(group, now);
        (_usdPerHour, _at) = (usdPerHour, now);
        return !before.SequenceEqual(usdPerHour);
    }
}
