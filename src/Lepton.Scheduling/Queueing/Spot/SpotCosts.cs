using Lepton.Model;

namespace Lepton.Scheduling.Queueing.Spot;

/// <summary>What a task or gang costs on each offer, as expected and at the worst. Amounts are US dollars.</summary>
/// <param name="carry">The transfer of its checkpoint between two regions.</param>
internal sealed class SpotCosts(
    SpotDeadline deadline, IReadOnlyList<SpotOffer> offers, Func<RegionId, RegionId, TransferCost> carry, SpotWork work)
{
    /// <summary>A ceiling lies at least this far above the cost on demand.</summary>
    private const double CeilingFactor = 1.05;

    /// <summary>The ceiling of short work still pays for so many spot machines that are lost at once.</summary>
    private const int WastedStarts = 2;

    private readonly SpotFunds _funds = work.Funds ?? new(double.PositiveInfinity, work.Left);
    private bool? _isGuarded;

    public List<SpotOffer> OnDemand { get; } = [.. offers.Where(offer => !offer.IsSpot)];

    /// <summary>
    /// A ceiling that not even the bare work on demand could keep has lost a condition, and binds no longer.
    /// </summary>
    private bool IsGuarded => _isGuarded ??= work.Funds is not null && OnDemand.Count > 0
        && OnDemand.Min(PriceOf) * (_funds.Work - deadline.AtRisk(work.Left)).TotalHours <= _funds.Usd;

    /// <summary>What must be brought to an offer's region before the work can start there.</summary>
    public TransferCost To(SpotOffer offer) => To(offer, work.CheckpointIn);

    /// <summary>The time from the launch until the work computes.</summary>
    public TimeSpan StartOn(SpotOffer offer) => offer.Boot + deadline.Loading + To(offer).Time;

    /// <summary>The cost of so much work on an offer, without an interruption.</summary>
    public double Usual(SpotOffer offer, TimeSpan run) =>
        (offer.UsdPerHour * (run + StartOn(offer)).TotalHours) + To(offer).Usd;

    /// <summary>Whether the ceiling pays for all the work on this machine on demand.</summary>
    public bool Pays(SpotOffer onDemand) => !IsGuarded || Worst(onDemand, work.CheckpointIn) <= _funds.Usd;

    /// <summary>The way to the nearest machine on demand that the ceiling pays for, else the cheapest.</summary>
    public TimeSpan WayToOnDemand() => WayFrom(work.CheckpointIn, _funds.Usd);

    /// <summary>
    /// The guard. If the ceiling holds when this spot machine is lost at the worst moment, it returns the transfer
    /// from there to a machine on demand. Otherwise it returns null.
    /// </summary>
    /// <param name="leaving">What the work loses by leaving the machine that it has.</param>
    public TimeSpan? WayBack(SpotOffer spot, double leaving)
    {
        var rest = _funds.Usd - leaving - Wasted(spot);
        return IsGuarded && OnDemand.Min(offer => Worst(offer, spot.Region)) > rest ? null : WayFrom(spot.Region, rest);
    }

    /// <summary>The cost without an interruption, that on demand, and a ceiling that the guard keeps.</summary>
    public (double Least, double OnDemand, double Ceiling) Quote()
    {
        var (onDemand, worst) = (OnDemand.Min(Whole), OnDemand.Min(offer => Worst(offer, null)));
        if (offers.Where(offer => offer.IsSpot && Whole(offer) < onDemand).MinBy(Whole) is not { } spot)
        {
            return (onDemand, onDemand, worst * CeilingFactor);
        }

        // Work that has had to start on demand pays for that start twice if it returns to spot.
        var again = OnDemand.Min(offer => PriceOf(offer) * (deadline.Restart + offer.IdleFor).TotalHours)
            + Leaving(OnDemand.Min(PriceOf));
        return (Whole(spot), onDemand, Math.Max(worst * CeilingFactor, worst + (WastedStarts * Wasted(spot)) + again));

        double Whole(SpotOffer offer) => To(offer).Usd
            + (PriceOf(offer) * (_funds.Work + StartOn(offer) + offer.IdleFor).TotalHours);
    }

    /// <summary>What a machine at this price has computed in vain at most, when it is left.</summary>
    public double Leaving(double usdPerHour) => usdPerHour * (deadline.CheckpointEvery ?? TimeSpan.Zero).TotalHours;

    private TransferCost To(SpotOffer offer, RegionId? from) =>
        from is { } region && region != offer.Region ? offer.Inputs + carry(region, offer.Region) : offer.Inputs;

    private double PriceOf(SpotOffer offer) =>
        offer.IsSpot ? offer.UsdPerHour : Math.Max(offer.UsdPerHour, _funds.LeastUsdPerHour);

    private double Worst(SpotOffer onDemand, RegionId? from)
    {
        var (way, usd) = To(onDemand, from);
        return usd + (PriceOf(onDemand) * (_funds.Work + deadline.Restart + way + onDemand.IdleFor).TotalHours);
    }

    /// <summary>A start that keeps no work, and what spot that is dearer than on demand adds over the rest.</summary>
    private double Wasted(SpotOffer spot)
    {
        var (way, cheapest) = (To(spot), OnDemand.Select(PriceOf).DefaultIfEmpty(spot.UsdPerHour).Min());
        var time = deadline.Restart + way.Time + deadline.AtRisk(work.Left) + spot.IdleFor;
        return way.Usd + (spot.UsdPerHour * time.TotalHours)
            + (Math.Max(0, spot.UsdPerHour - cheapest) * _funds.Work.TotalHours);
    }

    private TimeSpan WayFrom(RegionId? from, double funds)
    {
        if (OnDemand.Count == 0) return TimeSpan.Zero;
        var most = IsGuarded ? Math.Max(funds, OnDemand.Min(offer => Worst(offer, from))) : double.PositiveInfinity;
        return OnDemand.Where(offer => Worst(offer, from) <= most).Min(offer => To(offer, from).Time);
    }
}
