using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Model;
using Lepton.Scheduling.StateMachines.Jobs;

namespace Lepton.Grains.Queries;

/// <summary>
/// Gathers one page of tasks: first meets all jobs, then reads. Newest job first by its submit time, which never changes: a job that ends between
/// two pages moves nothing. Without filters it reads the rows of the page alone; another order, or a filter on what tasks do, looks at every task of the
/// jobs.
/// </summary>
internal sealed class TaskPageReader
{
    private const int OverlaysAtATime = 500;

    private readonly TaskQuery _query;
    private readonly IRegionStore _store;
    private readonly RegionId _self;
    private readonly Func<ImmutableArray<TaskId>, Task<Reply>> _overlays;
    private readonly TaskCursor? _after;

    /// <summary>Words of the filter.</summary>
    private readonly ImmutableArray<ListTerm> _terms;

    /// <summary>Null: newest job first.</summary>
    private readonly SortedPage<TaskItem>? _sorted;

    private readonly PriorityQueue<JobId, (DateTimeOffset At, JobId Job)> _jobs =
        new(Comparer<(DateTimeOffset At, JobId Job)>.Create((a, b) => TaskCursor.Order(a.At, a.Job, b.At, b.Job)));

    private readonly ImmutableArray<TaskItem>.Builder _items = ImmutableArray.CreateBuilder<TaskItem>();
    private long _total;
    private bool _more;

    /// <param name="overlays">Asks the region for its live picture of these tasks.</param>
    /// <param name="now">For how long something runs or waits.</param>
    /// <exception cref="ArgumentException">The cursor is none of this list.</exception>
    public TaskPageReader(
        TaskQuery query, IRegionStore store, RegionId self, Func<ImmutableArray<TaskId>, Task<Reply>> overlays, DateTimeOffset now = default)
    {
        _query = query;
        _store = store;
        _self = self;
        _overlays = overlays;
        _terms = query.Terms.OrEmpty();
        if (query.Sort is { } sort)
        {
            _sorted = new SortedPage<TaskItem>(sort, query.Limit, query.Cursor, item => new SortPlace(item.Order.By(sort, now), item.Task.ToString()));
            return;
        }

        if (query.Cursor is null) return;
        _after = TaskCursor.Parse(query.Cursor);
        if (query.Job is { } only && _after.Value.Task.Job != only)
        {
            throw new ArgumentException(
                $"'{query.Cursor}' is the cursor of a list that was not of job {only}. Begin again without a cursor.",
                nameof(query));
        }
    }

    public bool LooksAtEveryTask =>
        !_query.Phases.IsEmpty || _query.RunsIn is not null || _sorted is not null || !_terms.All(TaskTerms.IsOfJob);

    /// <summary>A job that may have tasks on the page or in the total.</summary>
    public void Meet(JobRow job) => Meet(JobFacts.Of(job));

    public void Meet(JobFacts job)
    {
        if (!job.MayMatch(_query)) return;
        var count = GroupsOf(job).Sum(g => (long)g.End - g.First);
        if (count == 0) return;
        var (id, submittedAt) = (job.Item.Job, job.Item.SubmittedAt);
        if (!LooksAtEveryTask)
        {
            _total += count;
            if (_after is { } after && after.FirstOf(id, submittedAt) is null) return;
        }

        _jobs.Enqueue(id, (submittedAt, id));
    }

    /// <summary>Reads tasks that an index has chosen, without those that have left the list since.</summary>
    public async Task<ImmutableArray<TaskItem>> ItemsOf(IReadOnlyList<TaskId> tasks)
    {
        var jobs = (await Task.WhenAll(tasks.Select(task => JobRow.KeyOf(task.Job)).Distinct().Select(RowAt)))
            .OfType<JobRow>().ToDictionary(job => job.Job, job => (Row: job, Facts: JobFacts.Of(job)));
        var items = await Task.WhenAll(tasks.Where(task => jobs.ContainsKey(task.Job)).Select(
            async task => Item(jobs[task.Job].Row, task.Index, await RowAt(TaskRow.KeyOf(task)) as TaskRow)));
        return [.. (await WithOverlay([.. items])).Where(item => Matches(jobs[item.Task.Job].Facts, item))];

        async Task<Row?> RowAt(string key) => (await _store.Read(key, CancellationToken.None))?.Value.Row;
    }

    public async Task<TaskPage> Read()
    {
        while (_jobs.TryDequeue(out var id, out _))
        {
            if (_more && !LooksAtEveryTask) break;
            if ((await _store.Read(JobRow.KeyOf(id), CancellationToken.None))?.Value.Row is not JobRow job) continue;
            if (LooksAtEveryTask) await TakeMatching(job);
            else await TakeWindow(job);
        }

        if (_sorted is not null)
        {
            var (items, next) = _sorted.Take();
            return new TaskPage([.. items], next, _sorted.Total);
        }

        // The region is asked once for the whole page, because each question waits behind its other messages.
        ImmutableArray<TaskItem> page = [.. LooksAtEveryTask ? _items : await WithOverlay([.. _items])];
        var cursor = _more ? new TaskCursor(page[^1].SubmittedAt, page[^1].Task).ToString() : null;
        return new TaskPage(page, cursor, _total);
    }

    /// <summary>All tasks of the job that match, as ranges of indexes.</summary>
    public async Task<ImmutableArray<TaskRange>> Indexes(JobRow job)
    {
        var ranges = ImmutableArray.CreateBuilder<TaskRange>();
        await ForEachMatching(job, item =>
        {
            var index = item.Task.Index;
            var last = ranges.Count > 0 ? ranges[^1] : default;
            if (last.Count > 0 && last.First + last.Count == index) ranges[^1] = last with { Count = last.Count + 1 };
            else ranges.Add(new TaskRange(index, 1));
        });
        return ranges.ToImmutable();
    }

    private int? FirstOf(JobRow job) => _after is { } after ? after.FirstOf(job.Job, job.SubmittedAt) : 0;

    /// <summary>The groups whose tasks have the asked labels: the job's own, with the group's laid over.</summary>
    private IEnumerable<GroupFacts> GroupsOf(JobFacts job) => job.Groups.Where(group => group.Has(_query.Labels));

    private async Task TakeWindow(JobRow job)
    {
        if (FirstOf(job) is not { } first) return;
        var room = _query.Limit - _items.Count;
        var window = new List<TaskItem>();
        foreach (var group in GroupsOf(JobFacts.Of(job)))
        {
            var from = Math.Max(group.First, first);
            var end = (int)Math.Min(group.End, (long)from + room - window.Count);
            _more |= from < group.End && end < group.End;
            for (var index = from; index < end; index++)
            {
                var record = await _store.Read(TaskRow.KeyOf(new TaskId(job.Job, index)), CancellationToken.None);
                window.Add(Item(job, index, record?.Value.Row as TaskRow));
            }
        }

        _items.AddRange(window);
    }

    private Task TakeMatching(JobRow job)
    {
        var first = FirstOf(job);
        return ForEachMatching(job, item =>
        {
            _sorted?.Meet(item);
            if (_sorted is not null) return;
            _total++;
            if (first is null || item.Task.Index < first) return;
            if (_items.Count < _query.Limit) _items.Add(item);
            else _more = true;
        });
    }

    private async Task ForEachMatching(JobRow job, Action<TaskItem> take)
    {
        var chunk = new List<TaskItem>(OverlaysAtATime);
        var facts = JobFacts.Of(job);
        var groups = GroupsOf(facts).ToList();
        var next = 0;
        await foreach (var record in _store.Scan(new RowScan(TaskRow.PrefixOf(job.Job), false), CancellationToken.None))
        {
            var row = (TaskRow)record.Value.Row;
            for (; next < row.Task.Index; next++) await Add(next, null);
            await Add(next++, row);
        }

        for (; next < job.Spec.TaskCount; next++) await Add(next, null);
        await Flush();

        async Task Add(int index, TaskRow? row)
        {
            if (!groups.Exists(g => index >= g.First && index < g.End)) return;
            chunk.Add(Item(job, index, row));
            if (chunk.Count == OverlaysAtATime) await Flush();
        }

        async Task Flush()
        {
            foreach (var item in (await WithOverlay(chunk)).Where(item => Matches(facts, item))) take(item);
            chunk.Clear();
        }
    }

    private bool Matches(JobFacts job, TaskItem item) =>
        (_query.Phases.IsEmpty || _query.Phases.Contains(item.Phase))
        && (_query.RunsIn is null || item.Region == _query.RunsIn)
        && _terms.All(term => TaskTerms.Holds(term, job, item));

    private async Task<IReadOnlyList<TaskItem>> WithOverlay(List<TaskItem> items)
    {
        var live = items.Where(i => !i.Phase.IsTerminal()).Select(i => i.Task).ToImmutableArray();
        if (live.IsEmpty) return [.. items];
        var reply = await _overlays(live);
        if (reply is not Overlays overlays) return [.. items.Select(item => Unseen(item, $"region {_self} did not answer: {WhyNot(reply)}"))];
        var found = overlays.Items.ToDictionary(o => o.Task);
        return [.. items.Select(item => found.TryGetValue(item.Task, out var o) ? Laid(item, o) : Unseen(item, $"region {_self} has not looked at it yet"))];
    }

    /// <summary>A wait is never shown without a reason, not even when nobody can tell the real one.</summary>
    private static TaskItem Unseen(TaskItem item, string why) =>
        item is { Phase: TaskPhase.Pending, Reason: null }
            ? item with { Reason = PendingReason.NotYetEvaluated, Evidence = why }
            : item;

    private static string WhyNot(Reply reply) => reply switch
    {
        Unanswered silent => silent.Why,
        Refused refused => refused.Text,
        Busy => "it has too much unhandled",
        _ => $"it said {reply.GetType().Name}",
    };

    /// <summary>The live picture knows what is not worth a write: that it runs, and why it waits.</summary>
    private static TaskItem Laid(TaskItem item, Overlay live) => item with
    {
        Phase = live.Phase,
        Region = live.Region ?? item.Region,
        Node = live.Node ?? item.Node,
        Attempt = Math.Max(live.Attempt, item.Attempt),
        Reason = live.Reason,
        Evidence = live.Evidence,
        StartedAt = live.StartedAt ?? item.StartedAt,
        Devices = live.Devices,
        Progress = live.Progress,
    };

    private static TaskItem Item(JobRow job, int index, TaskRow? row)
    {
        var group = job.Spec.GroupOf(index);
        var name = GroupFacts.TaskNameOf(job.Spec, group);
        var task = new TaskId(job.Job, index);
        if (row is null)
        {
            var (phase, message) = TaskDerivation.Of(job, index, hasRow: false)!.Value;
            var ended = phase.IsTerminal() ? job.EndedAt : null;
            var awaits = phase == TaskPhase.Pending ? AwaitedJobs.Words(job.Awaited) : null;
            return new TaskItem(
                task, name, group.Name, phase, null, null, 0, null, null, job.SubmittedAt, null, ended, null, message,
            group.TemplateOf(index).Demand, [], [])
            {
                Reason = awaits is null ? null : PendingReason.WaitingForDependency,
                Evidence = awaits,
                Parameters = group.ParametersOf(index),
                NameInJob = job.Spec.NameOf(index),
            Role = group.TemplateOf(index).Role()?.Name,
                Number = job.Spec.NumberOf(index),
                Queue = job.Spec.Queue,
                Residency = job.Spec.Residency,
                User = job.Spec.User,
            };
        }

        row = row.Without(job.Deletions);
        var current = row.Current;
        var end = current?.End;
        var seen = group.Seen(index, row.Phase, job.Accepted, job.EndedAt is not null);
        var said = group.Why(index, row.Phase, seen, job.Accepted) ?? row.Message;
        return new TaskItem(
            task, name, group.Name, seen, current?.Region, current?.Node, row.Attempt, null, null, job.SubmittedAt,
            end?.StartedAt, row.EndedAt, end?.ExitCode, said, group.TemplateOf(index).Demand, row.Metrics,
            group.Publishes(index, job.Accepted) ? end?.Artifacts ?? [] : [])
        {
            WorkingFiles = group.Publishes(index, job.Accepted) ? WorkingFileList.Of(row) : [],
            WorkingFilesNote = WorkingFileList.NoteOf(row),
            WorkingFilesLeftOut = row?.Current?.End?.WorkingFilesLeftOut,
            Withheld = WorkingFileList.WithheldOf(row),
            StoppedEarly = row is { Phase: TaskPhase.Succeeded, StoppedEarly: not null },
            Progress = seen.IsTerminal() && end?.Progress is { } last
                ? new(last with { Total = last.Total ?? group.Template.Speed?.Steps }, null)
                : null,
            Parameters = group.ParametersOf(index),
            NameInJob = job.Spec.NameOf(index),
            Role = group.TemplateOf(index).Role()?.Name,
            Number = job.Spec.NumberOf(index),
            Queue = job.Spec.Queue,
            Residency = job.Spec.Residency,
            User = job.Spec.User,
        };
    }
}
