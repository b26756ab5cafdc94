using Lepton.Model;

namespace Lepton.Scheduling.StateMachines.Agents;

/// <summary>What an <see cref="AgentMachine"/> wants done, in order.</summary>
public sealed class AgentEffects
{
    private readonly List<AgentEffect> _items = [];

    public IReadOnlyList<AgentEffect> Items => _items;

    public void Add(AgentEffect effect) => _items.Add(effect);

    public void Clear() => _items.Clear();
}

/// <summary>One thing to do on the machine.</summary>
public closed record AgentEffect;

/// <summary>Start this attempt's process; then call <see cref="AgentMachine.Started"/>, or <see cref="AgentMachine.Ended"/> if it cannot start.</summary>
public sealed record StartAttempt(Assignment Assignment) : AgentEffect;

/// <summary>End this attempt's process: ask, and kill after <see cref="Grace"/>; null = kill at once. A later order may be stricter.</summary>
public sealed record StopAttempt(AttemptId Attempt, AttemptEndCause Cause, TimeSpan? Grace) : AgentEffect;

/// <summary>The agent leaves: what is worth keeping of ended attempts is kept by then, or given up; their ends must still be told.</summary>
public sealed record KeepUntil(DateTimeOffset Until) : AgentEffect;

/// <summary>All processes may run until then (the agent's own clock): give it to every shim.</summary>
public sealed record RenewDeadline(DateTimeOffset Until) : AgentEffect
{
    /// <summary>The lease is the long one of an announced outage.</summary>
    public bool IsLong { get; init; }
}

/// <summary>Freeze this attempt; then call <see cref="AgentMachine.Paused"/>.</summary>
internal sealed record PauseAttempt(AttemptId Attempt) : AgentEffect;

/// <summary>Thaw this attempt, and keep the length of all its pauses for the next agent.</summary>
internal sealed record ResumeAttempt(AttemptId Attempt, TimeSpan Paused) : AgentEffect;

/// <summary>Download this checkpoint, and report to <see cref="AgentMachine.Prefetched"/>.</summary>
internal sealed record StartPrefetch(Prefetch Order) : AgentEffect;

/// <summary>Stop the prefetch of this task. Its files stay until the cache needs their space.</summary>
internal sealed record EndPrefetch(TaskId Task) : AgentEffect;

/// <summary>The outcome is in safe hands: delete what is kept of this attempt.</summary>
public sealed record ForgetAttempt(AttemptId Attempt) : AgentEffect;

/// <summary>Repair these devices; then call <see cref="AgentMachine.Repaired"/>.</summary>
public sealed record Repair(RepairOrder Order) : AgentEffect;

/// <summary>Write down for people what happened.</summary>
public sealed record Remark(string Text) : AgentEffect;

/// <summary>Send <see cref="AgentMachine.NextBeat"/> now.</summary>
public sealed record BeatNow : AgentEffect;
