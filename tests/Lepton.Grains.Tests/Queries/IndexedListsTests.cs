using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Grains.Indexing;
using Lepton.Grains.Queries;
using Lepton.Hosting;
using Lepton.Model;

namespace Lepton.Grains.Tests.Queries;

/// <summary>The index against readers that scan the store, on random rows that keep changing.</summary>
public sealed class IndexedListsTests
{
    private static readonly RegionId s_east = new("us-east"), s_west = new("eu-west");
    private static readonly DateTimeOffset s_noon = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly DateTimeOffset s_now = s_noon.AddHours(1);

    private static readonly string[] s_terms =
    [
        "state:running", "state:failed,pending", "state:s*", "name:job1", "queue:q0", "label:stage=g1", "owner:us-east",
        "job:job2", "group:g0", "region:eu-west", "node:n1", "node:us-east/n*", ":n2", ":JOB0/", ":1/1", ":3",
    ];

    private readonly MemoryRegionStore _store = new();
    private readonly Dictionary<TaskId, Overlay> _running = [];
    private readonly Random _random = new(7);

    [Theory]
    [IntegrationTier]
    [InlineData(200_000)]
    [InlineData(2)]
    public async Task Each_page_is_that_of_a_scan(int changesKept)
    {
        var (lists, hits) = (Lists(new ChangeLog(changesKept)), 0L);
        for (var i = 0; i < 12; i++) await PutJob(i);
        for (var round = 0; round < 300; round++)
        {
            for (var i = _random.Next(5); i > 0; i--) await Change();
            var tasks = new TaskQuery
            {
                Terms = Terms(TaskQuery.TermKeys),
                Sort = Sort([.. TaskOrder.Keys.Where(key => !key.EndsWith('.'))]),
                Team = Team(),
                Phases = _random.Next(5) == 0 ? [TaskPhase.Running, Any(TaskPhase.Failed, TaskPhase.Leased)] : [],
                RunsIn = _random.Next(8) == 0 ? s_west : null,
                Limit = _random.Next(3, 40),
            };
            do
            {
                var (expected, page) = (await Scan(tasks), (await lists.Tasks(tasks, s_now))!);
                Assert.Equal(expected.Items.Select(i => (i.Task, i.Phase)), page.Items.Select(i => (i.Task, i.Phase)));
                Assert.Equal((expected.Total, expected.NextCursor), (page.Total, page.NextCursor));
                (tasks, hits) = (tasks with { Cursor = page.NextCursor }, hits + page.Items.Length);
            }
            while (tasks.Cursor is not null);

            await CompareJobs(lists);
        }

        Assert.True(hits > 5_000, $"Only {hits} tasks were compared.");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_index_of_recent_jobs_gives_the_page_of_a_scan_or_none(bool bySubmit)
    {
        var changes = new ChangeLog();
        ((IWriteFeed)_store).Wrote = changes.Note;
        var index = new ListIndex(_store, changes, 1 << 20, JobRows.Ended with { Limit = 5, BySubmit = bySubmit });
        var (lists, proven, refused) = (new IndexedLists(index, _store, s_east, Region), 0, 0);
        for (var round = 0; round < 300; round++)
        {
            var job = await PutJob(round % 40, s_noon.AddSeconds(round / 2));
            if (round % 9 == 0) await Write(job.Key, null);
            var sort = Any(null, null, new ListSort(Any("submitted", "ended", "name"), null, Any(true, true, false)));
            var tasks = new TaskQuery { Terms = Terms(TaskQuery.TermKeys), Sort = sort, Limit = _random.Next(1, 30) };
            var jobs = new JobQuery { Terms = Terms(JobQuery.TermKeys), Sort = sort, Limit = _random.Next(1, 5) };

            if (await lists.Tasks(tasks, s_now) is { } page)
            {
                var all = await Scan(tasks);
                Assert.Equal(all.Items.Select(item => item.Task), page.Items.Select(item => item.Task));
                Assert.Equal(all.NextCursor, page.NextCursor);
                Assert.InRange(page.Total, page.TotalIsMinimum ? page.Items.Length + 1 : all.Total, all.Total);
                proven += page.TotalIsMinimum ? 1 : 0;
            }

            if (await lists.Jobs(jobs) is { } some)
            {
                var all = await new JobPageReader(_store, jobs).Read();
                Assert.Equal(all.Items.ToArray(), some.Items.ToArray());
                proven += some.TotalIsMinimum ? 1 : 0;
                Assert.InRange(some.Total, some.TotalIsMinimum ? some.Items.Length + 1 : all.Total, all.Total);
            }
            else refused++;

            Assert.InRange(index.Jobs.Values.Count(held => held.Facts.Item.EndedAt is not null), 0, 10);
        }

        Assert.True(proven > 30 && refused > 30, $"{proven} pages were proven, and {refused} refused.");
    }

    [Fact]
    public async Task Totals_are_exact_again_when_the_old_jobs_are_deleted()
    {
        var changes = new ChangeLog();
        ((IWriteFeed)_store).Wrote = changes.Note;
        var index = new ListIndex(_store, changes, 1 << 20, JobRows.Ended with { Limit = 3 });
        var lists = new IndexedLists(index, _store, s_east, Region);
        for (var i = 0; i < 5; i++) await PutJob(i, s_noon.AddMinutes(i), hasEnded: true);
        Assert.True((await lists.Jobs(new() { Limit = 1 }))!.TotalIsMinimum);

        for (var i = 0; i < 3; i++) await Write(JobRow.KeyOf(IdOf(i)), null);

        Assert.True(await lists.Jobs(new() { Limit = 1 }) is { Total: 2, TotalIsMinimum: false });
    }

    [Fact]
    public async Task Rows_are_read_again_only_when_they_were_written()
    {
        var changes = new ChangeLog();
        var (lists, query) = (Lists(changes), new TaskQuery { Phases = [TaskPhase.TimedOut] });
        var job = await PutJob(0);
        await lists.Tasks(query, s_now);

        ((IWriteFeed)_store).Wrote = null;
        await PutTask(job, 0, TaskPhase.TimedOut);
        ((IWriteFeed)_store).Wrote = changes.Note;
        await PutTask(job, 1, TaskPhase.TimedOut);

        Assert.Equal(1, Assert.Single((await lists.Tasks(query, s_now))!.Items).Task.Index);
        changes.Abandon();
        Assert.Equal(2, (await lists.Tasks(query, s_now))!.Total);
    }

    [Fact]
    public async Task A_page_of_many_jobs_asks_the_region_once()
    {
        for (var i = 0; i < 12; i++) await PutTask(await PutJob(i), 0, TaskPhase.Pending);
        var questions = 0;
        var lists = new IndexedLists(new ListIndex(_store, new ChangeLog(), 1 << 20), _store, s_east, question =>
        {
            questions++;
            return Region(question);
        });

        var page = await lists.Tasks(new() { Limit = 200 }, s_now);

        Assert.Equal((12, 1), (page!.Items.DistinctBy(item => item.Task.Job).Count(), questions));
    }

    [Fact]
    public async Task Beyond_its_memory_the_index_leaves_lists_to_the_store()
    {
        var lists = Lists(new ChangeLog(), mostBytes: 1_000);
        await PutJob(0);
        Assert.NotNull(await lists.Jobs(new()));

        var second = await PutJob(1);
        Assert.Null(await lists.Jobs(new()));
        Assert.Null(await lists.Tasks(new(), s_now));

        await Write(second.Key, null);
        Assert.Equal(1, (await lists.Jobs(new()))!.Total);
    }

    private static JobId IdOf(int number) => new(s_east, new string('0', 24) + $"{number:D2}");

    private async Task CompareJobs(IndexedLists lists)
    {
        var query = new JobQuery
        {
            Terms = Terms(JobQuery.TermKeys), Sort = Sort([.. JobQuery.SortKeys]), Team = Team(), Limit = 3,
        };
        do
        {
            var (expected, page) = (await new JobPageReader(_store, query).Read(), (await lists.Jobs(query))!);
            Assert.Equal(expected.Items.ToArray(), page.Items.ToArray());
            Assert.Equal(expected.Total, page.Total);
            query = query with { Cursor = page.NextCursor };
            if (page.NextCursor is not null || expected.NextCursor is not { } beyond) continue;
            Assert.Empty((await new JobPageReader(_store, query with { Cursor = beyond }).Read()).Items);
        }
        while (query.Cursor is not null);
    }

    private IndexedLists Lists(ChangeLog changes, long mostBytes = 1 << 20)
    {
        ((IWriteFeed)_store).Wrote = changes.Note;
        return new(new ListIndex(_store, changes, mostBytes), _store, s_east, Region);
    }

    private Task<Reply> Region(Message question) => Task.FromResult<Reply>(question is AskOverlay ask
        ? new Overlays([.. ask.Tasks.Where(_running.ContainsKey).Select(task => _running[task])])
        : new FlightStates(
            [.. _running.Values.Select(o => new FlightState(o.Task, o.Phase, o.Region!.Value, o.Node, o.StartedAt))]));

    private async Task<TaskPage> Scan(TaskQuery query)
    {
        var reader = new TaskPageReader(query, _store, s_east, tasks => Region(new AskOverlay(tasks)), s_now);
        await foreach (var job in _store.Scan(new("job/", false), default)) reader.Meet((JobRow)job.Value.Row);
        return await reader.Read();
    }

    private T Any<T>(params T[] choices) => choices[_random.Next(choices.Length)];

    private TenantId? Team() => _random.Next(4) == 0 ? new TenantId("team1") : null;

    private ListSort? Sort(string[] keys) => _random.Next(3) == 0 ? null : new(Any(keys), null, Any(true, false));

    private ImmutableArray<ListTerm> Terms(IReadOnlyList<string> keys) =>
    [
        .. _random.GetItems(s_terms, _random.Next(3)).Select(term => term.Split(':'))
            .Where(parts => parts[0].Length == 0 || keys.Contains(parts[0]))
            .Select(parts => new ListTerm(parts[0], [.. parts[1].Split(',')], _random.Next(3) == 0)),
    ];

    private async Task Change()
    {
        var (number, dice) = (_random.Next(12), _random.Next(20));
        var job = (await _store.Read(JobRow.KeyOf(IdOf(number)), default))?.Value.Row as JobRow;
        if (job is null || dice == 0) await PutJob(number);
        else if (dice == 1) await Write(job.Key, null);
        else if (dice == 2) await Write(job.Key, job with { CancelAsked = true });
        else await PutTask(job, _random.Next(job.Spec.TaskCount));
    }

    private Task<JobRow> PutJob(int number, DateTimeOffset? at = null) => PutJob(number, at, Any(true, false));

    private async Task<JobRow> PutJob(int number, DateTimeOffset? at, bool hasEnded)
    {
        var job = new JobRow
        {
            Job = IdOf(number),
            Spec = new JobSpec
            {
                Kind = "Job", Name = $"job{number % 3}", Queue = $"q{number % 2}", Tenant = new($"team{number % 4}"),
                Groups = [Group("g0", 0, 3), Group("g1", 3, number + 1)],
            },
            BodyHash = "hash",
            SubmittedAt = (at ?? s_noon).AddSeconds(-_random.Next(5)),
            Phase = hasEnded ? JobPhase.Failed : JobPhase.Active,
            EndedAt = hasEnded ? at ?? s_now : null,
        };
        for (var i = 0; i < job.Spec.TaskCount; i++)
        {
            _running.Remove(new(job.Job, i));
            await (_random.Next(5) == 0 ? Write(TaskRow.KeyOf(new(job.Job, i)), null) : PutTask(job, i));
        }

        await Write(job.Key, job);
        return job;

        static TaskGroup Group(string name, int first, int count)
        {
            var template = new TaskTemplate { Group = name, Command = ["true"], Demand = new(new(100, 1 << 20)) };
            return new(name, first, count, template with { Labels = template.Labels.Add("stage", name) }, [], [], []);
        }
    }

    private Task PutTask(JobRow job, int index, TaskPhase? phase = null)
    {
        var (id, node) = (new TaskId(job.Job, index), new NodeId(Any(s_east, s_west), $"n{_random.Next(4)}"));
        var (began, ended) = (s_noon.AddSeconds(_random.Next(9)), s_noon.AddSeconds(_random.Next(9, 20)));
        if (job.EndedAt < ended) ended = job.EndedAt.Value;
        var isLive = phase is null && job.EndedAt is null && Any(true, false);
        var end = isLive ? null : AttemptEnd.Bare(AttemptEndCause.Completed, "", ended) with { StartedAt = began };
        _running.Remove(id);
        if (isLive && _random.Next(4) > 0)
        {
            _running[id] = new(id, TaskPhase.Running, 1, node.Region, node, null, null, began);
        }

        return Write(TaskRow.KeyOf(id), new TaskRow
        {
            Task = id,
            Tenant = job.Spec.Tenant,
            Name = "task",
            Phase = isLive ? TaskPhase.Leased : phase ?? Any(TaskPhase.Succeeded, TaskPhase.Failed),
            Attempt = 1,
            Attempts = [new(1, node.Region, isLive && node.Region == s_west ? null : node, began, end)],
            SubmittedAt = job.SubmittedAt,
            EndedAt = end?.EndedAt,
        });
    }

    private async Task Write(string key, Row? row)
    {
        var etag = (await _store.Read(key, default))?.ETag ?? 0;
        Assert.NotNull(await _store.Write([new(key, etag, row is null ? null : new(row, []))], default));
    }
}
