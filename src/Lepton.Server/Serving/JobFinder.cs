using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Finds the job or task that an id names, if the caller may see it.</summary>
internal sealed class JobFinder(Caller caller, MachineAsker asker, IdResolver ids)
{
    /// <summary>
    /// Every read of a job, its tasks and its logs starts here. A job that the caller may not see is not found.
    /// </summary>
    public async Task<JobDescription> Describe(JobId job, CancellationToken cancel)
    {
        var (known, gone) = await DescribeOrDeleted(job, cancel);
        return known ?? throw LeptonException.Of(ProblemCodes.NotFound, $"Job {job} was {gone!.Words}.");
    }

    /// <summary>The deleted job of the caller whose id begins so; null: there is not exactly one.</summary>
    public static async Task<JobId?> DeletedLike(JobId start, Caller asking, MachineAsker asker, CancellationToken stop)
    {
        var found = await asker.Try<JobsDeleted>(Address.Of(start), new AskDeletions([start]), stop);
        return found?.Jobs.Where(one => one.Team is { } team && asking.Sees(team)).ToList() is [var only]
            ? only.Job
            : null;
    }

    public async Task<(JobDescription? Job, Deletion? Gone)> DescribeOrDeleted(JobId job, CancellationToken cancel)
    {
        var (to, ask) = (Address.Of(job), new DescribeJob(job));
        var reply = await asker.AskHolder(to, ask, cancel);
        if (reply is Refused { Deleted: { Team: { } team } gone } && caller.Sees(team)) return (null, gone.Deletion);
        var known = MachineAsker.Expect<JobDescription>(to, ask, reply);
        return caller.Sees(known.Spec.Tenant) ? (known, null) : throw LeptonException.Of(
            ProblemCodes.NotFound,
            $"Job {job} is not known in region {job.Owner}.",
            "It may have been submitted elsewhere, or its record may be past retention.",
            inner: new UnauthorizedAccessException());
    }

    /// <summary>Takes a job, a task by its index, or a task by its name in its job: <c>JOB/train/1</c>.</summary>
    public async Task<(JobId Job, int? Index)> Resolve(string id, CancellationToken cancel)
    {
        if (id.Split('/', 2) is not [var text, var name] || name.All(char.IsAsciiDigit))
        {
            return await ids.JobOrTask(id, cancel);
        }

        var job = await Describe(await ids.Job(text, cancel), cancel);
        return (job.Job, TaskNames.IndexOf(name, job));
    }

    public Task<(TaskId Task, JobDescription Job)> Find(string id, CancellationToken cancel) => Find(id, false, cancel);

    /// <param name="takesGang">A job that is one gang stands for the member that has its results.</param>
    public async Task<(TaskId Task, JobDescription Job)> Find(string id, bool takesGang, CancellationToken cancel)
    {
        var (jobId, index) = await Resolve(id, cancel);
        var job = await Describe(jobId, cancel);
        var count = job.Spec.TaskCount;
        if (takesGang && job.Spec.Groups is [{ Template: var task }] && task.WorldRanks().Count == count)
        {
            index ??= task.ResultRank();
        }

        if (index is { } i && i >= count)
        {
            throw LeptonException.Of(
                ProblemCodes.NotFound,
                $"Job {jobId} has {count} tasks; there is no task {i}.",
                $"Indexes are 0 to {count - 1}.");
        }

        if (index is null && count != 1)
        {
            throw LeptonException.Of(
                ProblemCodes.AmbiguousId,
                $"'{id}' is a job of {count} tasks.",
                $"Write the index: {jobId}/0 to {jobId}/{count - 1}; `lepton tasks --job {jobId}` lists them.");
        }

        return (new TaskId(jobId, index ?? 0), job);
    }
}
