using Lepton.Model;

namespace Lepton.Scheduling.Queueing;

/// <summary>An attempt of a gang member that has exited with 0.</summary>
/// <param name="IsDecided">The member was told whether that is its success.</param>
internal sealed record MemberExit(AttemptId Attempt, GangRun Gang, bool IsDecided = false)
{
    /// <summary>The gang ends with this exit, and its other members were told to stop.</summary>
    public bool HasStoppedOthers { get; init; }
}
