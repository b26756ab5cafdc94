using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Tasks;

/// <content>
/// What this record and the guest record of another region know of each other, when one of the two stores has gone back
/// to
/// an older copy or began empty.
/// </content>
public sealed partial class TaskMachine
{
    /// <summary>Ends of attempts that this record has never begun, while the job is asked whether it lives.</summary>
    private readonly List<(CallId Call, int Given)> _unknownEnds = [];

    /// <summary>
    /// The region that holds the live attempt has begun anew. An offer without answer is repeated anyway.
    /// </summary>
    private void OnCheckDelegation(CheckDelegation check, CallId call, Effects effects)
    {
        if (TellsItIsOver(call, effects)) return;
        effects.Reply(call, Ack.Done);
        if (!IsLive || _row!.Current!.Region != check.Region || !(_placed || _restored)) return;
        var held = new StillHeld(new AttemptId(task, _row.Attempt), _row.Tenant);
        effects.Send(Address.Of(task, check.Region), held, SendMode.UntilAnswered);
    }

    /// <summary>A newer attempt was seen there than this record knows: the live one cannot run any more.</summary>
    private void OnHeldAnswered(StillHeld asked, Address to, Reply reply, Moment now, Effects effects)
    {
        if (reply is not Stale stale || !IsLive || asked.Attempt.Number != _row!.Attempt) return;
        var why = $"Region {to.Region} has seen attempt {stale.Known}; this store is older and knows {_row.Attempt}.";
        EndAttempt(AttemptEnd.Bare(AttemptEndCause.Superseded, why, now.At), null, null, SendMode.Owed, now, effects);
    }

    private void OnStillWanted(StillWanted wanted, CallId call, Moment now, Effects effects)
    {
        var isWanted = IsLive && wanted.Attempt.Number == _row!.Attempt && _row.Current!.Region == wanted.Holder;
        if (isWanted && wanted.Resumes) Store(_row!.Current! with { ResumedAt = now.At }, effects);
        if (isWanted) effects.Reply(call, Ack.Done);
        else NotLive(call, wanted.Attempt.Number, wanted.Holder, effects);
    }

    /// <summary>The word of this record about an attempt that is not its live one.</summary>
    /// <param name="from">The region that asks; null: one without a node for it, never this one.</param>
    /// <remarks>
    /// An attempt newer than the record was begun by another activation, or the store has gone back: rows of this
    /// region went
    /// back together, so only another region can know of such an attempt. A write that succeeds proves it. Without a
    /// row there
    /// is nothing to write: to stop work that counts after all costs an attempt, and no outcome.
    /// </remarks>
    private void NotLive(CallId call, int given, RegionId? from, Effects effects)
    {
        var known = _row?.Attempt ?? 0;
        if (given <= known || from == self)
        {
            Replies.NotLive(call, given, known, settings, effects);
            return;
        }

        if (_row is not null) effects.Save();
        effects.Reply(call, new Stale("attempt", given, known));
    }

    /// <summary>An outcome is refused only when the job is over or unknown, too.</summary>
    private void OnUnknownEnd(AttemptEnded ended, CallId call, Effects effects)
    {
        if (_unknownEnds.Count >= HeldAtMost)
        {
            effects.Reply(call, new Busy(settings.ResendLongest));
            return;
        }

        if (_unknownEnds.Count == 0)
        {
            effects.Send(Address.Of(task.Job), new DescribeJob(task.Job), SendMode.UntilAnswered);
        }

        _unknownEnds.Add((call, ended.Attempt.Number));
    }

    private void OnJobDescribed(Reply reply, Effects effects)
    {
        var lives = _row is not null || reply is JobDescription { EndedAt: null };
        foreach (var (call, given) in _unknownEnds)
        {
            // Of a job that lives the task is dispatched soon, and has a record then.
            effects.Reply(call, lives ? new Busy(settings.ResendLongest) : new Stale("attempt", given, 0));
        }

        _unknownEnds.Clear();
    }
}
