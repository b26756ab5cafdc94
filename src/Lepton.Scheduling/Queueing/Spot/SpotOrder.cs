using Lepton.Model;

namespace Lepton.Scheduling.Queueing.Spot;

/// <summary>Names the machines that are wanted for the waiting tasks of a group, or for the move of one.</summary>
/// <param name="Task">The first task of the group, or of the task or gang that would move.</param>
internal readonly record struct OrderId(TaskId Task, bool IsMove);

/// <summary>The offer that an owner has chosen for some work. The choice stands while its machines come.</summary>
internal sealed class SpotOrder(OrderId id, SpotOffer offer, SpotStance stance, OfferChoice choice, DateTimeOffset at)
{
    public OrderId Id => id;

    public SpotOffer Offer => offer;

    public SpotStance Stance => stance;

    public OfferChoice Choice => choice;

    public int Tasks { get; set; }

    /// <summary>The attempt that would move; 0 for waiting tasks.</summary>
    public int Attempt { get; init; }

    /// <summary>See <see cref="SpotPolicy.AwaitsUntil"/>.</summary>
    public DateTimeOffset Until { get; set; } = DateTimeOffset.MaxValue;

    /// <summary>How long its machines may stand ready without the work starting on them.</summary>
    public TimeSpan ReadyFor { get; init; }

    public MachineSupply Supply { get; private set; } = new(SupplyPhase.Asked);

    /// <summary>When the supply came into its phase.</summary>
    public DateTimeOffset Since { get; private set; } = at;

    public DateTimeOffset HeardAt { get; private set; } = at;

    /// <summary>When it was last sent to its region, and for how many tasks; null: never.</summary>
    public (DateTimeOffset At, int Tasks)? Sent { get; set; }

    public void Hear(MachineSupply supply, DateTimeOffset now)
    {
        if (supply.Phase == SupplyPhase.Asked) return;
        if (supply.Phase != Supply.Phase) Since = now;
        (Supply, HeardAt) = (supply, now);
    }
}
