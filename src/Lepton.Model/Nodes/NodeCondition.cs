using Orleans;

namespace Lepton.Model;

[GenerateSerializer, Alias("NodeConditionKind")]
internal enum NodeConditionKind
{
    /// <summary>The agent cannot write to one of its folders.</summary>
    Disk,

    /// <summary>The agent cannot start a process.</summary>
    Processes,

    /// <summary>The container engine is unavailable.</summary>
    Engine,

    /// <summary>One of the operator's checks has failed.</summary>
    Check,

    /// <summary>An InfiniBand port that was active is down.</summary>
    Link,

    /// <summary>The checks of a join or a repair are still running.</summary>
    Checking,

    /// <summary>Work fails here that succeeds elsewhere. The region raises this kind, not the agent.</summary>
    Failures,

    /// <summary>Its agent is below the <see cref="VersionFloor"/>. The node raises this kind, not the agent.</summary>
    Version,
}

/// <summary>A reason why a node cannot do all of its work. A node has at most one of each kind.</summary>
[GenerateSerializer, Immutable, Alias("NodeCondition")]
internal sealed record NodeCondition(
    [property: Id(0)] NodeConditionKind Kind,
    [property: Id(1)] string Message,
    [property: Id(2)] DateTimeOffset Since)
{
    public bool StartsNothing =>
        Kind is NodeConditionKind.Disk or NodeConditionKind.Processes or NodeConditionKind.Checking;

    /// <summary>The node could still run tasks, so its region decides whether it is drained.</summary>
    public bool WantsRepair => Kind is NodeConditionKind.Check or NodeConditionKind.Link;

    public bool IsFault => Kind != NodeConditionKind.Checking;
}
