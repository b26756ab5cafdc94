using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>A member holds back the end of its attempt, and asks its job for a <see cref="GangVerdict"/>.</summary>
[GenerateSerializer, Immutable, Alias("JudgeGang")]
internal sealed record JudgeGang([property: Id(0)] AttemptId Attempt, [property: Id(1)] GangRun Gang) : Message;

/// <summary>A job stops a member of a failed gang. The reply is a <see cref="MemberEnd"/>, once it has ended.</summary>
[GenerateSerializer, Immutable, Alias("AskMemberEnd")]
internal sealed record AskMemberEnd([property: Id(0)] TaskId Task, [property: Id(1)] GangRun Gang) : Message
{
    /// <summary>The reason of that stop. Nodes recognise the stop by it.</summary>
    public const string Why = "Stopped because another member of its gang has failed.";
}

/// <param name="Row">The member's record with the end of its attempt; null if it has none in this start.</param>
/// <param name="IsHeld">The end is not stored yet, and waits for the verdict.</param>
[GenerateSerializer, Immutable, Alias("MemberEnd")]
internal sealed record MemberEnd([property: Id(0)] TaskRow? Row, [property: Id(1)] bool IsHeld) : Reply;

/// <summary>What a job has decided about one start of a gang, from the ends of all members.</summary>
/// <param name="Attempts">The attempt of each rank; 0 if it had none.</param>
[GenerateSerializer, Immutable, Alias("GangVerdict")]
internal sealed record GangVerdict(
    [property: Id(0)] GangRun Gang, [property: Id(1)] ImmutableArray<int> Attempts) : Reply
{
    /// <summary>The index of the task that failed first; null if Lepton itself had stopped a member.</summary>
    [Id(2)] public int? First { get; init; }

    /// <summary>The message for the members that only followed.</summary>
    [Id(3)] public string Why { get; init; } = "";

    /// <summary>The gang does not start again.</summary>
    [Id(4)] public bool IsFinal { get; init; }

    /// <summary>The newest <see cref="ProgressMark.At"/> of any member.</summary>
    [Id(5)] public DateTimeOffset? ProgressedAt { get; init; }

    /// <summary>The whole gang can resume from a checkpoint.</summary>
    [Id(6)] public bool CanResume { get; init; }

    /// <summary>A member was thawed shortly before the failure.</summary>
    [Id(7)] public bool FollowsThaw { get; init; }

    /// <summary>The retries that earlier failures of the gang's program have used.</summary>
    [Id(8)] public int SharedRetries { get; init; }

    /// <summary>This failure uses another one of them.</summary>
    [Id(9)] public bool UsesSharedRetry { get; init; }

    [Id(10)] public GangRestart? Restart { get; init; }

    /// <summary>What the failure says about the checkpoint of the task <see cref="RestoredBy"/>.</summary>
    [Id(810)] public RestoreVerdict Restore { get; init; }

    [Id(811)] public int RestoredBy { get; init; }
}

/// <summary>Tells a region when a failed gang starts again.</summary>
/// <param name="FaultyNode">The node whose fault it was; null if the program has failed.</param>
[GenerateSerializer, Immutable, Alias("GangRestart")]
internal sealed record GangRestart([property: Id(0)] DateTimeOffset At, [property: Id(1)] NodeId? FaultyNode);

/// <summary>A node tells its region that it stops an attempt, so that the rest of its gang stops too.</summary>
[GenerateSerializer, Immutable, Alias("MemberEvicted")]
internal sealed record MemberEvicted([property: Id(0)] AttemptId Attempt, [property: Id(1)] bool IsSpotNotice)
    : Message;

/// <summary>A member tells its region that it has exited with 0, and waits for a <see cref="SettleMember"/>.</summary>
/// <param name="Run">What the region learns from the attempt.</param>
[GenerateSerializer, Immutable, Alias("MemberExited")]
internal sealed record MemberExited(
    [property: Id(0)] AttemptId Attempt, [property: Id(1)] GangRun Gang, [property: Id(2)] TaskSettled Run) : Message
{
    public const string Why = "It has exited with 0, and succeeds when the other members of its gang have ended.";
}

/// <summary>A region tells a member that has exited with 0 whether it has succeeded or starts again.</summary>
[GenerateSerializer, Immutable, Alias("SettleMember")]
internal sealed record SettleMember([property: Id(0)] AttemptId Attempt, [property: Id(1)] bool Restarts) : Message
{
    public const string WhyStopped = "Stopped because the members that gang.endsWith names have succeeded.";

    /// <summary>The gang has succeeded without this member, which stops and succeeds with any attempt.</summary>
    [Id(2)] public bool Stops { get; init; }

    /// <summary>The member's end with the gang's final folder among its outputs. The member's host adds it.</summary>
    [Id(965)] public AttemptEnd? End { get; init; }
}
