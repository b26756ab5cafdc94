using Lepton.Client.Wire;
using Lepton.Model;
using Lepton.Specs;

namespace Lepton.Server;

/// <summary>Lowers the defaults of a spec to the limits of its queue, and refuses what it states beyond them.</summary>
internal sealed class LimitCheck(FleetPicture fleet)
{
    /// <param name="holder">The region in whose queue the work waits.</param>
    /// <exception cref="LeptonException">The spec breaks a limit.</exception>
    public async Task Require(Submission job, RegionId holder, CancellationToken cancel)
    {
        var (spec, refusal) = Judge(job, holder, await fleet.OfLately(cancel));

        // A limit may have been raised a moment ago.
        if (refusal is not null) (spec, refusal) = Judge(job, holder, await fleet.Now(cancel));
        if (refusal is not null) throw LeptonException.Of(ProblemCodes.InvalidSpec, refusal.Text, refusal.Hint!);
        job.Note(Notes(job.Spec, spec));
        var own = (await fleet.OfLately(cancel)).FirstOrDefault(answer => answer.Region == holder);
        if (own is not null && LimitsOf(own, spec.Queue).HeldBy is not null)
        {
            job.Note($"queue {spec.Queue} is held: nothing starts in it until an admin opens it.");
        }

        job.Spec = spec;
    }

    private static (JobSpec Spec, Refused? Refusal) Judge(
        Submission job, RegionId holder, IReadOnlyList<FleetPicture.RegionAnswer> regions)
    {
        var spec = job.Spec;
        var lowest = regions.Where(answer => answer.Region == holder || IsMeantFor(spec, answer.Region, holder))
            .Aggregate(QueueLimits.None, (all, answer) => all.And(LimitsOf(answer, spec.Queue)));

        // The stored spec of a retry has the defaults that the limits of its time gave it.
        if (lowest != QueueLimits.None || job.IsUnchanged) spec = QueueDefaults.Apply(spec, lowest);
        var own = regions.FirstOrDefault(answer => answer.Region == holder);
        var limits = own is null ? QueueLimits.None : LimitsOf(own, spec.Queue);
        return (spec, (job.IsUpdate ? null : limits.RefuseNew(spec.Queue, holder)) ?? limits.Refuse(spec, holder));
    }

    /// <summary>Whether work must run in another region: as a service, or because it excludes its own.</summary>
    private static bool IsMeantFor(JobSpec spec, RegionId region, RegionId holder) =>
        spec.Residency?.Allows(region) != false && spec.Groups.Select(group => group.Template.Regions.OrEmpty()).Any(
            named => spec.Service is not null
                ? named.IsEmpty || named.Contains(region)
                : named.Contains(region) && !named.Contains(holder));

    private static QueueLimits LimitsOf(FleetPicture.RegionAnswer region, string queue) =>
        region.View?.Queues.OrEmpty().FirstOrDefault(view => view.Name == queue)?.Limits ?? QueueLimits.None;

    private static IEnumerable<string> Notes(JobSpec before, JobSpec after)
    {
        if (after.Priority < before.Priority) yield return Note("priority", $"{after.Priority}", "maxPriority");
        var tasks = before.Groups.Zip(after.Groups, (old, now) => (Old: old.Template, Now: now.Template)).ToList();
        if (tasks.Find(task => task.Now.Grace < task.Old.Grace).Now is { } shorter)
        {
            yield return Note("preemption.graceSeconds", $"{(int)shorter.Grace.TotalSeconds}", "maxGrace");
        }

        if (tasks.Find(task => task.Now.TimeLimit != task.Old.TimeLimit).Now is { TimeLimit: { } limit })
        {
            yield return Note("timeLimit", SettingsText.Of(limit), "maxTimeLimit");
        }

        string Note(string field, string value, string limit) =>
            $"{field}: set to {value}, the {limit} of queue {after.Queue}.";
    }
}
