using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Scheduling.StateMachines.Agents;

/// <summary>An attempt that an earlier agent process started and this one found on the machine, running or ended.</summary>
public sealed record AdoptedAttempt(
    AttemptId Attempt,
    Epoch NodeEpoch,
    Capacity Demand,
    DateTimeOffset StartedAt,
    TimeSpan? TimeLimit,
    TimeSpan Grace,
    AttemptEnd? End)
{
    public ImmutableArray<DeviceGrant> Devices { get; init; } = [];

    public DisconnectPolicy Disconnect { get; init; } = DisconnectPolicy.Default;

    /// <summary>See <see cref="ReplicaSpec.Drain"/>.</summary>
    internal TimeSpan Drain { get; init; }

    /// <summary>The length of its pauses that are over.</summary>
    public TimeSpan Paused { get; init; }

    /// <summary>When the pause began that lasts; null: it is not paused.</summary>
    public DateTimeOffset? PausedSince { get; init; }
}
