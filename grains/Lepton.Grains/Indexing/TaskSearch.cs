using Lepton.Contracts;
using Lepton.Grains.Queries;
using Lepton.Model;

namespace Lepton.Grains.Indexing;

/// <summary>Chooses a page of tasks from the index. It judges each job, group, state and node once.</summary>
internal sealed class TaskSearch(ListIndex index, TaskQuery query, DateTimeOffset now)
{
    private static readonly TaskPhase[] s_phases = Enum.GetValues<TaskPhase>();
    private static readonly string[] s_states = Enum.GetNames<TaskPhase>();

    private readonly ListTerm[] _terms = [.. query.Terms.OrEmpty()];
    private readonly Word[] _words =
        [.. query.Terms.OrEmpty().Where(term => term.Key == ListTerm.Anywhere).Select(term => new Word(term, index))];

    private readonly bool[] _states = [.. s_phases.Select(phase => Allows(query, phase))];
    private readonly bool?[] _places = new bool?[index.Places.Count];
    private readonly List<int> _matching = [];

    /// <summary>Metrics and parameters are only in the rows, and reasons only in the region's explanations.</summary>
    public static bool Supports(TaskQuery query) =>
        query.Sort?.Of is null && !query.Terms.OrEmpty().Any(term => term.Key is "param" or "reason");

    public static bool Wants(TaskQuery query, bool ended) =>
        s_phases.Any(phase => phase.IsTerminal() == ended && Allows(query, phase));

    public (List<TaskId> Tasks, string? Next, long Total) Newest(List<IndexedJob> jobs)
    {
        TaskCursor? after = query.Cursor is null ? null : TaskCursor.Parse(query.Cursor);
        var (page, total) = (new List<TaskCursor>(), 0L);
        var newest = jobs.OrderByDescending(job => job.Facts.Item.SubmittedAt).ThenBy(job => job.Facts.Item.Job);
        foreach (var job in newest)
        {
            var (id, at) = (job.Facts.Item.Job, job.Facts.Item.SubmittedAt);
            foreach (var group in job.Facts.Groups)
            {
                total += Match(job, group);
                if (page.Count > query.Limit || (after is { } last ? last.FirstOf(id, at) : 0) is not { } first)
                {
                    continue;
                }

                var behind = _matching.Where(task => task >= first).Take(query.Limit + 1 - page.Count);
                page.AddRange(behind.Select(task => new TaskCursor(at, new(id, task))));
            }
        }

        var next = page.Count > query.Limit ? page[query.Limit - 1].ToString() : null;
        return ([.. page.Take(query.Limit).Select(one => one.Task)], next, total);
    }

    public (List<TaskId> Tasks, string? Next, long Total) Sorted(List<IndexedJob> jobs, ListSort sort)
    {
        var page = new SortedPage<(TaskId Task, SortValue Value)>(
            sort, query.Limit, query.Cursor, one => new SortPlace(one.Value, one.Task.ToString()));
        var total = 0L;

        // The jobs that promise most come first, so that the page is soon too good for the others.
        var ranked = jobs.Select(job => (Job: job, First: new SortPlace(FirstOf(job, sort), job.Facts.Id)))
            .OrderBy(one => one.First, Comparer<SortPlace>.Create((a, b) => sort.Compare(a, b)));
        foreach (var (job, first) in ranked)
        {
            foreach (var group in job.Facts.Groups)
            {
                total += Match(job, group);
                if (page.IsFullBefore(first)) continue;
                foreach (var task in _matching)
                {
                    var value = ValueOf(job, group, task, sort);
                    if (page.IsFullBefore(first with { Value = value })) continue;
                    page.Meet((new TaskId(job.Facts.Item.Job, task), value));
                }
            }
        }

        var (items, next) = page.Take();
        return ([.. items.Select(one => one.Task)], next, total);
    }

    private static bool Allows(TaskQuery query, TaskPhase phase) =>
        (query.Phases.IsEmpty || query.Phases.Contains(phase))
        && query.Terms.OrEmpty().All(term => TaskTerms.MayHold(term, phase));

    private static DateTimeOffset? TimeOf(long ticks) => ticks == 0 ? null : new(ticks, TimeSpan.Zero);

    private SortValue FirstOf(IndexedJob job, ListSort sort)
    {
        if (job.First is { } known && known.Item1 == sort) return known.Item2;
        var (first, isFinal) = (default(SortPlace), true);
        foreach (var group in job.Facts.Groups)
        {
            for (var task = group.First; task < group.End; task++)
            {
                var place = first with { Value = ValueOf(job, group, task, sort) };
                if (sort.Compare(place, first) < 0) first = place;
                isFinal &= job.Tasks![task].Ended != 0;
            }
        }

        job.First = isFinal ? new(sort, first.Value) : null;
        return first.Value;
    }

    private SortValue ValueOf(IndexedJob job, GroupFacts group, int number, ListSort sort)
    {
        var task = job.Tasks![number];
        return new TaskOrder(
            group.TaskName,
            s_states[(int)task.Phase],
            sort.Key == "region" ? index.Places[task.Place].Region?.Value : null,
            job.Facts.Item.SubmittedAt,
            TimeOf(task.Started),
            TimeOf(task.Ended),
            static _ => null,
            static _ => null).By(sort, now);
    }

    /// <summary>Leaves the group's tasks that match in <see cref="_matching"/>, and returns their number.</summary>
    private int Match(IndexedJob job, GroupFacts group)
    {
        _matching.Clear();
        if (!group.Has(query.Labels) || !_terms.All(term => TaskTerms.MayHold(term, job.Facts, group))) return 0;
        var tasks = job.Tasks!;
        for (var i = group.First; i < group.End; i++)
        {
            var place = tasks[i].Place;
            if (_states[(int)tasks[i].Phase] && (_places[place] ??= AllowsPlace(place))) _matching.Add(i);
        }

        foreach (var word in _words) word.Narrow(_matching, job, group);
        return _matching.Count;
    }

    private bool AllowsPlace(int place)
    {
        var (region, node) = index.Places[place];
        return (query.RunsIn ?? region) == region && _terms.All(term => TaskTerms.MayHold(term, region, node));
    }

    /// <summary>A bare word, which may stand in a task's name, id or node.</summary>
    private sealed class Word(ListTerm term, ListIndex index)
    {
        private readonly ListTerm _finds = term with { IsNot = false };
        private readonly bool?[] _inNode = new bool?[index.Places.Count];
        private readonly bool _mayReachIndex =
            term.Values.Any(value => value[(value.LastIndexOf('/') + 1)..].All(char.IsAsciiDigit));

        public void Narrow(List<int> tasks, IndexedJob job, GroupFacts group)
        {
            var isInAll = _finds.Allows(group.TaskName, job.Facts.Id);
            tasks.RemoveAll(task => term.IsNot == (isInAll || IsInNode(job.Tasks![task].Place)
                || (_mayReachIndex && _finds.Allows(new TaskId(job.Facts.Item.Job, task).ToString()))));
        }

        private bool IsInNode(int place) => _inNode[place] ??= _finds.Allows(index.Places[place].Node?.ToString());
    }
}
