using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Queueing.Reserving;

namespace Lepton.Scheduling.Queueing.Preempting;

/// <summary>What to stop for a preemptor, and where it then fits.</summary>
/// <param name="Tasks">Empty if the preemptor fits once the tasks that are stopping have left.</param>
internal sealed record Victims(ImmutableArray<Piece> Pieces, IReadOnlyList<RunningTask> Tasks, VictimCost Cost)
{
    /// <summary>What each member of the preemptor takes on its node.</summary>
    public long[] Each { get; init; } = [];

    /// <summary>What the preemptor takes of its quota in all.</summary>
    public long[] Quota { get; init; } = [];

    /// <summary>Those of the tasks that ran beyond the minimum of an elastic task.</summary>
    public IReadOnlySet<TaskId> Surplus { get; init; } = ImmutableHashSet<TaskId>.Empty;
}

/// <summary>The cost of a set of victims. Sets are compared field by field, and the smaller one is preferred.</summary>
/// <param name="ReadyAt">The ticks from which no victim is protected; 0 if none is now.</param>
/// <param name="Rank">The highest <see cref="PreemptionRules.RankOf"/> of a victim.</param>
/// <param name="WorkLost">Seconds × share of the region, summed over the victims.</param>
internal readonly record struct VictimCost(long ReadyAt, long Rank, double WorkLost, int Count)
    : IComparable<VictimCost>
{
    /// <summary>The share of the region that the victims hold. It is not compared.</summary>
    public double Size { get; init; }

    public VictimCost Plus(in VictimCost other) => new(
        Math.Max(ReadyAt, other.ReadyAt), Math.Max(Rank, other.Rank), WorkLost + other.WorkLost, Count + other.Count)
    {
        Size = Size + other.Size,
    };

    public int CompareTo(VictimCost other) =>
        ReadyAt != other.ReadyAt ? ReadyAt.CompareTo(other.ReadyAt)
        : Rank != other.Rank ? Rank.CompareTo(other.Rank)
        : Rounded(WorkLost) != Rounded(other.WorkLost) ? WorkLost.CompareTo(other.WorkLost)
        : Count.CompareTo(other.Count);

    /// <summary>Equal sums differ in their last bits by the order of addition.</summary>
    private static float Rounded(double work) => (float)work;
}
