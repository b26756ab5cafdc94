using System.Globalization;
using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Jobs;

/// <summary>Stores the updates of a job, and answers each caller once the region follows it.</summary>
/// <remarks>The region gets the new spec in a <see cref="JobReady"/> without tasks.</remarks>
internal sealed class JobRevisions
{
    private readonly List<(int Revision, CallId Call)> _callers = [];

    public JobRow Update(JobRow row, JobSpec next, CallId call, Moment now, Effects effects)
    {
        if (WhyNot(row, next) is { } refusal)
        {
            // An outdated activation fails at this write.
            if (refusal is Stale) effects.Save();
            effects.Reply(call, refusal);
            return row;
        }

        _callers.Add((next.Revision, call));
        effects.Save();
        effects.Send(Address.Of(row.Job.Owner), new JobReady(row.Job, next, row.SubmittedAt, [], []), SendMode.Owed);
        effects.Tell(EventOf(row, next, now));
        return row with { Spec = next };
    }

    public void Announced(JobReady ready, Effects effects)
    {
        bool IsHeard((int Revision, CallId Call) caller) => caller.Revision <= ready.Spec.Revision;
        foreach (var (_, call) in _callers.Where(IsHeard)) effects.Reply(call, Ack.Done);
        _callers.RemoveAll(IsHeard);
    }

    private static Reply? WhyNot(JobRow row, JobSpec next) =>
        next.Revision != row.Spec.Revision + 1 || row.EndedAt is not null || row.CancelAsked
            ? new Stale("revision", next.Revision - 1, row.Spec.Revision)
        : next.Tenant != row.Spec.Tenant || !Layout(next).SequenceEqual(Layout(row.Spec))
            ? new Refused(RefusalCode.Invalid, $"An update cannot change the team or the tasks of job {row.Job}.")
        : null;

    private static IEnumerable<(string, int, int)> Layout(JobSpec spec) =>
        spec.Groups.OrEmpty().Select(group => (group.Name, group.First, group.Count));

    private static EventRow EventOf(JobRow row, JobSpec next, Moment now)
    {
        var (kind, what) = next.Hold == row.Spec.Hold
            ? ("JobUpdated", $"updated, and has priority {next.Priority} in queue {next.Queue}")
            : next.Hold is { } hold ? ("JobHeld", $"held by {hold.By}") : ("JobReleased", "released");
        var salt = row.Job.Key.Aggregate((uint)next.Revision, (hash, letter) => (hash * 31) + letter);
        return new()
        {
            Id = salt.ToString("x8", CultureInfo.InvariantCulture),
            At = now.At,
            Kind = kind,
            Level = EventLevel.Info,
            Text = $"Job {next.Name} was {what}.",
            Tenant = next.Tenant.Value,
            Job = row.Job,
        };
    }
}
