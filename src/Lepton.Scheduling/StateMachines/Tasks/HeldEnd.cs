using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Tasks;

/// <summary>
/// Holds back the end of a gang member until its job has decided which member failed first, and a failed start of
/// another task until its region has decided who is at fault.
/// </summary>
/// <remarks>Nothing is stored: the node repeats the end and keeps the grant until it gets an answer.</remarks>
internal sealed class HeldEnd(RegionSettings settings)
{
    /// <summary>A task gets no more free attempts than this for the faults of regions.</summary>
    private const int RegionFaults = 8;

    private CallId _reporter = CallId.Nobody;
    private CallId _job = CallId.Nobody;

    public AttemptEnded? Report { get; private set; }

    /// <summary>Whether this end of the live attempt needs a verdict.</summary>
    public static bool IsNeeded(TaskRow row, AttemptEnd end)
    {
        if (row is not { Run.Gang: not null, CancelAsked: false, StoppedEarly: null }) return false;
        var isPlainStop = end is { WasEvicted: false, IsSpotNotice: false, IsNodeFault: false }
            && end.Cause is AttemptEndCause.Preempted or AttemptEndCause.NotStarted;
        return end.IsFailure() || (isPlainStop && row.Current!.IsStoppedForFailure);
    }

    /// <summary>A spec that rules out a retry after this cause gets no free attempt either.</summary>
    public static bool MayBeRegionFault(TaskRow row, AttemptEnded ended) =>
        row is { Run: { Gang: null, Template.Retry: var retry }, CancelAsked: false, StoppedEarly: null }
        && ended.Node is not null && ended.End.IsFailedStart()
        && (retry.Renews || (retry.Max > 0 && retry.Covers(ended.End.Cause)))
        && row.Attempts.Count(attempt => attempt.End?.IsRegionFault == true) < RegionFaults;

    /// <summary>The end that a member stores under a verdict.</summary>
    public static AttemptEnd Judged(AttemptEnd end, int index, GangVerdict verdict)
    {
        if (verdict.RestoredBy == index) end = end with { Restore = verdict.Restore };
        else if (verdict.Restore == RestoreVerdict.Cleared) end = end with { Restore = RestoreVerdict.PeerCleared };
        if (verdict.First == index) return end;
        if (end.Cause is not (AttemptEndCause.ExitNonZero or AttemptEndCause.Preempted))
        {
            return end with { IsFollower = true };
        }

        var cause = verdict.IsFinal ? AttemptEndCause.Cancelled : AttemptEndCause.Preempted;
        return end with { IsFollower = true, Cause = cause, Message = verdict.Why, LogQuote = null };
    }

    public void Hold(AttemptEnded ended, GangRun? gang, CallId call, Effects effects)
    {
        var (attempt, job) = (ended.Attempt, ended.Attempt.Task.Job);
        if (Report is null && gang is not null)
        {
            effects.Send(Address.Of(job), new JudgeGang(attempt, gang), SendMode.UntilAnswered);
        }
        else if (Report is null)
        {
            var ask = new JudgeStart(attempt, ended.Node!.Value, ended.End.RunTime ?? TimeSpan.Zero);
            effects.Send(Address.Of(job.Owner), ask, SendMode.UntilAnswered);
        }

        effects.Reply(_reporter, new Busy(settings.ResendFirst));
        (Report, _reporter) = (Report ?? ended, call);
    }

    /// <summary>The job waits for the end of the live attempt.</summary>
    public void Await(CallId job, Effects effects)
    {
        effects.Reply(_job, new Busy(settings.ResendFirst));
        _job = job;
    }

    public void TellJob(TaskRow ended, Effects effects)
    {
        effects.Reply(_job, new MemberEnd(ended, IsHeld: Report is not null));
        _job = CallId.Nobody;
    }

    /// <summary>Returns the reporter's call, which the caller must answer.</summary>
    public CallId Release()
    {
        var reporter = _reporter;
        (Report, _reporter) = (null, CallId.Nobody);
        return reporter;
    }

    /// <summary>The attempt has ended, with or without a verdict.</summary>
    public void Close(TaskRow row, Effects effects)
    {
        effects.Drop(static (_, message) => message is JudgeGang or JudgeStart);
        effects.Reply(Release(), new Busy(settings.ResendFirst));
        TellJob(row, effects);
    }
}
