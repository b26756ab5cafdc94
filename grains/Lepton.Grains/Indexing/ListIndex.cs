using Lepton.Contracts;
using Lepton.Grains.Queries;
using Lepton.Model;
using Lepton.Scheduling.StateMachines.Jobs;

namespace Lepton.Grains.Indexing;

/// <summary>
/// The jobs and tasks of a store, as far as lists filter and sort by them. It reads a row when a list first needs it,
/// and again only after it was written. One caller at a time may use it.
/// </summary>
/// <param name="store">The region's store.</param>
/// <param name="changes">Hears of each write to it.</param>
/// <param name="mostBytes">The memory that jobs may take, and as much again tasks.</param>
/// <param name="recent">Beside the live jobs, it holds about this first page of the ended ones. Null: all.</param>
internal sealed class ListIndex(IRegionStore store, ChangeLog changes, long mostBytes, RowList? recent = null)
{
    private const int BytesOfJob = 700, BytesOfTask = 24, ReadsAtOnce = 256;

    private readonly OrderedDictionary<(RegionId? Region, NodeId? Node), bool> _places = new() { [default] = true };

    public Dictionary<JobId, IndexedJob> Jobs { get; } = [];

    /// <summary>The index lacks the ended jobs of this time or before. Null: it lacks none.</summary>
    public DateTimeOffset? Horizon { get; private set; }

    /// <summary>The horizon is a submit time, and not an end time.</summary>
    public bool IsBySubmit => recent?.BySubmit == true;

    /// <summary>Where tasks have run. Number 0 is nowhere.</summary>
    public IReadOnlyList<(RegionId? Region, NodeId? Node)> Places => _places.Keys;

    private bool Fits => (long)Jobs.Count * BytesOfJob <= mostBytes;

    public int PlaceOf(RegionId? region, NodeId? node)
    {
        _places.TryAdd((region, node), true, out var number);
        return number;
    }

    /// <summary>Takes in what was written. Returns false if the store has more jobs than the index may hold.</summary>
    public async Task<bool> Refresh()
    {
        var isWhole = false;
        try
        {
            return isWhole = changes.Take() is { } changed ? await Follow(changed) : await ReadJobs();
        }
        finally
        {
            if (!isWhole)
            {
                changes.Abandon();
                Jobs.Clear();
            }
        }
    }

    /// <summary>Reads the tasks of these jobs, unless it has them. Returns false if they would be too many.</summary>
    public async Task<bool> Load(IEnumerable<IndexedJob> jobs)
    {
        var missing = jobs.Where(job => job.Tasks is null).ToList();
        if (missing.Count == 0) return true;
        var count = Jobs.Values.Sum(job => job.Tasks?.LongLength ?? 0) + missing.Sum(job => (long)job.Facts.Item.Tasks);
        if (count * BytesOfTask > mostBytes) return false;
        foreach (var job in missing)
        {
            var id = job.Facts.Item.Job;
            if (await Read(JobRow.KeyOf(id)) is not JobRow row) continue;
            var (tasks, next) = (new IndexedTask[row.Spec.TaskCount], 0);
            await foreach (var record in store.Scan(new RowScan(TaskRow.PrefixOf(id), false), CancellationToken.None))
            {
                var task = (TaskRow)record.Value.Row;
                for (; next < task.Task.Index; next++) tasks[next] = Entry(row, next, null);
                tasks[next++] = Entry(row, task.Task.Index, task);
            }

            for (; next < tasks.Length; next++) tasks[next] = Entry(row, next, null);
            job.Tasks = tasks;
        }

        return true;
    }

    private async Task<bool> ReadJobs()
    {
        Jobs.Clear();
        Horizon = null;
        if (recent is null)
        {
            var all = JobRows.All with { Limit = 1, MostCounted = (mostBytes / BytesOfJob) + 1 };
            if ((await store.List(all, CancellationToken.None)).Total == all.MostCounted) return false;
        }

        // Live jobs come first, so that one which ends meanwhile is not missed.
        await foreach (var record in store.Scan(new(ChangeLog.Jobs, recent is not null), CancellationToken.None))
        {
            if (record.Value.Row is JobRow row) Jobs[row.Job] = new(JobFacts.Of(row));
            if (!Fits) return false;
        }

        if (recent is null) return true;
        var ended = await store.List(recent with { WithoutTotal = true }, CancellationToken.None);
        foreach (var row in ended.Records.Select(one => (JobRow)one.Value.Row)) Jobs[row.Job] = new(JobFacts.Of(row));
        if (ended.Next is { } next) Horizon = new(ListCursor.Parse(next).Ticks, TimeSpan.Zero);
        return Fits;
    }

    /// <summary>Forgets old jobs when it holds twice as many ended ones as it should.</summary>
    private void Trim(int most)
    {
        if (Jobs.Count <= 2 * most) return;
        var ended = Jobs.Values.Select(job => job.Facts.Item).Where(job => job.EndedAt is not null).ToList();
        if (ended.Count <= 2 * most) return;
        foreach (var old in ended.OrderByDescending(TimeOf).Skip(most))
        {
            if (!(Horizon >= TimeOf(old))) Horizon = TimeOf(old);
            Jobs.Remove(old.Job);
        }

        DateTimeOffset? TimeOf(JobItem job) => IsBySubmit ? job.SubmittedAt : job.EndedAt;
    }

    private async Task<bool> Follow(Dictionary<JobId, HashSet<int>?> changed)
    {
        // Reads one by one would fall ever further behind a flood of submits.
        var stale = changed.Where(job => job.Value is null || Jobs.GetValueOrDefault(job.Key) is not { Tasks: null });
        var hasLostJobs = false;
        foreach (var some in stale.Chunk(ReadsAtOnce))
        {
            var rows = await Task.WhenAll(some.Select(job => Read(JobRow.KeyOf(job.Key))));
            foreach (var ((id, indexes), stored) in some.Zip(rows))
            {
                hasLostJobs |= stored is not JobRow;
                if (stored is not JobRow row) Jobs.Remove(id);
                else if (indexes is null || !Jobs.TryGetValue(id, out var known)) Jobs[id] = new(JobFacts.Of(row));
                else await ReadTasks(known, row, indexes);
            }
        }

        if (recent is null || changed.Count == 0) return Fits;
        Trim(recent.Limit);
        var mayHoldAll = hasLostJobs && Horizon is not null && await JobRows.AreFew(store, recent);
        return mayHoldAll ? await ReadJobs() : Fits;
    }

    private async Task ReadTasks(IndexedJob job, JobRow row, HashSet<int> indexes)
    {
        job.First = null;
        foreach (var some in indexes.Chunk(ReadsAtOnce))
        {
            var rows = await Task.WhenAll(some.Select(index => Read(TaskRow.KeyOf(new(row.Job, index)))));
            foreach (var (index, task) in some.Zip(rows)) job.Tasks![index] = Entry(row, index, task as TaskRow);
        }
    }

    private IndexedTask Entry(JobRow job, int index, TaskRow? row)
    {
        if (row is null)
        {
            var phase = TaskDerivation.Of(job, index, hasRow: false)!.Value.Phase;
            return new(0, phase.IsTerminal() ? job.EndedAt?.UtcTicks ?? 0 : 0, 0, phase);
        }

        return new(
            row.Current?.End?.StartedAt?.UtcTicks ?? 0,
            row.EndedAt?.UtcTicks ?? 0,
            PlaceOf(row.Current?.Region, row.Current?.Node),
            job.Spec.GroupOf(index).Seen(index, row.Phase, job.Accepted, job.EndedAt is not null));
    }

    private async Task<Row?> Read(string key) => (await store.Read(key, CancellationToken.None))?.Value.Row;
}
