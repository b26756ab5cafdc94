using System.Text;
using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server.Tests.Cluster;

public sealed class LogTests
{
    private static readonly TaskId Task0 = new(FakeFleet.Job, 0);

    private readonly FakeFleet _fleet = new();

    private Task<LogPage> Read(LogRead? read = null) => _fleet.Client().ReadLogAsync(Task0.ToString(), read ?? new LogRead());

    private static AttemptEnd End(DateTimeOffset at) => AttemptEnd.Bare(AttemptEndCause.Completed, "", at);

    [Fact]
    public async Task Reads_each_attempt_in_the_region_where_it_ran()
    {
        _fleet.Put(FakeFleet.AJob(), FakeFleet.ARow(Task0, TaskPhase.Leased, FakeFleet.AnAttempt(1, FakeFleet.West, End(FakeFleet.Noon)), FakeFleet.AnAttempt(2, FakeFleet.South)));
        _fleet.PutLog(FakeFleet.West, new AttemptId(Task0, 1), "west\n", true);
        _fleet.PutLog(FakeFleet.South, new AttemptId(Task0, 2), "south\n", false);
        var newest = await Read();
        Assert.Equal(("south\n", 2, 2, false), (Encoding.UTF8.GetString(newest.Bytes.Span), newest.Attempt, newest.NewestAttempt, newest.Complete));
        var first = await Read(new LogRead(1, 2));
        Assert.Equal(("st\n", 2L, 5L, true), (Encoding.UTF8.GetString(first.Bytes.Span), first.Offset, first.Length, first.Complete));
    }

    [Fact]
    public async Task Is_empty_while_nothing_ran()
    {
        _fleet.Put(FakeFleet.AJob());
        var page = await Read();
        Assert.Equal((0, "Pending", 0, false), (page.Attempt, page.TaskState, page.Bytes.Length, page.Complete));
    }

    [Fact]
    public async Task Ends_the_log_of_an_attempt_whose_node_never_closed_it()
    {
        _fleet.Put(FakeFleet.AJob(), FakeFleet.ARow(Task0, TaskPhase.Failed, FakeFleet.AnAttempt(1, FakeFleet.West, End(FakeFleet.Noon))));
        _fleet.PutLog(FakeFleet.West, new AttemptId(Task0, 1), "half", false);
        Assert.False((await Read()).Complete);
        _fleet.Time.Advance(TimeSpan.FromSeconds(6));
        Assert.True((await Read()).Complete);
        _fleet.Logs.Clear();
        Assert.True((await Read()).Complete);
    }

    [Theory]
    [InlineData("all of it\n", 10L, true)]
    [InlineData("all", 10L, false)]
    [InlineData(null, 0L, true)]
    [InlineData(null, 10L, false)]
    public async Task Is_over_once_it_is_as_long_as_the_end_of_its_attempt_says(string? text, long length, bool isOver)
    {
        var end = End(FakeFleet.Noon) with { LogBytes = length };
        _fleet.Put(FakeFleet.AJob(), FakeFleet.ARow(Task0, TaskPhase.Succeeded, FakeFleet.AnAttempt(1, FakeFleet.West, end)));
        if (text is not null) _fleet.PutLog(FakeFleet.West, new AttemptId(Task0, 1), text, false);
        Assert.Equal(isOver, (await Read()).Complete);
    }

    [Fact]
    public async Task Waits_long_for_bytes_that_are_known_to_be_missing_and_then_says_so()
    {
        var attempt = FakeFleet.AnAttempt(1, FakeFleet.West, End(FakeFleet.Noon) with { LogBytes = 10 });
        _fleet.Put(FakeFleet.AJob(), FakeFleet.ARow(Task0, TaskPhase.Succeeded, attempt));
        _fleet.PutLog(FakeFleet.West, new AttemptId(Task0, 1), "all", false);
        _fleet.Time.Advance(TimeSpan.FromMinutes(4));
        Assert.False((await Read()).Complete);

        _fleet.Time.Advance(TimeSpan.FromMinutes(2));
        var first = await Read();
        var last = await Read(new LogRead(1, first.Next));

        Assert.Equal((3, first.Length, true), (first.Next, last.Next, last.Complete));
        Assert.Matches(@"^\n\[lepton: the last 7 bytes of this log .*\]\n$", Encoding.UTF8.GetString(last.Bytes.Span));
    }

    [Fact]
    public async Task Is_not_over_while_its_node_still_brings_it()
    {
        _fleet.Put(FakeFleet.AJob(), FakeFleet.ARow(Task0, TaskPhase.Failed, FakeFleet.AnAttempt(1, FakeFleet.West, End(FakeFleet.Noon))));
        _fleet.PutLog(FakeFleet.West, new AttemptId(Task0, 1), "half", false);
        _fleet.Time.Advance(TimeSpan.FromHours(1));
        _fleet.LogsQuiet = TimeSpan.FromSeconds(1);
        Assert.False((await Read()).Complete);
        _fleet.LogsQuiet = TimeSpan.FromSeconds(6);
        Assert.True((await Read()).Complete);
    }

    [Fact]
    public async Task Names_the_region_that_does_not_give_the_log()
    {
        _fleet.Put(FakeFleet.AJob(), FakeFleet.ARow(Task0, TaskPhase.Leased, FakeFleet.AnAttempt(1, FakeFleet.West)));
        _fleet.LogsDown.Add(FakeFleet.West);
        var failed = await Assert.ThrowsAsync<LeptonException>(() => Read());
        Assert.Equal(ProblemCodes.RegionUnreachable, failed.Code);
        Assert.Contains("eu-west", failed.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Refuses_an_attempt_that_was_never_made()
    {
        _fleet.Put(FakeFleet.AJob(), FakeFleet.ARow(Task0, TaskPhase.Leased, FakeFleet.AnAttempt(1, FakeFleet.West)));
        var failed = await Assert.ThrowsAsync<LeptonException>(() => Read(new LogRead(7)));
        Assert.Equal((ProblemCodes.NotFound, true), (failed.Code, failed.Message.Contains('7', StringComparison.Ordinal)));
    }
}
