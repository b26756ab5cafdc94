using Lepton.Client.Wire;

namespace Lepton.Client;

/// <summary>Tasks: described, listed, explained, read and cancelled.</summary>
public interface ILeptonTasks
{
    /// <summary>One task with its attempts. The id of a job that has one task stands for that task.</summary>
    Task<TaskDetail> GetTaskAsync(string id, CancellationToken cancel = default);

    Task<Page<TaskSummary>> ListTasksAsync(TaskFilter filter, CancellationToken cancel = default);

    /// <summary>Asks one task to end. Returns when the wish is durable; the task ends later.</summary>
    Task<CancelAccepted> CancelTaskAsync(string id, CancelOptions options, CancellationToken cancel = default);

    /// <summary>
    /// Lets a running task go on in another region. Returns when room is kept for it there and it was told to stop.
    /// </summary>
    Task<MoveAccepted> MoveTaskAsync(string id, MoveOptions options, CancellationToken cancel = default);

    /// <summary>What the task has reported, as curves; also while it runs.</summary>
    Task<TaskSeries> GetMetricsAsync(string id, MetricFilter filter, CancellationToken cancel = default);

    /// <summary>A page of tasks side by side: their parameters, and the last value of each metric.</summary>
    Task<TaskComparison> CompareAsync(TaskFilter filter, CancellationToken cancel = default);

    /// <summary>Why the task is where it is, with numbers, and what would help.</summary>
    Task<TaskExplanation> ExplainAsync(string id, CancellationToken cancel = default);

    /// <summary>A piece of an attempt's log. See <see cref="LogFollow"/> for reading on until the end.</summary>
    Task<LogPage> ReadLogAsync(string id, LogRead read, CancellationToken cancel = default);

    /// <summary>
    /// Opens an output of a task by its name, in whichever region it lies. A transfer that broke goes on at
    /// <paramref name="offset"/>, which is less than its size.
    /// </summary>
    Task<OutputContent> OpenOutputAsync(string id, string name, long offset = 0, CancellationToken cancel = default);

    /// <summary>The checkpoints that the task has saved and its regions keep; also while it runs.</summary>
    Task<TaskCheckpoints> ListCheckpointsAsync(string id, CancellationToken cancel = default);

    /// <summary>Opens a file of the checkpoint with this id, as <see cref="OpenOutputAsync"/> does.</summary>
    Task<OutputContent> OpenCheckpointFileAsync(
        string id, string checkpoint, string name, long offset = 0, CancellationToken cancel = default);
}
