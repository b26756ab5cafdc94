using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Grains.Queries;
using Lepton.Model;

namespace Lepton.Grains.Indexing;

/// <summary>Pages of jobs and tasks from the index. Null means that the index cannot hold what they need.</summary>
/// <param name="askRegion">Asks the region for what it knows beyond the rows.</param>
internal sealed class IndexedLists(
    ListIndex index, IRegionStore store, RegionId self, Func<Message, Task<Reply>> askRegion)
{
    /// <summary>Which index of recent jobs suits this order.</summary>
    /// <param name="byDefault">Without an order, tasks are listed by submit time, and jobs by their end.</param>
    public static bool IsBySubmit(ListSort? sort, bool byDefault) => sort is null ? byDefault : sort.Key != "ended";

    public async Task<JobPage?> Jobs(JobQuery query)
    {
        if (!await index.Refresh()) return null;
        var hasAll = !JobRows.WantsEnded(query) || IsOfPeer(query.Terms);
        if (index.Horizon is not { } horizon || hasAll) return JobsHeld(query);
        if (!IsInOrder(query.Sort, byDefault: false)) return null;
        if (JobsHeld(query) is not { NextCursor: not null, Items: [.., var last] } page) return null;
        var time = index.IsBySubmit ? last.SubmittedAt : last.EndedAt ?? (query.Sort is null ? last.SubmittedAt : null);
        return time > horizon ? page with { TotalIsMinimum = true } : null;
    }

    public async Task<TaskPage?> Tasks(TaskQuery query, DateTimeOffset now)
    {
        if (!await index.Refresh()) return null;
        var hasAll = query.Job is { } only ? index.Jobs.ContainsKey(only) : !TaskSearch.Wants(query, ended: true);
        if (index.Horizon is not { } horizon || hasAll || IsOfPeer(query.Terms)) return await TasksHeld(query, now);
        if (query.Job is not null || !IsInOrder(query.Sort, byDefault: true)) return null;
        if (await TasksHeld(query, now) is not { NextCursor: not null, Items: [.., var last] } page) return null;
        var time = index.IsBySubmit ? last.SubmittedAt : last.EndedAt;
        return time > horizon ? page with { TotalIsMinimum = true } : null;
    }

    /// <summary>Each minute, other regions ask for the newest work that they may remember.</summary>
    private static bool IsOfPeer(ImmutableArray<ListTerm> terms) => terms.OrEmpty().Any(term => term.Key == "allowed");

    /// <summary>Whether all that the index lacks comes behind each entry that is newer than its horizon.</summary>
    private bool IsInOrder(ListSort? sort, bool byDefault) =>
        sort is null or { IsDescending: true, Key: "submitted" or "ended" }
        && index.IsBySubmit == IsBySubmit(sort, byDefault);

    private JobPage JobsHeld(JobQuery query)
    {
        var jobs = index.Jobs.Values.Select(job => job.Facts).Where(job => job.Matches(query)).ToList();
        if (query.Sort is not { } sort) return Newest(jobs, query);
        var page = new SortedPage<JobFacts>(sort, query.Limit, query.Cursor, job => new(job.Item.By(sort), job.Id));
        jobs.ForEach(page.Meet);
        var (items, next) = page.Take();
        return new JobPage([.. items.Select(job => job.Item)], next, jobs.Count);
    }

    private async Task<TaskPage?> TasksHeld(TaskQuery query, DateTimeOffset now)
    {
        var reader = new TaskPageReader(query, store, self, tasks => askRegion(new AskOverlay(tasks)), now);
        var all = index.Jobs.Values.Where(job => query.Job is not { } only || job.Facts.Item.Job == only);
        if (!reader.LooksAtEveryTask)
        {
            foreach (var job in all) reader.Meet(job.Facts);
            return await reader.Read();
        }

        var wantsEnded = TaskSearch.Wants(query, ended: true);
        var jobs = all.Where(job => (wantsEnded || job.Facts.Item.EndedAt is null) && job.Facts.MayMatch(query))
            .ToList();
        if (!await index.Load(jobs)) return null;
        jobs.RemoveAll(job => job.Tasks is null);
        var wantsLive = TaskSearch.Wants(query, ended: false) && jobs.Exists(job => job.Facts.Item.EndedAt is null);
        if (wantsLive) LayOver(jobs, (await askRegion(new AskFlights()) as FlightStates)?.Items ?? []);
        var search = new TaskSearch(index, query, now);
        var (page, next, total) = query.Sort is { } sort ? search.Sorted(jobs, sort) : search.Newest(jobs);
        var items = await reader.ItemsOf(page);
        return new TaskPage(items, next, total - page.Count + items.Length);
    }

    /// <summary>The order and the cursors are those of the store.</summary>
    private static JobPage Newest(List<JobFacts> jobs, JobQuery query)
    {
        var after = query.Cursor is null ? new ListCursor(long.MaxValue, "") : ListCursor.Parse(query.Cursor);
        var page = jobs
            .Where(job => Time(job) < after.Ticks
                || (Time(job) == after.Ticks && string.CompareOrdinal(JobRow.KeyOf(job.Item.Job), after.Key) > 0))
            .OrderByDescending(Time).ThenBy(job => job.Id, StringComparer.Ordinal).Take(query.Limit + 1).ToList();
        var next = page.Count > query.Limit && page[^2] is var last
            ? new ListCursor(Time(last), JobRow.KeyOf(last.Item.Job)).ToString()
            : null;
        return new JobPage([.. page.Take(query.Limit).Select(job => job.Item)], next, jobs.Count);

        static long Time(JobFacts job) => (job.Item.EndedAt ?? job.Item.SubmittedAt).UtcTicks;
    }

    /// <summary>Replaces the jobs that have tasks under way by copies that say how far these are.</summary>
    private void LayOver(List<IndexedJob> jobs, FlightState[] flights)
    {
        var numbers = jobs.Index().Where(one => one.Item.Facts.Item.EndedAt is null)
            .ToDictionary(one => one.Item.Facts.Item.Job, one => one.Index);
        var (isCopy, last, number) = (new bool[jobs.Count], default(JobId), -1);
        foreach (var flight in flights)
        {
            if (flight.Task.Job != last) number = numbers.GetValueOrDefault(last = flight.Task.Job, -1);
            if (number < 0) continue;
            if (!isCopy[number]) jobs[number] = new(jobs[number].Facts) { Tasks = [.. jobs[number].Tasks!] };
            isCopy[number] = true;
            ref var task = ref jobs[number].Tasks![flight.Task.Index];
            if (task.Phase.IsTerminal()) continue;

            // The row of an attempt in this region names its node already.
            var isKnown = flight.Region == self && task.Phase != TaskPhase.Pending;
            task = new(
                flight.StartedAt?.UtcTicks ?? task.Started,
                task.Ended,
                isKnown ? task.Place : index.PlaceOf(flight.Region, flight.Node ?? index.Places[task.Place].Node),
                flight.Phase);
        }
    }
}
