using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using Lepton.Client.Wire;
using Lepton.Model;
using Lepton.Server.Pools;

namespace Lepton.Regions.Telemetry;

/// <summary>Reports the metrics of a region's node pools, with the values that the API shows.</summary>
internal sealed class PoolFigures
{
    private readonly Meter _meter;
    private readonly RegionId _region;
    private ImmutableArray<PoolDetail> _pools = [];

    public PoolFigures(Meter meter, RegionId region, TimeProvider time)
    {
        (_meter, _region) = (meter, region);
        meter.CreateObservableGauge("lepton.pool.machines", Machines, "{machine}", "Machines by phase and market.");
        Gauge("lepton.pool.max", "{machine}", "The most machines that the pool may have.", pool => pool.Max);
        Gauge("lepton.pool.usd_per_hour", null, "What its machines cost now.", pool => (double)pool.UsdPerHour);
        Gauge("lepton.pool.spent_usd", null, "What they have cost in this month.", pool => (double)pool.SpentUsd);
        Gauge("lepton.pool.idle_usd", null, "The part of that for idle machines.", pool => (double)pool.IdleUsd);
        Gauge("lepton.pool.budget_usd", null, "Its monthly budget.", pool => (double?)pool.Budget?.MonthlyUsd);
        Gauge("lepton.pool.list_age", "s", "Time since its provider listed the machines.", pool =>
            (time.GetUtcNow() - pool.ListedAt)?.TotalSeconds);
        Flag("lepton.pool.paused", "1: it is paused, as machines did not join.", pool => pool.PausedUntil is not null);
        Flag("lepton.pool.provider_failing", "1: calls to its provider fail.", pool => pool.ProviderError is not null);
        Flag("lepton.pool.removed", "1: it has left the region file.", pool => pool.State == PoolDetail.Removed);
        Counter("lepton.pool.launches", "Launches that the provider has confirmed.", pool => pool.Launches);
        Counter("lepton.pool.failed_launches", "Launches that it has turned down.", pool => pool.FailedLaunches);
    }

    /// <param name="told">Null: the pools do not answer, or another silo reports them.</param>
    public void Take(PoolsDescription? told) => _pools = told is null ? [] : PoolMap.Of(_region, told);

    /// <summary>Empty phases are reported too, so that a pool at zero has a value.</summary>
    private IEnumerable<Measurement<double>> Machines() =>
        from pool in _pools
        from phase in Enum.GetNames<MachinePhase>()
        where phase != nameof(MachinePhase.Gone)
        from market in Enum.GetNames<Market>()
        let count = pool.Machines.Count(machine => machine.Phase == phase && machine.Market == market)
        select Of(count, pool, new("phase", phase), new("market", market));

    private void Gauge(string name, string? unit, string what, Func<PoolDetail, double?> read) =>
        _meter.CreateObservableGauge(name, () => OfEach(read), unit, what);

    private void Flag(string name, string what, Func<PoolDetail, bool> holds) =>
        Gauge(name, null, what, pool => holds(pool) ? 1 : 0);

    private void Counter(string name, string what, Func<PoolDetail, double?> read) =>
        _meter.CreateObservableCounter(name, () => OfEach(read), "{launch}", what);

    private IEnumerable<Measurement<double>> OfEach(Func<PoolDetail, double?> read) =>
        from pool in _pools
        let value = read(pool)
        where value is not null
        select Of(value.Value, pool);

    private Measurement<double> Of(double value, PoolDetail pool, params KeyValuePair<string, object?>[] more)
    {
        KeyValuePair<string, object?>[] tags = [new("region", _region.Value), new("pool", pool.Name), .. more];
        return new Measurement<double>(value, tags);
    }
}
