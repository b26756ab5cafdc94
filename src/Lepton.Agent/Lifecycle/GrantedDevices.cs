using Lepton.Agent.Attempts;
using Lepton.Agent.Devices;
using Lepton.Model;

namespace Lepton.Agent.Lifecycle;

/// <summary>Holds the granted devices for one attempt, from its start until no device lists its processes.</summary>
/// <param name="mpsGrace">The longest grace period of a client of MPS that has exceeded its device memory.</param>
internal sealed class GrantedDevices(
    Assignment assignment, AttemptFolder folder, IAttemptDevices devices, TimeSpan mpsGrace)
{
    private IHeldDevices? _held;

    /// <summary>What the attempt has used; null before the release, or if it had no device.</summary>
    public AttemptUsage? Used { get; private set; }

    /// <summary>Says who is still on the devices; null if nobody is, or if the attempt was stopped meanwhile.</summary>
    public async Task<string?> Refusal(CancellationToken stopped)
    {
        try
        {
            return await devices.Refusal(assignment, stopped);
        }
        catch (OperationCanceledException) when (stopped.IsCancellationRequested)
        {
            return null;
        }
    }

    public IHeldDevices Hold(RunningAttempt attempt, DateTimeOffset startedAt) => _held = devices.Hold(
        assignment,
        folder,
        attempt.Execution.Session,
        startedAt,
        why => attempt.Stop(AttemptEndCause.OutOfMemory, OverrunGrace(), why));

    public async Task Release(DateTimeOffset endedAt)
    {
        if (_held is { } held) Used = await held.Release(endedAt);
    }

    /// <summary>
    /// A client of an MPS server that is killed while the device works for it may leave the server and its other
    /// clients hanging, so it is asked first. Null: it is killed at once.
    /// </summary>
    private TimeSpan? OverrunGrace()
    {
        try
        {
            var grace = assignment.Run.Template.Grace;
            if (devices.ForContainer(assignment).MpsPipes is null) return null;
            return grace < mpsGrace ? grace : mpsGrace;
        }
        catch (PreparationException)
        {
            return null;        // adopted, and the device is not one of this agent's any more
        }
    }
}
