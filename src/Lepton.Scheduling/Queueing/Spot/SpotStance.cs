using Lepton.Model;

namespace Lepton.Scheduling.Queueing.Spot;

/// <summary>What decides which nodes the waiting tasks of a group take.</summary>
internal enum SpotReason
{
    /// <summary>The slack to the deadline.</summary>
    Slack,

    /// <summary>It, or a step after it, has no estimate, or it has run for longer than its estimate.</summary>
    NoEstimate,

    /// <summary>Only one market has nodes for it.</summary>
    OneMarket,

    /// <summary>It decides soon. It has just built its environment, or other regions are not heard yet.</summary>
    Pending,
}

/// <summary>Why the work takes a spot offer at no limit.</summary>
internal enum OfferBar
{
    None,

    /// <summary>It costs more than a machine on demand.</summary>
    Price,

    /// <summary>Its loss could take the job above its ceiling.</summary>
    Ceiling,

    /// <summary>The transfers there and back take longer than the slack.</summary>
    Time,
}

/// <param name="Rate">What an hour of progress is expected to cost there, with starts and egress.</param>
internal sealed record RatedOffer(SpotOffer Offer, double Rate, OfferBar Bar);

/// <summary>Which nodes the waiting tasks of a group take, and why.</summary>
/// <param name="Until">When the choice changes by the clock alone; null: never.</param>
internal sealed record SpotStance(SpotChoice Choice, SpotReason Reason, DateTimeOffset? Until = null)
{
    /// <summary>The offers whose machines they run on; null: all of their market.</summary>
    public IReadOnlyList<SpotOffer>? Takes { get; init; }

    /// <summary>The offer to rent now. There are several if none on demand is open, and any will do.</summary>
    public IReadOnlyList<SpotOffer> Rents { get; init; } = [];

    /// <summary>All spot offers, best first.</summary>
    public IReadOnlyList<RatedOffer> Offers { get; init; } = [];

    /// <summary>See <see cref="SpotPolicy.Limit"/>.</summary>
    public double Limit { get; init; }

    /// <summary>When the limit reaches the next offer, or else the rate on demand.</summary>
    public (DateTimeOffset At, double To)? Rises { get; init; }
}
