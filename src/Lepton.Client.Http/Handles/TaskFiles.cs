using Lepton.Client.Wire;

namespace Lepton.Client;

/// <summary>Gets a task with all its files, or fails.</summary>
/// <remarks>
/// A task with many files keeps their list in the region where it ran. Its state can be read while that region is
/// away, so such an answer has only a part of its files.
/// </remarks>
public static class TaskFiles
{
    /// <summary>Whether its outputs and working files are all there.</summary>
    public static bool HasAllFiles(this TaskSummary task) => Unread(task) is null;

    /// <summary>Gets a task whose outputs and working files are complete. It waits 30 s for their region.</summary>
    /// <exception cref="LeptonException">The list of its files cannot be read.</exception>
    public static Task<TaskDetail> GetTaskWithFilesAsync(
        this ILepton lepton, string id, CancellationToken cancel = default) =>
        WithFiles(lepton, id, TimeProvider.System, cancel);

    internal static Task<TaskDetail> WithFiles(ILepton lepton, string id, TimeProvider time, CancellationToken cancel)
    {
        return Polling.Retry(Read, TimeSpan.FromSeconds(30), time, cancel);

        async Task<TaskDetail> Read(CancellationToken stop)
        {
            var task = await lepton.GetTaskAsync(id, stop);
            if (task.LastHeardAt is not null) throw Incomplete($"The region that owns {task.Id} does not answer.");
            return Unread(task) is not { } list ? task : throw Incomplete(
                $"{task.Id} has a list of {list.Lists} files in {list.Region}, which cannot be read now.");
        }
    }

    internal static LeptonException Incomplete(string why) => LeptonException.Of(
        ProblemCodes.RegionUnreachable, why, "Try again when that region is back.");

    private static TaskArtifact? Unread(TaskSummary task) =>
        task.Artifacts.Concat(task.WorkingFiles ?? []).FirstOrDefault(file => file.Lists is not null);
}
