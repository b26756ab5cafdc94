using Lepton.Model;
using Lepton.Scheduling.StateMachines.Tasks;

namespace Lepton.Scheduling.StateMachines.Jobs;

/// <summary>Finds the member of a gang that failed first, and decides whether the gang starts again.</summary>
internal static class GangJudge
{
    /// <summary>What Gloo, NCCL and sockets say when another member is gone or silent.</summary>
    private static readonly string[] s_aboutPeers =
    [
        "closed by peer", "reset by peer", "broken pipe", "timed out waiting", "collective operation timeout",
        "remote process exited", "ncclRemoteError",
    ];

    /// <summary>The kinds of end, in the order in which they explain the ends of other members.</summary>
    private enum Blame
    {
        NodeFault,
        Machine,
        Interrupted,
        Limit,
        Exit,
        LostPeer,
        None,
    }

    /// <param name="ends">The end of each rank.</param>
    /// <param name="before">The verdict on an earlier start of the gang.</param>
    /// <returns>The incident has no number yet. It is null if the members only followed an act of Lepton.</returns>
    public static (GangVerdict Verdict, Incident? Incident) Judge(
        GangRun gang, IReadOnlyList<MemberEnd> ends, GangVerdict? before, RegionSettings settings, DateTimeOffset now)
    {
        var rows = ends.Select(member => member.Row).OfType<TaskRow>().ToList();
        var progressedAt = rows.Select(row => row.Mark?.At).Append(before?.ProgressedAt).Max();
        var isRenewed = progressedAt != before?.ProgressedAt && rows.Exists(r => r.Run?.Template.Retry.Renews == true);
        var verdict = new GangVerdict(gang, [.. ends.Select(member => member.Row?.Attempt ?? 0)])
        {
            ProgressedAt = progressedAt,
            SharedRetries = isRenewed || before is null ? 0 : before.SharedRetries + (before.UsesSharedRetry ? 1 : 0),
        };
        if (rows.Find(row => row.Phase.IsTerminal() && row.Phase != TaskPhase.Succeeded) is { } over)
        {
            var why = $"Task {over.Task.Index} of its gang ended without success.";
            return (verdict with { IsFinal = true, Why = why }, null);
        }

        // Workers often fail when their chief has finished.
        if (rows.Find(row => row.Run is not null)?.Run!.Template.Gang?.EndsWith is var (from, count)
            && ends.Skip(from).Take(count).All(member => EndOf(member)?.Cause == AttemptEndCause.Completed))
        {
            return (verdict with { Why = SettleMember.WhyStopped }, null);
        }

        if (FirstRank(ends) is not { } rank)
        {
            return (verdict with { Why = "Stopped to start again with its gang: another member was stopped." }, null);
        }

        var first = ends[rank].Row!;
        var attempt = first.Current!;
        var (restoredBy, restore) = RestoreFailures.Judge(rows, attempt.End!);
        verdict = verdict with
        {
            First = first.Task.Index,
            Restore = restore,
            RestoredBy = restoredBy,
            FollowsThaw = rows.Exists(row => row.Current?.WasThawedBefore(attempt.End!.EndedAt) == true),

            // A member that has succeeded never runs again.
            CanResume = !rows.Exists(row => row.Phase.IsTerminal())
                && (progressedAt is not null || rows.Exists(row => row.Current?.RestoredFrom is not null)),
        };
        var end = HeldEnd.Judged(attempt.End!, first.Task.Index, verdict);
        var outcome = AttemptOutcome.Of(AttemptOutcome.Renewed(first, verdict), end, settings, now, verdict);
        var id = new AttemptId(first.Task, first.Attempt);
        var incident = new Incident(0, end.EndedAt, id, rank, attempt.Node, end.Cause, outcome.Message)
        {
            LastLines = end.LastLines,
            Followers = [.. Enumerable.Range(0, ends.Count).Where(other => other != rank && ends[other].IsHeld)],
            Restarted = !outcome.Phase.IsTerminal(),
            UsedRetry = outcome.Retries > first.Retries,
        };
        verdict = verdict with
        {
            Why = $"Task {first.Task.Index} of its gang failed first: {outcome.Message}",
            IsFinal = !incident.Restarted,
            UsesSharedRetry = incident.UsedRetry && end.IsProgramFailure(),
            Restart = incident.Restarted ? new(outcome.NotBefore, end.IsMachineFailure() ? attempt.Node : null) : null,
        };
        return (verdict, incident);
    }

    private static int? FirstRank(IReadOnlyList<MemberEnd> ends)
    {
        var (blame, _, first) = ends.Select((end, rank) => (BlameOf(end), TimeOf(EndOf(end)), rank)).Min();
        return blame is Blame.Interrupted or Blame.None ? null : first;
    }

    private static AttemptEnd? EndOf(MemberEnd member) => member.Row?.Current?.End;

    private static DateTimeOffset? TimeOf(AttemptEnd? end) =>
        end is { Cause: AttemptEndCause.Stalled, Progress: { } last } ? last.At : end?.EndedAt;

    private static Blame BlameOf(MemberEnd member) => EndOf(member) switch
    {
        null or { Cause: AttemptEndCause.Completed } => Blame.None,
        _ when !member.IsHeld => Blame.Interrupted,
        { IsNodeFault: true } => Blame.NodeFault,
        var end when end.IsMachineFailure() => Blame.Machine,
        { Cause: AttemptEndCause.OutOfMemory or AttemptEndCause.Stalled } => Blame.Limit,
        var end when end.IsProgramFailure() => IsAboutPeer(end.Message) ? Blame.LostPeer : Blame.Exit,
        _ => Blame.None,
    };

    private static bool IsAboutPeer(string message) =>
        Array.Exists(s_aboutPeers, words => message.Contains(words, StringComparison.OrdinalIgnoreCase));
}
