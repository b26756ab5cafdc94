using Orleans;

namespace Lepton.Model;

/// <summary>Why a running attempt has no new checkpoint. Its log has the details.</summary>
[GenerateSerializer, Alias("CheckpointProblem")]
internal enum CheckpointProblem
{
    None,
    SavedElsewhere,
    NeverComplete,
    UploadFails,
    UploadLags,
}

/// <summary>What an agent knows of a checkpoint folder beyond its last upload.</summary>
/// <param name="Change">The first change of a gang member's folder since that upload.</param>
[GenerateSerializer, Immutable, Alias("SaveReport")]
internal sealed record SaveReport([property: Id(0)] SetEnd? Change, [property: Id(1)] CheckpointProblem Problem)
{
    [Id(960)] public CheckpointRead Read { get; init; }
}

/// <summary>Until when a checkpoint folder is known to have held a set.</summary>
/// <param name="Reference">Null stands for what the folder held at the start of the attempt.</param>
/// <param name="WasChanged">The next save began then. Otherwise the attempt ended, or was last heard of.</param>
[GenerateSerializer, Immutable, Alias("SetEnd")]
internal sealed record SetEnd(
    [property: Id(0)] string? Reference, [property: Id(1)] DateTimeOffset At, [property: Id(2)] bool WasChanged)
{
    /// <summary>The program had exited with 0 by itself when its gang was restarted.</summary>
    [Id(3)] public bool HasCompleted { get; init; }

    /// <summary>The member has no files but logs, or has exited with 0, so it was not about to save.</summary>
    [Id(4)] public bool IsIdle { get; init; }
}

/// <summary>When a gang member began a save without a manifest. The members' sets are matched by this.</summary>
/// <param name="Interval">The time since the save before began, or else since the start of the attempt.</param>
/// <param name="IsFirst">The attempt had not saved before.</param>
[GenerateSerializer, Immutable, Alias("SaveTime")]
internal sealed record SaveTime(
    [property: Id(0)] DateTimeOffset BeganAt, [property: Id(1)] TimeSpan Interval, [property: Id(2)] bool IsFirst)
{
    /// <summary>The end of the set that was uploaded before this one.</summary>
    [Id(3)] public SetEnd? Previous { get; init; }

    /// <summary>The members shared one folder, so the first member's set has all files.</summary>
    [Id(4)] public bool IsShared { get; init; }
}
