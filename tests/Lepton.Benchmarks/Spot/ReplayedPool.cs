using Lepton.Model;
using Lepton.Scheduling.Queueing.Spot;

namespace Lepton.Benchmarks.Spot;

/// <param name="Zone">Null: it is rented on demand.</param>
internal sealed record ReplayedMachine(int? Zone, int JoinsAt)
{
    public int NeededAt { get; set; } = JoinsAt;
}

/// <summary>A pool with the default settings, which learns of spot only by asking for a machine.</summary>
/// <param name="boot">From a launch until the node is ready.</param>
internal sealed class ReplayedPool(SpotCase job, int boot, TimeSpan idleFor)
{
    public static readonly PoolSettings Defaults = new("spot", [], 2);

    private readonly DateTimeOffset[] _avoidedUntil = new DateTimeOffset[job.Zones.Length];
    private readonly SpotRecord[] _records =
        [.. job.Zones.Select((_, zone) => new SpotRecord(new("spot", "v100", $"{zone}", Market.Spot), 0, 0))];

    public ReplayedMachine? Spot { get; private set; }

    public ReplayedMachine? OnDemand { get; private set; }

    public double Usd { get; private set; }

    /// <summary>Ends the spot machine that is taken back, and machines that were idle for too long.</summary>
    public void Begin(int now)
    {
        var spareSince = now - SpotCase.Steps(idleFor) - 1;
        if (Spot is { Zone: { } zone })
        {
            var record = _records[zone] with { Hours = _records[zone].Hours + (1.0 / SpotCase.StepsInHour) };
            _records[zone] = job.HasSpot(zone, now) ? record : record.Reclaimed(SpotCase.At(now));
            if (!job.HasSpot(zone, now) || Spot.NeededAt < spareSince) Spot = null;
        }

        if (OnDemand?.NeededAt < spareSince) OnDemand = null;
    }

    public void Pay() => Usd += (Spot is null ? 0 : SpotCase.SpotUsd) + (OnDemand is null ? 0 : SpotCase.OnDemandUsd);

    /// <summary>The machine for a task with this choice: one that is there or coming, else a new one.</summary>
    public ReplayedMachine? For(SpotChoice choice, int now, Func<int?> nextZone)
    {
        var (takesSpot, takesOthers) = (choice != SpotChoice.Never, choice is SpotChoice.Allow or SpotChoice.Never);
        var (spot, other) = (takesSpot ? Spot : null, takesOthers ? OnDemand : null);
        var machine = spot?.JoinsAt > now && other?.JoinsAt <= now ? other : spot ?? other;
        if (machine is null && takesSpot) machine = Spot = AskForSpot(now, nextZone);
        if (machine is null && takesOthers) machine = OnDemand = new(null, now + boot);
        machine?.NeededAt = Math.Max(now, machine.NeededAt);
        return machine;
    }

    /// <summary>The spot offer of each zone, and last the one on demand.</summary>
    public List<SpotOffer> Offers(DateTimeOffset now) =>
    [
        .. _records.Select((record, zone) => OfferOf(record.Offer, SpotCase.SpotUsd) with
        {
            IsOpen = _avoidedUntil[zone] <= now, LifeHours = record.LifeHours, EmptyAt = record.EmptyAt,
        }),
        OfferOf(new("spot", "v100", "", Market.OnDemand), SpotCase.OnDemandUsd),
    ];

    public int? LikeliestZone(DateTimeOffset now) => Enumerable.Range(0, _records.Length)
        .Where(zone => _avoidedUntil[zone] <= now).Cast<int?>().MaxBy(zone => _records[zone!.Value].Chance);

    private SpotOffer OfferOf(MachineOffer offer, double usd) =>
        new([new(new("us-east"), offer)], usd * SpotCase.StepsInHour) { Boot = SpotCase.Time(boot), IdleFor = idleFor };

    private ReplayedMachine? AskForSpot(int now, Func<int?> nextZone)
    {
        while (_avoidedUntil.Min() <= SpotCase.At(now) && nextZone() is { } zone)
        {
            _records[zone] = _records[zone].After(job.HasSpot(zone, now), SpotCase.At(now));
            if (job.HasSpot(zone, now)) return new(zone, now + boot);
            _avoidedUntil[zone] = SpotCase.At(now) + Defaults.AvoidFor;
        }

        return null;
    }
}
