using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>What a device does now, and for whom.</summary>
/// <param name="Load">By the newest sweep of its agent; null: none was heard of.</param>
/// <param name="IdleSince">Since when it is held and no kernel ran; null: it computes, is free, or nobody can say.</param>
/// <param name="Tasks">Who holds some of it.</param>
[GenerateSerializer, Immutable, Alias("DeviceActivity")]
public sealed record DeviceActivity(
    [property: Id(0)] string Uuid,
    [property: Id(1)] DeviceLoad? Load,
    [property: Id(2)] DateTimeOffset? IdleSince,
    [property: Id(3)] ImmutableArray<TaskId> Tasks)
{
    /// <summary>A held device on which no kernel ran for so long does not compute.</summary>
    public static readonly TimeSpan IdleAfter = TimeSpan.FromMinutes(10);

    /// <summary>Whose tasks these are, each team once; unset: not known.</summary>
    [Id(4)] public ImmutableArray<TenantId> Teams { get; init; }
}

/// <summary>What the devices of a node do now.</summary>
[GenerateSerializer, Immutable, Alias("NodeActivity")]
public sealed record NodeActivity(
    [property: Id(0)] NodeId Node,
    [property: Id(1)] ImmutableArray<DeviceActivity> Devices)
{
    /// <summary>What its running attempts have used of their devices so far.</summary>
    [Id(2)] internal ImmutableArray<RunningUsage> Usage { get; init; }
}

/// <summary>What a running attempt has used of its devices, as of its agent's last heartbeat.</summary>
[GenerateSerializer, Immutable, Alias("RunningUsage")]
internal sealed record RunningUsage([property: Id(0)] AttemptId Attempt, [property: Id(1)] AttemptUsage Usage);
