using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Lepton.Server.Costs;

namespace Lepton.Server;

/// <summary>Describes and cancels one job.</summary>
internal sealed class JobTopic(
    Caller caller,
    RegionDirectory directory,
    MachineAsker asker,
    IdResolver ids,
    PeerAsker peers,
    OwnGrains ownGrains,
    JobFinder finder,
    LastKnown lastKnown,
    TimeProvider time)
{
    public async Task<JobDetail> GetJobAsync(string id, CancellationToken cancel)
    {
        var job = await ids.Job(id, cancel);
        try
        {
            var known = await finder.Describe(job, cancel);
            var live = ElasticMap.Changes(known)
                ? await asker.Try<Overlays>(Address.Of(job.Owner), new AskOverlay([new TaskId(job, 0)]), cancel)
                : null;
            var holder = await asker.HolderOf(job);
            var now = await asker.LiveOf(known, cancel);
            return Shown(known).WithSizes(known, live?.Sizes ?? []).With(now) with
            {
                Quote = QuoteMap.Of(known, now?.Deadline?.Paid),
                DeadlineRisk = now?.Deadline?.Risk,
                LateSeconds = new[] { known.LateBy, now?.Deadline?.LateBy }.Max()?.TotalSeconds,
                HeldBy = holder == job.Owner ? null : holder.Value,
            };
        }
        catch (LeptonException e) when (lastKnown.LastOf(job, e) is { } last)
        {
            return last;
        }
    }

    /// <summary>The region that owns the job counts the records of its tasks.</summary>
    public async Task<JobProgress> GetProgressAsync(string id, CancellationToken cancel)
    {
        var job = await finder.Describe(await ids.Job(id, cancel), cancel);
        var name = job.Job.ToString();
        if (await asker.HolderOf(job.Job) is var holder && holder != directory.Self)
        {
            return await peers.Ask(holder, (peer, c) => peer.GetProgressAsync(name, c), cancel);
        }

        var counts = await ownGrains.Read(g => g.GetGrain<ITaskIndexGrain>(0).Count(job.Job))
            ?? throw LeptonException.Of(ProblemCodes.NotFound, $"Job {job.Job} is gone: its record is past retention.");
        var left = (await asker.LiveOf(job, cancel))?.Progress is { TotalSteps: not null, EstimatedEnd: { } end }
            ? TimeSpan.FromTicks(Math.Max(0, (end - time.GetUtcNow()).Ticks))
            : counts.Left;
        return new JobProgress
        {
            Job = name,
            State = job.Phase.ToString(),
            Tasks = job.Spec.TaskCount,
            Waiting = counts.Waiting,
            Running = counts.Running,
            Succeeded = counts.Succeeded,
            Failed = counts.Failed,
            Cancelled = counts.Cancelled,
            Superseded = counts.Superseded > 0 ? counts.Superseded : null,
            Retried = counts.Retried,
            SecondsLeft = left?.TotalSeconds,
        };
    }

    public async Task<JobGoodput> GetGoodputAsync(string id, int? task, CancellationToken cancel)
    {
        var job = await finder.Describe(await ids.Job(id, cancel), cancel);
        if (task < 0 || task >= job.Spec.TaskCount)
        {
            throw LeptonException.Of(
                ProblemCodes.NotFound,
                $"Job {job.Job} has no task {task}.",
                $"Use an index from 0 to {job.Spec.TaskCount - 1}.");
        }

        if (await asker.HolderOf(job.Job) is var holder && holder != directory.Self)
        {
            return await peers.Ask(holder, (peer, c) => peer.GetGoodputAsync(job.Job.ToString(), task, c), cancel);
        }

        var view = await ownGrains.Read(g => g.GetGrain<IGoodputGrain>(0).Read(job.Job, task))
            ?? throw LeptonException.Of(ProblemCodes.NotFound, $"Job {job.Job} is gone: its record is past retention.");
        return GoodputMap.Of(job, view);
    }

    public async Task<JobDetail> KeepJobAsync(string id, bool keep, CancellationToken cancel)
    {
        var job = await finder.Describe(await ids.Job(id, cancel), cancel);
        caller.RequireQueue(job.Spec.Queue);
        return Shown(await asker.Ask<JobDescription>(Address.Of(job.Job), new KeepJob(keep), cancel));
    }

    public async Task<CancelAccepted> CancelJobAsync(string id, CancelOptions options, CancellationToken cancel)
    {
        var job = await finder.Describe(await ids.Job(id, cancel), cancel);
        caller.RequireQueue(job.Spec.Queue);
        if (job.Phase is JobPhase.Succeeded or JobPhase.Failed)
        {
            throw LeptonException.Of(
                ProblemCodes.AlreadyEnded,
                $"Job {job.Job} is {job.Phase} since {job.EndedAt:u}.",
                "There is nothing left to cancel.");
        }

        if (!options.States.IsDefaultOrEmpty) return await CancelTasksOf(job.Job, options, cancel);
        await asker.Ask<Ack>(
            Address.Of(job.Job), new CancelJob(job.Job, caller.ReasonOf(options), options.Force), cancel);
        return new CancelAccepted { Id = job.Job.ToString(), Kind = "Job", Force = options.Force };
    }

    private JobDetail Shown(JobDescription job) => WireMap.Of(job).ShownIn(directory.Self, job.Spec.Residency);

    /// <summary>The region that owns the job finds the tasks that are in the given states now.</summary>
    private async Task<CancelAccepted> CancelTasksOf(JobId job, CancelOptions options, CancellationToken cancel)
    {
        if (await asker.HolderOf(job) is var holder && holder != directory.Self)
        {
            var name = job.ToString();
            return await peers.Ask(
                holder, (peer, c) => peer.CancelJobAsync(name, options, c), cancel, PeerAsker.LongTimeout);
        }

        var query = new TaskQuery
        {
            Job = job,
            Phases = [.. options.States.Select(s => Enum.Parse<TaskPhase>(s, ignoreCase: true))],
        };
        var tasks = await ownGrains.Read(g => g.GetGrain<ITaskIndexGrain>(0).Find(query));
        if (!tasks.IsEmpty)
        {
            var some = new CancelSome(job, tasks, caller.ReasonOf(options), options.Force);
            await asker.Ask<Ack>(Address.Of(job), some, cancel);
        }

        var count = tasks.Sum(t => t.Count);
        return new CancelAccepted { Id = job.ToString(), Kind = "Job", Force = options.Force, Tasks = count };
    }
}
