using Lepton.Agent.Attempts;
using Lepton.Agent.Caching;
using Lepton.Agent.Keeping;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Health;

/// <summary>Decides whether the failure of an attempt is its node's fault.</summary>
/// <param name="checks">Checks the node before a gang and after its failure; null: nothing is checked.</param>
internal sealed class AttemptHealth(
    Assignment assignment,
    AttemptFolder folder,
    string stateFolder,
    NodeProbes probes,
    NodeChecks? checks,
    TimeProvider clock) : IAttemptHook
{
    /// <summary>An attempt whose folder holds less has not filled a disk by staging its files.</summary>
    private const long FewBytes = 1 << 20;

    /// <summary>The end of a gang's member whose node fails its checks; null: it may start.</summary>
    public async Task<AttemptEnd?> BeforeStart(CancellationToken cancel) =>
        await FailedChecks(CheckTimes.BeforeGang, cancel) is { } why
            ? AttemptEnd.Bare(AttemptEndCause.NotStarted, why, clock.GetUtcNow()) with { IsNodeFault = true }
            : null;

    /// <summary>The end of an attempt that the agent could not prepare, start or follow.</summary>
    public async Task<AttemptEnd> OfException(Exception failure, bool hasStarted)
    {
        var cause = failure is KeeperLostException ? AttemptEndCause.NodeLost : AttemptEndCause.Internal;
        var end = AttemptEnd.Bare(cause, DiskTrouble.Explained(failure, stateFolder), clock.GetUtcNow());
        switch (failure)
        {
            case PreparationException { InnerException: NoRoomException { IsOfReplicas: true } }:
                return end with { Cause = AttemptEndCause.NotStarted, ReplicasFillCache = true };
            case PreparationException known when known.MayWorkLater || known.IsNodeFault:
                return end with { Cause = AttemptEndCause.NotStarted, IsNodeFault = known.IsNodeFault };
            case PreparationException { InnerException: null }:
                return end;
            case KeeperLostException:
                return Excused(end, hasStarted: true);
        }

        if (probes.Disk(isThorough: true) is { } disk)
        {
            if (HasFilled(disk)) return end;
            end = Excused(end, hasStarted);
            var isCertain = !hasStarted && (!disk.IsFull || DiskUse.Below(folder.Home) < FewBytes);
            return isCertain ? end with { ProgramCause = null } : end;
        }

        if (!hasStarted && failure is not PreparationException && await probes.Processes() is { } why)
        {
            return Excused(end, hasStarted) with { Message = why, ProgramCause = null };
        }

        // The node passes its probes, so the shortage was brief, or this task needs more than others.
        return IsShortage(failure) ? Excused(end, hasStarted) : end;
    }

    /// <summary>Judges the end of a program that has run.</summary>
    public async Task<AttemptEnd> Ended(AttemptEnd end, EndedExecution execution, CancellationToken cancel)
    {
        if (execution.WasEndedForDisk) return end;
        if (execution.Seen.IsNodeFault && end.Cause is AttemptEndCause.NodeLost or AttemptEndCause.Internal)
        {
            return Excused(end, hasStarted: true);
        }

        end = JudgeDisk(end, execution.StartedAt);

        // A program that cannot fork or load its libraries shows only an exit code.
        if (end.Cause is AttemptEndCause.ExitNonZero or AttemptEndCause.SetupFailed
            && await probes.Processes() is { } shortage)
        {
            return Excused(end.Saying(shortage), hasStarted: true);
        }

        var hasFailed = end.Cause is AttemptEndCause.ExitNonZero or AttemptEndCause.Stalled || IsFollower(end);
        return hasFailed && await FailedChecks(CheckTimes.AfterFailure, cancel) is { } why
            ? Excused(end.Saying(why), hasStarted: true)
            : end;
    }

    public bool HadDiskFault(DateTimeOffset startedAt) => probes.DiskSince(startedAt) is not null;

    /// <summary>Blames a failure on the disk, unless the attempt has filled it.</summary>
    public AttemptEnd JudgeDisk(AttemptEnd end, DateTimeOffset startedAt)
    {
        var hasFailed = end.Cause is AttemptEndCause.ExitNonZero or AttemptEndCause.Internal
            or AttemptEndCause.SetupFailed or AttemptEndCause.NodeLost or AttemptEndCause.Stalled;
        if (!(hasFailed || IsFollower(end)) || probes.DiskSince(startedAt) is not { } disk) return end;
        return HasFilled(disk)
            ? end.Saying("The task's own files have filled the disk. Write less, or use a node with a larger disk.")
            : Excused(end.Saying(disk.Message), hasStarted: true) with { MayHaveFilledDisk = disk.IsFull };
    }

    public static AttemptEnd Excused(AttemptEnd end, bool hasStarted) => end with
    {
        Cause = hasStarted ? AttemptEndCause.NodeLost : AttemptEndCause.NotStarted,
        IsNodeFault = true,
        ProgramCause = end.Cause,
    };

    private static bool IsShortage(Exception? failure) => failure is not null
        && (failure is StartFailedException or OutOfMemoryException or NoRoomException { IsOfDisk: true }
            || DiskTrouble.IsFull(failure) || DiskTrouble.IsBroken(failure) || IsShortage(failure.InnerException));

    /// <summary>The member on a faulty node often hangs, and another one fails first.</summary>
    private bool IsFollower(AttemptEnd end) => end is { IsNodeFault: false, Cause: not AttemptEndCause.Completed }
        && checks?.FollowsFailure(assignment.Attempt) == true;

    /// <summary>Whether the attempt's folder takes at least half of the full disk.</summary>
    private bool HasFilled(DiskFault disk) => disk.IsFull && DiskUse.Below(folder.Home) >= disk.TotalBytes / 2;

    private async Task<string?> FailedChecks(CheckTimes time, CancellationToken cancel)
    {
        if (assignment.Run is not { Gang: not null, IsSetupOnly: false } || checks is null) return null;
        try
        {
            var devices = assignment.Devices.OrEmpty().Select(grant => grant.Uuid);
            return await checks.ForGang(time, [.. devices]).WaitAsync(cancel);
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }
}
