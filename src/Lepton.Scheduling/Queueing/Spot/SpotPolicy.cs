using Lepton.Model;

namespace Lepton.Scheduling.Queueing.Spot;

/// <summary>Chooses among the offers of all regions for a task or gang with a deadline, at one moment.</summary>
/// <remarks>
/// <b>Input</b> the offers, the work that is left and the time. <b>Output</b> the offers that the work takes, and
/// the one to rent. Each offer has a rate for an hour of progress. The work pays up to a limit, which rises from the
/// best rate to that on demand as its spare time runs out. <b>Cost</b> O(spot offers × offers on demand).
/// <b>Limits</b> Those of <see cref="SpotDeadline"/>. It sends no probes, and learns only from real rentals.
/// <b>Source</b> The problem is that of "SkyNomad", NSDI 2027.
/// </remarks>
internal sealed class SpotPolicy
{
    /// <summary>An offer that was empty this recently is asked after the others, and never in a hurry.</summary>
    public static readonly TimeSpan Lately = TimeSpan.FromMinutes(3);

    /// <summary>An offer gains an hour of expected life for each hour since it was empty, up to this many.</summary>
    private const double MostAge = 24;

    /// <summary>The limit of short work rises as if it had this much more to do.</summary>
    private static readonly TimeSpan s_pad = TimeSpan.FromHours(5);

    private readonly SpotWork _work;
    private readonly DateTimeOffset _now;
    private readonly SpotCosts _costs;
    private readonly List<SpotOffer> _onDemand;
    private readonly List<RatedOffer> _spot;
    private readonly double _least;
    private readonly double _dearest;

    /// <param name="carry">The transfer of the work's checkpoint between two regions.</param>
    public SpotPolicy(
        SpotDeadline deadline, IReadOnlyList<SpotOffer> offers, Func<RegionId, RegionId, TransferCost> carry,
        SpotWork work, DateTimeOffset now)
    {
        (_work, _now, _costs) = (work, now, new SpotCosts(deadline, offers, carry, work));
        Way = _costs.WayToOnDemand();
        Deadline = deadline with { FinishBy = deadline.FinishBy - Way, Doubt = work.Doubt };
        var spot = offers.Where(offer => offer.IsSpot).ToList();

        // Of the machines on demand, the cheapest comes first that the checkpoint reaches in time.
        var time = deadline.FinishBy - now - work.Left - work.Doubt - deadline.Restart;
        _onDemand =
        [
            .. _costs.OnDemand
                .OrderBy(offer => _costs.To(offer).Time is var way && way > time && way > Way ? way : default)
                .ThenBy(offer => !_costs.Pays(offer)).ThenBy(offer => offer.Rank)
                .ThenBy(offer => _costs.Usual(offer, work.Left)),
        ];
        _dearest = _onDemand is [var fallback, ..] ? WholeRate(fallback) : spot.Select(RateOf).DefaultIfEmpty().Max();
        _spot = [.. spot.Select(offer => new RatedOffer(offer, RateOf(offer), BarOf(offer))).OrderBy(one => one.Rate)];
        _least = Math.Min(_dearest, _spot.Find(one => one.Bar == OfferBar.None)?.Rate ?? _dearest);

        // limit = best + (on demand - best) × exp(-spare / (scale × (left + pad)))
        Limit = Spare <= TimeSpan.Zero ? _dearest : _least + ((_dearest - _least) * Math.Exp(-Spare / Rise));
    }

    /// <summary>The deadline with the work's doubt, less the time for the way to on demand.</summary>
    public SpotDeadline Deadline { get; }

    /// <summary>The most that the work pays now for an hour of progress.</summary>
    public double Limit { get; }

    /// <summary>A spot machine that was asked for in time is awaited until then.</summary>
    public DateTimeOffset AwaitsUntil =>
        HasOther ? Deadline.LastSpotStart(_work.Left) + Deadline.Restart : DateTimeOffset.MaxValue;

    private TimeSpan Way { get; }

    private bool HasOther => _costs.OnDemand.Count > 0 || _work.HasOtherNodes;

    private TimeSpan Slack => Deadline.LastSpotStart(_work.Left) - _now;

    private TimeSpan Spare => Deadline.WaitsUntil(_work.Left) - _now;

    private TimeSpan Rise => Deadline.Scale * (_work.Left + s_pad);

    /// <summary>What the work takes while it waits.</summary>
    public SpotStance Decide()
    {
        var (choice, taken) = (Deadline.ChoiceAt(_now, _work.Left), Taken());
        var best = _spot.Find(one => one.Bar == OfferBar.None)?.Offer;
        if (!HasOther && (_spot.Count > 0 || _work.HasSpotNodes))
        {
            DateTimeOffset? until = taken.Count < _spot.Count && Spare > TimeSpan.Zero ? _now + Spare : null;
            return OnSpot(new(SpotChoice.Allow, SpotReason.OneMarket, until), taken, Next(taken, isUrgent: false));
        }

        if (choice == SpotChoice.Never) return OnDemand(new(choice, SpotReason.Slack), []);
        if (choice == SpotChoice.Await && (best is not null || _work.HasSpotNodes))
        {
            var waits = new SpotStance(choice, SpotReason.Slack, _now + Spare);
            return OnSpot(waits, taken is [] && best is not null ? [best] : taken, Next(taken, isUrgent: false));
        }

        var either = new SpotStance(SpotChoice.Allow, SpotReason.Slack, _now + Slack);
        return Next(taken, isUrgent: _onDemand.Count > 0) is { } spot
            ? OnSpot(either, taken, spot)
            : OnDemand(either, taken);
    }

    /// <summary>The spot offer that running work should rent and move to; null: it stays.</summary>
    /// <remarks>The new machine boots while the work still runs, so only loading and transfer cost it time.</remarks>
    public SpotOffer? MoveFrom(SpotOffer current)
    {
        if (!Deadline.WantsSpot(_now, _work.Left)) return null;
        return Next(Taken().FindAll(Pays), isUrgent: false);

        // saving × stay > hurdle × (price × boot + limit × (loading + transfer) + egress)
        bool Pays(SpotOffer to) => to.Rank <= current.Rank
            && (current.UsdPerHour - to.UsdPerHour) * StayOn(to) > Hurdle(to) * (_costs.To(to).Usd
                + (to.UsdPerHour * to.Boot.TotalHours) + (Limit * (_costs.StartOn(to) - to.Boot).TotalHours))
            && _costs.WayBack(to, _costs.Leaving(current.UsdPerHour)) is not null;

        // The life that is assumed before any rental is short already.
        double Hurdle(SpotOffer to) => !current.IsSpot && to.LifeHours == SpotRecord.FirstLifeHours
            ? Deadline.ReturnHurdle
            : Deadline.MoveHurdle;
    }

    /// <summary>How long its inputs and its checkpoint take to reach an offer's region.</summary>
    public TimeSpan TransferTo(SpotOffer offer) => _costs.To(offer).Time;

    // stay = min(left, mean life + min(24 h, time since the offer was empty))
    private double StayOn(SpotOffer offer) => Math.Min(
        _work.Left.TotalHours, offer.LifeHours + Math.Clamp((_now - offer.EmptyAt)?.TotalHours ?? MostAge, 0, MostAge));

    // rate = price + (price × start + egress) / stay
    private double RateOf(SpotOffer offer) => offer.UsdPerHour + (_costs.Usual(offer, default) / StayOn(offer));

    private double WholeRate(SpotOffer offer) => _costs.Usual(offer, _work.Left) / _work.Left.TotalHours;

    private OfferBar BarOf(SpotOffer spot) =>
        _onDemand.Count > 0 && WholeRate(spot) > _dearest ? OfferBar.Price
        : _costs.WayBack(spot, leaving: 0) is not { } back ? OfferBar.Ceiling
        : HasOther && _costs.To(spot).Time + back - Way is { Ticks: > 0 } more && more >= Slack ? OfferBar.Time
        : OfferBar.None;

    /// <summary>The offers up to the limit, best first.</summary>
    private List<SpotOffer> Taken() =>
    [
        .. from one in _spot
           where one.Bar == OfferBar.None && (one.Rate <= Limit || IsBesideBest(one.Offer))
           orderby one.Offer.Rank, one.Rate
           select one.Offer,
    ];

    /// <summary>Waiting for the best zone saves too little if another of its region has the same price.</summary>
    private bool IsBesideBest(SpotOffer offer) =>
        _spot.Find(one => one.Bar == OfferBar.None)!.Offer is var best
        && offer.Region == best.Region && offer.UsdPerHour <= best.UsdPerHour;

    private SpotOffer? Next(List<SpotOffer> taken, bool isUrgent) =>
        taken.Find(offer => offer.IsOpen && !(_now - offer.EmptyAt < Lately))
        ?? (isUrgent ? null : taken.Find(offer => offer.IsOpen));

    private SpotStance OnSpot(SpotStance stance, List<SpotOffer> taken, SpotOffer? rent)
    {
        var above = _spot.Find(one => one.Bar == OfferBar.None && one.Rate > Limit && one.Rate < _dearest);
        return stance with
        {
            Takes = taken,
            Rents = rent is null ? [] : [rent],
            Offers = _spot,
            Limit = Limit,
            Rises = above is not null
                ? (_now + Spare + (Rise * Math.Log((above.Rate - _least) / (_dearest - _least))), above.Rate)
                : Spare > TimeSpan.Zero && Limit < _dearest ? (_now + Spare, _dearest) : null,
        };
    }

    /// <summary>While there is time, work that takes spot waits for a machine that its ceiling pays for.</summary>
    private SpotStance OnDemand(SpotStance stance, List<SpotOffer> taken)
    {
        var last = Deadline.LastSpotStart(_work.Left) + Deadline.AtRisk(_work.Left) + (Deadline.Restart / 2);
        var mayWait = _spot.Count > 0 && _now < last && _onDemand.Exists(_costs.Pays);
        var usable = mayWait ? _onDemand.FindAll(_costs.Pays) : _onDemand;
        var open = usable.Find(offer => offer.IsOpen);
        var cost = open is null ? double.PositiveInfinity : _costs.Usual(open, _work.Left);
        return stance with
        {
            Takes = [.. taken, .. usable.Where(offer => _costs.Usual(offer, _work.Left) <= cost)],
            Rents = open is null ? usable : [open],
            Offers = stance.Choice == SpotChoice.Never ? [] : _spot,
            Limit = Limit,
        };
    }
}
