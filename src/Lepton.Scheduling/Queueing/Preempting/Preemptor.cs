using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Queueing.Reserving;

namespace Lepton.Scheduling.Queueing.Preempting;

/// <summary>Who wants room: a task or gang that fits nowhere, or whose quota others hold.</summary>
/// <param name="Amounts">What it needs in all.</param>
/// <param name="Pieces">Members that start together; 1 for a task.</param>
internal sealed record Preemptor(int Queue, int Priority, long[] Amounts, int Pieces = 1)
{
    /// <summary>Rules about failure domains that it must keep with those who run, and with those who would be gone; null: none.</summary>
    public DomainLimits? Limits { get; init; }

    /// <summary>Only work beyond the minimum of elastic tasks is to be ended for it.</summary>
    public bool TakesSurplusOnly { get; init; }

    /// <summary>It is a replica: others are not safe from it for their minimum run time.</summary>
    public bool IsUrgent { get; init; }

    /// <summary>The older replica that it may stop, whatever the rules say.</summary>
    public JobId? Replaces { get; init; }

    /// <summary>The tasks and gangs of its own priority that it may preempt, as it is overdue; null: none.</summary>
    public IReadOnlySet<TaskId>? Overtakes { get; init; }

    /// <summary>What each member needs.</summary>
    public long[] Each { get; } = Pieces == 1 ? Amounts : [.. Amounts.Select(a => a / Pieces)];
}

/// <summary>What to end for a preemptor, and where it then fits.</summary>
/// <param name="Cost">Work lost: seconds × share of all there is, summed over the victims.</param>
internal sealed record Victims(ImmutableArray<Piece> Pieces, IReadOnlyList<RunningTask> Tasks, double Cost)
{
    public int Node => Pieces[0].Node;

    /// <summary>What each member of the preemptor takes there.</summary>
    public long[] Each { get; init; } = [];

    /// <summary>Those of the tasks that ran beyond the minimum of an elastic task.</summary>
    public IReadOnlySet<TaskId> Surplus { get; init; } = ImmutableHashSet<TaskId>.Empty;
}
