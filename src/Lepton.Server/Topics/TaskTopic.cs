using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Lepton.Server.Metrics;

namespace Lepton.Server;

/// <summary>Describes, moves and cancels one task.</summary>
internal sealed class TaskTopic(
    Caller caller,
    RegionDirectory directory,
    MachineAsker asker,
    JobFinder finder,
    TaskReader reader,
    LastKnown lastKnown,
    AttemptStores attemptStores)
{
    public async Task<TaskDetail> GetTaskAsync(string id, CancellationToken cancel)
    {
        var (jobId, index) = await finder.Resolve(id, cancel);
        TaskDetail known;
        try
        {
            var (task, job) = await finder.Find(id, cancel);
            known = await reader.Read(task, job, cancel);
        }
        catch (LeptonException e) when (lastKnown.LastOf(new TaskId(jobId, index ?? 0), e) is { } last)
        {
            return last;
        }

        if (TaskStates.InFlight.Contains(known.State) && !known.Residency.Excludes(directory.Self))
        {
            known = MetricMap.With(known, await attemptStores.LastValues(known, cancel));
        }

        return caller.Shows(known.ShownIn(directory.Self), ForeignTasks.Hide);
    }

    public async Task<MoveAccepted> MoveTaskAsync(string id, MoveOptions options, CancellationToken cancel)
    {
        var (task, job) = await finder.Find(id, cancel);
        caller.RequireQueue(job.Spec.Queue);
        var to = directory.RegionNamed(options.To);
        var move = new MoveTask(task, to, options.Restart, options.Reason ?? "") { Rehearse = options.Rehearse };
        var begun = await asker.Ask<MoveBegun>(Address.Of(task.Owner), move, cancel);
        return new MoveAccepted
        {
            Id = task.ToString(),
            From = begun.From.Value,
            To = begun.To.Value,
            Tasks = begun.Indexes,
            GraceSeconds = begun.Grace.TotalSeconds,
        };
    }

    public async Task<CancelAccepted> CancelTaskAsync(string id, CancelOptions options, CancellationToken cancel)
    {
        var (task, job) = await finder.Find(id, cancel);
        caller.RequireQueue(job.Spec.Queue);
        var now = await reader.Read(task, job, cancel);
        if (TaskStates.IsOver(now.State) && now.State != nameof(TaskPhase.Cancelled))
        {
            throw LeptonException.Of(
                ProblemCodes.AlreadyEnded,
                $"Task {task} is {now.State} since {now.EndedAt:u}.",
                "There is nothing left to cancel.");
        }

        await asker.Ask<Ack>(
            Address.Of(task.Job), new CancelOne(task, caller.ReasonOf(options), options.Force), cancel);
        return new CancelAccepted { Id = task.ToString(), Kind = "Task", Force = options.Force };
    }
}
