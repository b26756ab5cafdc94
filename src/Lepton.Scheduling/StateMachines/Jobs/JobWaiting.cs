using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Jobs;

/// <summary>Lets a job wait for others. It owes each a question, which is answered when that job is over.</summary>
internal static class JobWaiting
{
    public static void Begin(JobRow row, Effects effects)
    {
        foreach (var other in row.Awaited.OrEmpty())
        {
            effects.Send(Address.Of(other), new AwaitJob(other), SendMode.Owed);
        }
    }

    public static void End(Effects effects) => effects.Drop(static (_, sent) => sent is AwaitJob);

    /// <summary>What a job answers to one that waits for it.</summary>
    public static Reply Answer(JobRow row, RegionSettings settings) =>
        row.EndedAt is null ? new Busy(settings.ResendFirst) : new JobOutcome(row.Phase);

    /// <summary>Why the waiting job is cancelled for this answer; null: the other job is out of its way.</summary>
    public static string? WhyCancelled(AwaitedJobs after, JobId other, Reply reply) => reply switch
    {
        JobOutcome { Phase: JobPhase.Succeeded } => null,
        JobOutcome or Refused { Code: RefusalCode.NotFound } when after.AnyOutcome => null,
        JobOutcome { Phase: var phase } => $"Job {other}, which it waited for, ended as {phase}.",
        _ => $"The outcome of job {other}, which it waited for, is not known any more.",
    };
}
