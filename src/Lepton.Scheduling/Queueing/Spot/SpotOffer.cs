using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Scheduling.Queueing.Spot;

/// <summary>The time and the egress of bringing bytes to a region.</summary>
internal readonly record struct TransferCost(TimeSpan Time, double Usd)
{
    /// <summary>A transfer of centuries would leave the calendar.</summary>
    public static TransferCost Of((double Seconds, double Usd) cost) =>
        new(TimeSpan.FromSeconds(Math.Min(cost.Seconds, int.MaxValue)), cost.Usd);

    public static TransferCost operator +(TransferCost one, TransferCost other) =>
        new(one.Time + other.Time, one.Usd + other.Usd);
}

/// <summary>One way in the fleet to rent the machines of a task or gang.</summary>
/// <param name="Machines">One offer, or one for each role of a gang. They share their market and their zone.</param>
/// <param name="UsdPerHour">What its pool pays for the whole task or gang.</param>
internal sealed record SpotOffer(ImmutableArray<RegionOffer> Machines, double UsdPerHour)
{
    public RegionOffer Id => Machines[0];

    public RegionId Region => Id.Region;

    public bool IsSpot => Id.Offer.Market == Market.Spot;

    /// <summary>Its pool could launch it now.</summary>
    public bool IsOpen { get; init; } = true;

    /// <summary>How long its machines usually take to join.</summary>
    public TimeSpan Boot { get; init; }

    /// <summary>How long they may take.</summary>
    public TimeSpan JoinWithin { get; init; }

    public TimeSpan IdleFor { get; init; }

    /// <summary>See <see cref="SpotRecord.LifeHours"/>.</summary>
    public double LifeHours { get; init; } = SpotRecord.FirstLifeHours;

    /// <summary>See <see cref="SpotRecord.EmptyAt"/>.</summary>
    public DateTimeOffset? EmptyAt { get; init; }

    /// <summary>What bringing the work's inputs there takes.</summary>
    public TransferCost Inputs { get; init; }

    /// <summary>The place of its region among those that the spec lists in order; else 0.</summary>
    public int Rank { get; init; }

    /// <summary>How many such tasks or gangs its pool could run at once.</summary>
    public long Units { get; init; } = 1;
}
