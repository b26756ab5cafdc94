using System.Runtime.CompilerServices;
using Lepton.Client.Wire;

namespace Lepton.Client;

/// <summary>A job held by its id: a value, made anew from the id at any time and in any process.</summary>
public readonly record struct JobHandle(ILepton Lepton, string Id)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);

    /// <summary>The command line gives up after this long an outage. Null: only the token ends a wait.</summary>
    internal TimeSpan? GivesUpAfter { get; init; }

    internal TimeSpan Patience => GivesUpAfter ?? TimeSpan.MaxValue;

    public Task<JobDetail> GetAsync(CancellationToken cancel = default) => Lepton.GetJobAsync(Id, cancel);

    public Task<CancelAccepted> CancelAsync(CancelOptions? options = null, CancellationToken cancel = default) =>
        Lepton.CancelJobAsync(Id, options ?? new CancelOptions(), cancel);

    /// <summary>Deletes the ended job with its files and logs, or only its working files.</summary>
    /// <exception cref="LeptonException">It has not ended, or it is kept.</exception>
    public async Task<DeletedJob> DeleteAsync(
        bool workingFilesOnly = false, bool dryRun = false, CancellationToken cancel = default)
    {
        var options = new DeleteOptions { Ids = [Id], WorkingFilesOnly = workingFilesOnly, DryRun = dryRun };
        var job = (await Lepton.DeleteJobsAsync(options, cancel).ConfigureAwait(false)).Items[0];
        return job.Skipped is { } problem ? throw new LeptonException(problem) : job;
    }

    public Task<JobGoodput> GetGoodputAsync(CancellationToken cancel = default) =>
        Lepton.GetGoodputAsync(Id, null, cancel);

    public TaskHandle TaskAt(int index) => new(Lepton, $"{Id}/{index}");

    /// <summary>Waits until the job is over, however it ended, also through an outage of any length.</summary>
    public Task<JobDetail> WaitAsync(TimeProvider? time = null, CancellationToken cancel = default) =>
        new EndWait(Lepton, time ?? TimeProvider.System) { Patience = Patience }
            .Job(GetAsync, () => EndWait.HandleSeconds, cancel);

    /// <summary>Waits until the job is over, and expects that it succeeded.</summary>
    /// <exception cref="JobFailedException">It did not; it names tasks, attempts and reasons.</exception>
    public async Task<JobDetail> WaitForSuccessAsync(TimeProvider? time = null, CancellationToken cancel = default)
    {
        var job = await WaitAsync(time, cancel);
        return TaskStates.HasSucceeded(job.State)
            ? job
            : throw await JobFailedException.Of(this, job, time ?? TimeProvider.System, cancel);
    }

    /// <summary>The job as it is, and again whenever its state or its counts have changed, until it is over.</summary>
    public IAsyncEnumerable<JobDetail> WatchAsync(TimeProvider? time = null, CancellationToken cancel = default) =>
        Polling.Changes(GetAsync, Progress, job => TaskStates.IsJobOver(job.State), time ?? TimeProvider.System, cancel);

    /// <summary>Runs a job that is over again, as a new job.</summary>
    public async Task<JobHandle> RetryAsync(RetryOptions? options = null, CancellationToken cancel = default) =>
        new(Lepton, (await Lepton.RetryJobAsync(Id, options ?? new RetryOptions(), cancel)).Job);

    /// <summary>The lines that its tasks print, as they come, until the job is over. Those of one task stay in order.</summary>
    public IAsyncEnumerable<LogLine> LinesAsync(TimeProvider? time = null, CancellationToken cancel = default) =>
        JobLines.Of(this, time ?? TimeProvider.System, cancel);

    /// <summary>Each task once, as soon as it has begun, until the job is over.</summary>
    public async IAsyncEnumerable<TaskSummary> StartedTasksAsync(
        TimeProvider? time = null, [EnumeratorCancellation] CancellationToken cancel = default)
    {
        var clock = time ?? TimeProvider.System;
        var (lepton, patience, filter) = (Lepton, Patience, new TaskFilter { Job = Id, Limit = ListLimits.Longest });
        Task<Page<TaskSummary>> List(TaskFilter which) =>
            Polling.Retry(c => lepton.ListTasksAsync(which, c), patience, clock, cancel);
        var met = new HashSet<string>(StringComparer.Ordinal);
        while (true)
        {
            // First whether it is over: what is listed afterwards is then all there is.
            var isOver = TaskStates.IsJobOver((await Polling.Retry(GetAsync, patience, clock, cancel)).State);
            var window = await List(filter);
            var running = window.Truncated ? await List(filter with { States = TaskStates.InFlight, Cursor = null }) : window;
            foreach (var task in window.Items.Concat(running.Items))
            {
                if (task.Attempt > 0 && met.Add(task.Id)) yield return task;
            }

            var isDone = window.Items.All(t => met.Contains(t.Id) || TaskStates.IsOver(t.State));
            if (isDone && window.NextCursor is { } next) filter = filter with { Cursor = next };
            else if (isOver) yield break;
            else await Task.Delay(s_pause, clock, cancel);
        }
    }

    /// <summary>All tasks, page after page.</summary>
    public async IAsyncEnumerable<TaskSummary> TasksAsync([EnumeratorCancellation] CancellationToken cancel = default)
    {
        string? cursor = null;
        do
        {
            var page = await Lepton.ListTasksAsync(new TaskFilter { Job = Id, Limit = ListLimits.Longest, Cursor = cursor }, cancel);
            if (page.Missing is [var silent, ..])
            {
                throw TaskFiles.Incomplete($"The tasks of {Id} cannot all be listed. {silent.Why}");
            }

            foreach (var task in page.Items) yield return task;
            cursor = page.NextCursor;
        }
        while (cursor is not null);
    }

    /// <summary>Repeats a call while the server is away.</summary>
    internal Task<T> Ask<T>(Func<CancellationToken, Task<T>> call, CancellationToken cancel) =>
        Polling.Retry(call, Patience, TimeProvider.System, cancel);

    internal Task<List<TaskSummary>> AllTasks(CancellationToken cancel)
    {
        var job = this;
        return Ask(Read, cancel);

        async Task<List<TaskSummary>> Read(CancellationToken stop)
        {
            List<TaskSummary> all = [];
            await foreach (var task in job.TasksAsync(stop)) all.Add(task);
            return all;
        }
    }

    private static string Progress(JobDetail job) =>
        string.Join(';', job.Groups.Select(g => $"{g.Succeeded},{g.Failed},{g.Cancelled},{g.Superseded},{g.Ready}").Prepend(job.State));
}
