using Lepton.Model;
using Lepton.Scheduling.Queueing.Spot;
using Lepton.Scheduling.StateMachines.Regions.State;
using Lepton.Simulation.Renting;

namespace Lepton.Benchmarks.Spot.Regions;

/// <summary>What a run has cost, and what was quoted for it, in US dollars.</summary>
internal sealed record RunOutcome(double Usd, bool IsLate, double Expected, double Likely, double Ceiling);

/// <summary>Runs the product's policy by SkyNomad's protocol: one machine, and one decision in a tick.</summary>
/// <param name="hasReports">False: the program reports no progress, so time is kept back for a wrong estimate.</param>
internal sealed class RegionReplay(TracedJob job, SpotDeadline deadline, bool hasReports = true)
{
    private readonly Dictionary<string, SpotRecord> _records =
        job.Zones.ToDictionary(zone => zone.Name, zone => new SpotRecord(OfferOf(zone, Market.Spot).Offer, 0, 0));

    private readonly Dictionary<string, TracedZone> _zones = job.Zones.ToDictionary(zone => zone.Name);
    private RegionOffer? _on;
    private RegionId? _region;
    private TimeSpan _done, _cold;
    private double _usd, _ceiling;
    private int _tick;

    /// <summary>The run time that the spec states.</summary>
    public TimeSpan Estimate { get; init; } = job.Work;

    private DateTimeOffset Now => DateTimeOffset.UnixEpoch + (job.Tick * _tick);

    /// <summary>The policy counts with a pool's default times, and not with the protocol's cold start.</summary>
    public static SpotDeadline DeadlineOf(TracedJob job) => new(
        DateTimeOffset.UnixEpoch + (job.Tick * job.DeadlineTicks),
        SpotDeadline.RestartOf(TracedJob.Grace, ReplayedPool.Defaults.JoinWithin),
        TracedJob.CheckpointEvery)
    {
        Loading = TracedJob.ColdStart,
    };

    public RunOutcome Run()
    {
        (var least, var onDemand, _ceiling) = new SpotCosts(deadline, Offers(), Carry, new(Estimate)).Quote();
        var (expected, likely) = QuoteHistory.WithoutHistory(least, onDemand);
        for (; _tick < 2 * job.DeadlineTicks; _tick++)
        {
            if (_on?.Offer is { Market: Market.Spot, Zone: var lost } && !_zones[lost].HasSpot(_tick))
            {
                (_records[lost], _on) = (_records[lost].Reclaimed(Now), null);
            }

            Launch();
            if (_on?.Offer is not { } offer) continue;
            var waited = _cold < job.Tick ? _cold : job.Tick;
            (_cold, _done) = (_cold - waited, _done + job.Tick - waited);
            if (_done >= job.Work) break;
            _usd += PriceOf(_zones[offer.Zone], offer.Market) * job.Tick.TotalHours;
            if (offer.Market != Market.Spot) continue;
            var record = _records[offer.Zone];
            _records[offer.Zone] = record with { Hours = record.Hours + job.Tick.TotalHours };
        }

        return new(_usd, _tick >= job.DeadlineTicks, expected, likely, _ceiling);
    }

    private static RegionOffer OfferOf(TracedZone zone, Market market) =>
        new(zone.Region, new("gpu", "one", zone.Name, market));

    private double PriceOf(TracedZone zone, Market market) =>
        market == Market.Spot ? zone.SpotUsd(_tick) : zone.OnDemandUsd;

    private TransferCost Carry(RegionId from, RegionId to) => new(TimeSpan.Zero, job.EgressUsd(from, to));

    /// <summary>A launch that fails is free, and the policy decides anew.</summary>
    private void Launch()
    {
        while (Next() is { Id: var id } next)
        {
            var zone = id.Offer.Zone;
            if (next.IsSpot) _records[zone] = _records[zone].After(_zones[zone].HasSpot(_tick), Now);
            if (next.IsSpot && !_zones[zone].HasSpot(_tick)) continue;
            _usd += job.EgressUsd(_region, id.Region);
            (_on, _region, _cold) = (id, id.Region, TracedJob.ColdStart);
            return;
        }
    }

    private SpotOffer? Next()
    {
        if (_on is not null && _cold > TimeSpan.Zero) return null;
        var (left, offers) = (job.Work - _done, Offers());
        if (SpotWork.Of(Estimate, _done, hasReports ? left : null, job.Tick * job.DeadlineTicks) is not { } work)
        {
            // Work that has exceeded its estimate takes no spot.
            return _on is null ? offers.Where(offer => !offer.IsSpot).MinBy(offer => offer.UsdPerHour) : null;
        }

        work = work with { CheckpointIn = _region, Funds = new(_ceiling - _usd, work.Left) };
        var policy = new SpotPolicy(deadline, offers, Carry, work, Now);
        return _on is null
            ? policy.Decide().Rents.FirstOrDefault(offer => offer.IsOpen)
            : policy.MoveFrom(offers.First(offer => offer.Id == _on));
    }

    private List<SpotOffer> Offers() =>
    [
        .. from zone in job.Zones
           let record = _records[zone.Name]
           select new SpotOffer([OfferOf(zone, Market.Spot)], PriceOf(zone, Market.Spot))
           {
               IsOpen = record.EmptyAt != Now, LifeHours = record.LifeHours, EmptyAt = record.EmptyAt,
           },
        .. job.Zones.DistinctBy(zone => zone.Region)
            .Select(zone => new SpotOffer([OfferOf(zone, Market.OnDemand)], zone.OnDemandUsd)),
    ];
}
