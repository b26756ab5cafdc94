using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Lepton.Specs;

namespace Lepton.Server;

/// <summary>Submits the jobs of schedules. Each is checked anew, so it reads what the stores hold by then.</summary>
internal sealed class ScheduledJobs(
    Caller caller,
    RegionDirectory directory,
    TimeProvider time,
    MachineAsker asker,
    JobIntake intake,
    SubmitChecks checks,
    BuddyChoice buddies,
    ScheduleKeys keys)
{
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(10);

    /// <summary>Answers a schedule's state machine, which asks again unless the job is accepted or refused.</summary>
    public async Task<Reply> Answer(SubmitScheduled order)
    {
        using var limit = new CancellationTokenSource(s_patience, time);
        try
        {
            if (await keys.Lapsed(order.Spec, limit.Token) is { } why && await Known(order.Job, limit.Token) is null)
            {
                return new Refused(RefusalCode.NotAllowed, why);
            }

            var accepted = await Submit(order, limit.Token);
            return new JobAccepted(order.Job, accepted.Tasks, accepted.Replayed);
        }
        catch (LeptonException e)
        {
            return ProblemCodes.IsTransient(e.Code)
                ? new Unanswered(e.Message)
                : new Refused(RefusalCode.Invalid, e.Message);
        }
    }

    public async Task<SubmitAccepted> Submit(SubmitScheduled order, CancellationToken cancel)
    {
        var id = order.Job;
        if (await Known(id, cancel) is { } known)
        {
            return SubmitTopic.Accepted(id, known.Spec, null, isReplayed: true);
        }

        var job = new Submission(SpecAt(order.Spec, order.DueAt), null, id.Owner)
        {
            ScheduledBy = order.Spec,
            Holder = await asker.HolderOf(id),
            HasBuddy = id.IsBuddy(),
        };
        await checks.Run(job, cancel);

        // The key stands for the body, because the spec may be updated between a submit and its repeat.
        var message = new SubmitJob(id, id.IsBuddy() ? BuddyChoice.Marked(job.Spec) : job.Spec, id.Key);
        if (id.IsBuddy()) job.Note(await buddies.Prepare(message, cancel));
        var accepted = await asker.Ask<JobAccepted>(Address.Of(id), message, cancel);
        return SubmitTopic.Accepted(id, job.Spec, job.Notes, accepted.Replayed);
    }

    /// <exception cref="LeptonException">The job's spec is not valid in the fleet as it is now.</exception>
    public JobSpec SpecAt(JobSpec schedule, DateTimeOffset due)
    {
        var read = intake.Read(ScheduledSpecs.JobText(schedule, due, directory.RegionIds()), caller).Spec;
        return DefaultShell.AsAccepted(read, schedule) with { Tenant = schedule.Tenant, User = schedule.User };
    }

    private Task<JobDescription?> Known(JobId id, CancellationToken cancel) =>
        asker.Find<JobDescription>(Address.Of(id), new DescribeJob(id), cancel);
}
