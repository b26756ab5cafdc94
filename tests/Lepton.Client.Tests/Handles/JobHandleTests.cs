using Lepton.Client.Wire;
using Lepton.Fakes;

namespace Lepton.Client.Tests.Handles;

public sealed class JobHandleTests
{
    private const string Id = "us-east.01A";

    private readonly FakeLepton _lepton = new();
    private readonly ImpatientTime _time = new();

    private JobHandle Job => _lepton.Job(Id);

    [Fact]
    public async Task Success_that_is_expected_and_does_not_come_says_what_each_attempt_ended_with()
    {
        _lepton.Jobs.Add(FakeLepton.AJob(Id, "Failed", 3));
        _lepton.Tasks.Add(FakeLepton.ATask($"{Id}/0", "Succeeded"));
        var failed = FakeLepton.ATask($"{Id}/1", "Failed", attempt: 2);
        _lepton.Tasks.Add(failed with
        {
            Attempts = [failed.Attempts[0] with { End = "NodeLost" }, failed.Attempts[1] with { End = "ExitNonZero", ExitCode = 7, Message = "exit code 7" }],
        });
        _lepton.Tasks.Add(FakeLepton.ATask($"{Id}/2", "Cancelled", attempt: 0));

        var failure = await Assert.ThrowsAsync<JobFailedException>(() => Job.WaitForSuccessAsync(_time));

        Assert.Equal(["NodeLost", "ExitNonZero"], Assert.Single(failure.Tasks).Attempts.Select(a => a.End));
        Assert.Equal(
            [$"Job {Id} (train) ended as Failed.", $"  {Id}/1 Failed after 2 attempts: exit code 7"],
            failure.Message.Split(Environment.NewLine));
    }

    [Theory]
    [InlineData(true, 2)]
    [InlineData(false, 9)]
    public async Task A_wait_polls_only_if_the_server_cannot_wait(bool serverWaits, int expectedLooks)
    {
        _lepton.Jobs.Add(FakeLepton.AJob(Id));
        var (looks, hasEnded) = (0, false);
        _lepton.Ends = serverWaits ? filter => hasEnded = filter is { Limit: 0, WaitSeconds: > 0 } : null;
        _lepton.BeforeGet = () =>
            _lepton.Jobs[0] = FakeLepton.AJob(Id, ++looks == 9 || hasEnded ? "Failed" : "Active");

        Assert.Equal(("Failed", expectedLooks), ((await Job.WaitAsync(_time)).State, looks));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(50, 3)]
    [InlineData(1_000_000, 5)]
    public async Task A_wait_for_a_task_follows_the_ends_of_its_job_unless_they_are_many(int tasks, int expectedWaits)
    {
        var awaited = $"{Id}/{tasks - 1}";
        _lepton.Tasks.Add(FakeLepton.ATask(awaited));
        var (waits, looks) = (new List<EndsFilter>(), 0);
        _lepton.Ends = _ => false;
        _lepton.Ended = filter =>
        {
            var indexes = Enumerable.Range(0, tasks).Skip(waits.Count * filter.Limit).Take(filter.Limit);
            waits.Add(filter);
            return indexes.Select(index => FakeLepton.ATask($"{Id}/{index}", "Failed"));
        };
        _lepton.BeforeGet = () => _lepton.Tasks[0] = FakeLepton.ATask(
            awaited, ++looks == 9 || waits.Sum(wait => wait.Limit) >= tasks ? "Failed" : "Running");

        Assert.Equal("Failed", (await Job.TaskAt(tasks - 1).WaitAsync(_time)).State);
        Assert.Equal([null, .. Enumerable.Repeat("next", expectedWaits - 1)], waits.Select(wait => wait.Cursor));
        Assert.Equal(tasks > 100 ? 9 : expectedWaits + 1, looks);
    }

    [Fact]
    public async Task Watching_gives_each_state_once_and_ends_with_the_last()
    {
        _lepton.Jobs.Add(FakeLepton.AJob(Id));
        var looks = 0;
        _lepton.BeforeGet = () =>
        {
            var job = FakeLepton.AJob(Id, ++looks < 9 ? "Active" : "Succeeded");
            _lepton.Jobs[0] = looks < 5 ? job : job with { Groups = [job.Groups[0] with { Succeeded = 1 }] };
        };

        var seen = new List<(string, int)>();
        await foreach (var job in Job.WatchAsync(_time)) seen.Add((job.State, job.Groups[0].Succeeded));

        Assert.Equal([("Active", 0), ("Active", 1), ("Succeeded", 1)], seen);
    }

    [Fact]
    public async Task Lines_of_all_tasks_come_whole_and_in_the_order_of_each()
    {
        _lepton.Jobs.Add(FakeLepton.AJob(Id, "Succeeded", 40));
        for (var i = 0; i < 40; i++)
        {
            _lepton.Tasks.Add(FakeLepton.ATask($"{Id}/{i}", "Succeeded"));
            _lepton.Log($"{Id}/{i}", 1, "begun\r\n 10%\r 90%\rdone\n\nfür Ada", complete: true);
        }

        var lines = new List<LogLine>();
        await foreach (var line in Job.LinesAsync(_time)) lines.Add(line);

        var tasks = lines.GroupBy(l => l.Task).ToList();
        Assert.Equal(40, tasks.Count);
        Assert.All(tasks, t => Assert.Equal(["begun", "done", "", "für Ada"], t.Select(l => l.Text)));
    }

    [Fact]
    public async Task Whoever_stops_reading_lines_stops_the_asking_and_a_failure_reaches_who_reads()
    {
        _lepton.Jobs.Add(FakeLepton.AJob(Id));
        _lepton.Tasks.Add(FakeLepton.ATask($"{Id}/0"));
        _lepton.Log($"{Id}/0", 1, "first\nsecond\n", complete: false);
        await foreach (var line in Job.LinesAsync(_time))
        {
            Assert.Equal("first", line.Text);
            break;
        }

        _lepton.Failure = LeptonException.Of(ProblemCodes.NotFound, "gone");
        var failure = await Assert.ThrowsAsync<LeptonException>(async () => await Job.LinesAsync(_time).GetAsyncEnumerator().MoveNextAsync());
        Assert.Equal("gone", failure.Message);
    }

    [Fact]
    public async Task A_retry_is_a_job_of_its_own() => Assert.Equal("us-east.01BBB", (await Job.RetryAsync()).Id);
}
