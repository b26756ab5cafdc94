using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Decides whether this region may serve the logs, metrics and outputs of a task.</summary>
internal sealed class ServedTasks(
    RegionDirectory directory, JobFinder finder, TaskReader reader, LastKnown lastKnown)
{
    /// <summary>Finds a task to read its log or curves. These may be reachable while its owner is not.</summary>
    public async Task<(TaskId Id, TaskDetail Task)> ToRead(
        string id, string what, Func<TaskId, string> command, CancellationToken cancel)
    {
        var (jobId, index) = await finder.Resolve(id, cancel);
        try
        {
            var (task, job) = await finder.Find(id, cancel);
            RequireServedHere(job, task, what, command(task));
            return (task, await reader.Read(task, job, cancel));
        }
        catch (LeptonException e) when (lastKnown.LastOf(new TaskId(jobId, index ?? 0), e) is { } last)
        {
            return (new TaskId(jobId, index ?? 0), last);
        }
    }

    /// <summary>Only regions within a job's residency serve what the job has written.</summary>
    /// <param name="command">The command that the error suggests for another region.</param>
    public void RequireServedHere(JobDescription job, TaskId task, string what, string command)
    {
        if (job.Spec.Residency is not { } residency || residency.Allows(directory.Self)) return;
        throw Refusal(directory, $"{what} of {task}", residency.ToString(), residency.Names(), command);
    }

    /// <summary>Applies the same rule to a task as the API shows it.</summary>
    public static void RequireServedHere(RegionDirectory directory, TaskSummary task, string what, string command)
    {
        if (task.Residency is not { } allowed || !task.Residency.Excludes(directory.Self)) return;
        throw Refusal(directory, $"{what} of {task.Id}", $"{string.Join(", ", allowed)} only", allowed, command);
    }

    private static LeptonException Refusal(
        RegionDirectory directory, string what, string where, ImmutableArray<string>? allowed, string command)
    {
        var others = directory.Regions.Where(r => !allowed.Excludes(r.Region));
        return LeptonException.Of(
            ProblemCodes.ResidencyForbids,
            $"The {what} may be in {where}; this is {directory.Self}, which does not serve them.",
            $"Ask a region that may: {string.Join(", or ", others.Select(r => $"`{command} --server {r.Http}`"))}.");
    }
}
