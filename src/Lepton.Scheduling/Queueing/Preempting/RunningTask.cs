using Lepton.Model;

namespace Lepton.Scheduling.Queueing.Preempting;

/// <summary>A possible victim: a task, a whole gang, or the capacity that is held for a waiting one.</summary>
internal sealed record RunningTask
{
    public required TaskId Task { get; init; }

    public required int Node { get; init; }

    public required int Queue { get; init; }

    public required int Priority { get; init; }

    public required DateTimeOffset StartedAt { get; init; }

    /// <summary>Interval of its checkpoints; null = it writes none, so all its work is lost.</summary>
    public TimeSpan? CheckpointEvery { get; init; }

    /// <summary>Since when its newest kept checkpoint was whole; null: none is known.</summary>
    public DateTimeOffset? SavedAt { get; init; }

    /// <summary>What a restart would spend on its checkpoint.</summary>
    public TimeSpan TransferTime { get; init; }

    /// <summary>Its spec lets it be preempted. Otherwise it can only stop as surplus.</summary>
    public bool IsPreemptible { get; init; } = true;

    /// <summary>Its devices have computed nothing for a while.</summary>
    public bool IsIdle { get; init; }

    /// <summary>Set if it has not started, and only holds capacity: the time at which its own victims stop.</summary>
    public DateTimeOffset? HeldFrom { get; init; }

    /// <summary>
    /// Shared by all tasks of an elastic array: some of them give way to other work, whatever their priority. Null: it
    /// is of none.
    /// </summary>
    public Surplus? Surplus { get; init; }

    /// <summary>The members that an elastic gang needs at least; null for anything else.</summary>
    public int? MinimumMembers { get; init; }

    /// <summary>It may still go as one beyond the minimum.</summary>
    public bool IsSpare => Members.Count == 0 && Surplus is { IsLeft: true };

    /// <summary>What it holds in all.</summary>
    public required long[] Amounts { get; init; }

    /// <summary>The members of a gang, each on its node with its own amounts; empty: it is a single task.</summary>
    public IReadOnlyList<RunningTask> Members { get; init; } = [];

    /// <summary>The members of a gang, or the task itself.</summary>
    public IReadOnlyList<RunningTask> Parts => Members.Count == 0 ? [this] : Members;

    // lost = time since its newest checkpoint
    // none is known: lost = time since it started, less whole intervals of checkpoints
    /// <summary>Work that is lost if it ends now.</summary>
    public TimeSpan WorkLost(DateTimeOffset now)
    {
        var ran = now > StartedAt ? now - StartedAt : TimeSpan.Zero;
        if (SavedAt is { } saved)
        {
            var since = now > saved ? now - saved : TimeSpan.Zero;
            return since < ran ? since : ran;
        }

        return CheckpointEvery is { Ticks: > 0 } every ? TimeSpan.FromTicks(ran.Ticks % every.Ticks) : ran;
    }
}
