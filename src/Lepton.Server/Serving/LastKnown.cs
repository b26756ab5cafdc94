using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Answers for an unreachable region from what it last reported.</summary>
internal sealed class LastKnown(Caller caller, RegionDirectory directory, Lazy<PeerMemory> memory)
{
    /// <summary>Reads a page from the region. If that fails, the remembered items stand in, if any match.</summary>
    /// <param name="cursor">Only a first page, which has no cursor, can come from memory.</param>
    /// <param name="read">Asks the region.</param>
    /// <param name="find">Selects the remembered items that match.</param>
    public async Task<Page<T>> OrLast<T>(
        RegionId region, string? cursor, Func<Task<Page<T>>> read, Func<PeerPicture, ImmutableArray<T>> find)
    {
        try
        {
            return await read();
        }
        catch (LeptonException e)
            when (cursor is null && LastOf(region, e) is { } last && find(last) is { IsEmpty: false } found)
        {
            return new Page<T>
            {
                Items = found,
                Total = found.Length,
                Truncated = true,
                Missing = [new MissingRegion { Region = region.Value, Why = e.Message, LastHeardAt = last.HeardAt }],
            };
        }
    }

    public JobDetail? LastOf(JobId job, LeptonException why)
    {
        if (LastOf(job.Owner, why) is not { } last) return null;
        if (last.AllJobs.FirstOrDefault(j => j.Id == job.ToString()) is not { } known) return null;
        return new JobDetail
        {
            Id = known.Id,
            Name = known.Name,
            State = known.State,
            Tasks = known.Tasks,
            Priority = known.Priority,
            User = known.User,
            SubmittedAt = known.SubmittedAt,
            EndedAt = known.EndedAt,
            LastHeardAt = known.LastHeardAt,
            Kind = "Job",
            Owner = last.Region,
            Queue = "",
            Durability = job.IsBuddy() ? "buddy" : null,
            Labels = ImmutableSortedDictionary<string, string>.Empty,
            Groups = [],
            Message = why.Message,
            Spec = "",
        };
    }

    public TaskDetail? LastOf(TaskId task, LeptonException why)
    {
        if (LastOf(task.Job.Owner, why) is not { } last) return null;
        if (last.AllTasks.FirstOrDefault(t => t.Id == task.ToString()) is not { } known) return null;
        return new TaskDetail
        {
            Id = known.Id,
            Job = known.Job,
            Name = known.Name,
            Group = known.Group,
            Queue = known.Queue,
            User = known.User,
            State = known.State,
            Reason = known.Reason,
            Evidence = known.Evidence,
            Region = known.Region,
            Node = known.Node,
            Attempt = known.Attempt,
            SubmittedAt = known.SubmittedAt,
            StartedAt = known.StartedAt,
            EndedAt = known.EndedAt,
            ExitCode = known.ExitCode,
            Message = known.Message ?? why.Message,
            Demand = known.Demand,
            Parameters = known.Parameters,
            Number = known.Number,
            Metrics = known.Metrics,
            NonFiniteMetrics = known.NonFiniteMetrics,
            NameInJob = known.NameInJob,
            Role = known.Role,
            Artifacts = known.Artifacts,
            WorkingFiles = known.WorkingFiles,
            WorkingFilesNote = known.WorkingFilesNote,
            WorkingFilesLeftOut = known.WorkingFilesLeftOut,
            LastHeardAt = known.LastHeardAt,
            Index = task.Index,
            Owner = last.Region,
            Priority = last.Jobs.FirstOrDefault(j => j.Id == known.Job)?.Priority ?? 0,
            Labels = ImmutableSortedDictionary<string, string>.Empty,
            Attempts = known is { Attempt: > 0, Region: { } ran }
                ?
                [
                    new TaskAttempt
                    {
                        Number = known.Attempt,
                        Region = ran,
                        Node = known.Node,
                        LeasedAt = known.StartedAt ?? known.SubmittedAt,
                        StartedAt = known.StartedAt,
                        EndedAt = known.EndedAt,
                        ExitCode = known.ExitCode,
                    },
                ]
                : [],
        };
    }

    /// <summary>The memory does not record teams, so only operators are shown it.</summary>
    private PeerPicture? LastOf(RegionId region, LeptonException why) =>
        region != directory.Self && caller.IsOperator && ProblemCodes.IsTransient(why.Code)
            ? memory.Value.Of(region)
            : null;
}
