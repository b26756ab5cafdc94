using Lepton.Agent.Attempts;
using Lepton.Agent.Checkpoints;
using Lepton.Model;

namespace Lepton.Agent.Lifecycle;

/// <summary>Runs attempts; what becomes of them goes to <see cref="IAttemptReports"/>. No call waits.</summary>
internal interface IAttemptHost
{
    /// <summary>Null if the host runs no programs.</summary>
    CheckpointPrefetches? Prefetches => null;

    void Start(Assignment assignment);

    /// <summary>Asks an attempt to end with this cause; null grace = at once.</summary>
    void Stop(AttemptId attempt, AttemptEndCause cause, TimeSpan? grace);

    /// <summary>Freezes an attempt that has started.</summary>
    void Pause(AttemptId attempt);

    /// <summary>Thaws a paused attempt. <paramref name="paused"/> is the length of all its pauses.</summary>
    void Resume(AttemptId attempt, TimeSpan paused);

    /// <summary>The agent leaves: checkpoints are kept by then, or not at all.</summary>
    void KeepUntil(DateTimeOffset until);

    /// <summary>The end has arrived: what is kept of the attempt on this machine may go.</summary>
    void Forget(params IReadOnlyList<AttemptId> attempts);
}
