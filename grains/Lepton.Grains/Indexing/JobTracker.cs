using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Grains.Queries;
using Lepton.Model;
using Lepton.Scheduling.Estimation;

namespace Lepton.Grains.Indexing;

/// <summary>
/// Keeps the counters of one job. It scans the job's tasks once, and then reads only the rows that were written.
/// Any thread may call it.
/// </summary>
/// <param name="store">Has the rows under the keys of their home.</param>
internal sealed class JobTracker(JobId id, IRegionStore store, TimeProvider time) : IDisposable
{
    private const int ReadsAtOnce = 256;

    private readonly Lock _gate = new();
    private readonly SemaphoreSlim _turn = new(1);
    private TaskCompletionSource? _nextEnd, _nextJobWrite;
    private TaskCounters? _counters;
    private long _jobETag;

    /// <summary>Null if any row may have changed.</summary>
    private HashSet<int>? _written;

    /// <summary>Hears that a row of the job or of one of its tasks may have been written.</summary>
    public void Note(Row row)
    {
        lock (_gate)
        {
            if (row is TaskRow task) _written?.Add(task.Task.Index);
            else Wake(ref _nextJobWrite);
            if (row is not TaskRow { Phase: var phase } || phase.IsTerminal()) Wake(ref _nextEnd);
        }

        static void Wake(ref TaskCompletionSource? waiters)
        {
            waiters?.SetResult();
            waiters = null;
        }
    }

    /// <summary>Makes the next call scan all tasks. Cursors stay valid.</summary>
    public void Rescan()
    {
        lock (_gate) _written = null;
    }

    public async Task<JobCounts?> Count(Func<ImmutableArray<TaskId>, Task<Reply>> overlays)
    {
        JobTally tally;
        List<TaskRow> open;
        await _turn.WaitAsync();
        try
        {
            if (await Refresh() is not { } counters) return null;
            (tally, open) = (counters.Tally(time.GetUtcNow()), [.. counters.Open]);
        }
        finally
        {
            _turn.Release();
        }

        return await JobCounter.Count(tally, open, overlays);
    }

    /// <inheritdoc cref="IJobTrackerGrain.Ends"/>
    public async Task<EndsPage?> Ends(EndsCursor after, int limit, TimeSpan wait, CancellationToken stopWaiting)
    {
        // The signal is taken before the rows are read, so that no write falls between the two.
        var written = limit == 0 ? Signal(ref _nextJobWrite) : Signal(ref _nextEnd);
        var page = await Look(after, limit);
        if (page is not { Tasks.IsEmpty: true, IsComplete: false } || wait <= TimeSpan.Zero) return page;
        await written.WaitAsync(wait, time, stopWaiting)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        return written.IsCompleted ? await Look(page.Next, limit) : page;
    }

    public void Dispose() => _turn.Dispose();

    private Task Signal(ref TaskCompletionSource? waiters)
    {
        lock (_gate) return (waiters ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
    }

    private async Task<EndsPage?> Look(EndsCursor after, int limit)
    {
        if (limit == 0)
        {
            return (await ReadJob())?.Value.Row is JobRow job ? new([], after, job.EndedAt is not null) : null;
        }

        await _turn.WaitAsync();
        try
        {
            if (await Refresh() is not { } counters) return null;
            var (indexes, next) = counters.After(after, limit);
            var tasks = await Task.WhenAll(indexes.Select(async index => new EndedTask(index, await ReadTask(index))));

            // A withdrawn task may have got a row by now. It is then reported when that row ends.
            if (tasks.Select(task => task.Row).OfType<TaskRow>().All(counters.Meet))
            {
                return new([.. tasks.Where(task => counters.HasEnded(task.Index))], next, counters.IsLast(next));
            }

            _counters = null;
            return new([], default, false);
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task<TaskCounters?> Refresh()
    {
        // The job is read first: once it has ended, the ends of its tasks have all been noted.
        if (await ReadJob() is not { Value.Row: JobRow job } record) return _counters = null;
        HashSet<int>? written;
        lock (_gate) (written, _written) = (_written, []);
        try
        {
            if (_counters is { } known && await Follow(known, record.ETag == _jobETag ? null : job, written))
            {
                _jobETag = record.ETag;
                return known;
            }

            _counters = null;
            var fresh = new TaskCounters(job);
            await Follow(fresh, null, null);
            _jobETag = record.ETag;
            return _counters = fresh;
        }
        catch
        {
            Rescan();
            throw;
        }
    }

    /// <summary>Returns false if the rows have gone back, as after a takeover with an older copy.</summary>
    private async Task<bool> Follow(TaskCounters counters, JobRow? changedJob, HashSet<int>? written)
    {
        if (changedJob is not null && !counters.Meet(changedJob)) return false;
        if (written is null)
        {
            var records = store.Scan(new RowScan(TaskRow.PrefixOf(id), false), CancellationToken.None);
            return await records.AllAsync(record => counters.Meet((TaskRow)record.Value.Row));
        }

        // A write whose outcome was unknown may have been committed after it was noted and read.
        if (counters.Job.EndedAt is not null) written.UnionWith(counters.Open.Select(row => row.Task.Index));
        foreach (var some in written.Chunk(ReadsAtOnce))
        {
            if (!(await Task.WhenAll(some.Select(ReadTask))).OfType<TaskRow>().All(counters.Meet)) return false;
        }

        return true;
    }

    private ValueTask<StoredRecord?> ReadJob() => store.Read(JobRow.KeyOf(id), CancellationToken.None);

    private async Task<TaskRow?> ReadTask(int index) =>
        (await store.Read(TaskRow.KeyOf(new(id, index)), CancellationToken.None))?.Value.Row as TaskRow;
}
