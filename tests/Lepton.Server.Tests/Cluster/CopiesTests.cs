using System.Globalization;
using System.Text;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server.Tests.Cluster;

/// <summary>What a task wrote in another region is still read when that region is lost.</summary>
public sealed class CopiesTests
{
    private static readonly TaskId s_task = new(FakeFleet.Job, 0);
    private static readonly AttemptId s_run = new(s_task, 1);

    private readonly FakeFleet _fleet = new();

    public CopiesTests()
    {
        var end = AttemptEnd.Bare(AttemptEndCause.Completed, "", FakeFleet.Noon);
        _fleet.Put(FakeFleet.AJob(), FakeFleet.ARow(s_task, TaskPhase.Succeeded, FakeFleet.AnAttempt(1, FakeFleet.West, end)));
    }

    [Fact]
    public async Task The_end_of_its_log_outlives_the_region_where_it_ran()
    {
        var lines = string.Concat(Enumerable.Range(0, 20_000).Select(i => $"line {i}\n"));
        _fleet.PutLog(FakeFleet.West, s_run, lines, complete: true);
        var server = _fleet.Client();
        await server.CopyWrittenAsync(s_run, FakeFleet.West);
        Assert.Null((await server.ReadLogAsync($"{s_task}", new LogRead())).CopyOf);

        await server.ListRegionsAsync();
        _fleet.LogsDown.Add(FakeFleet.West);
        var page = await server.ReadLogAsync($"{s_task}", new LogRead());

        var text = Encoding.UTF8.GetString(page.Bytes.Span);
        Assert.Equal(("eu-west", true, FakeFleet.Noon), (page.CopyOf, page.Complete, page.LastHeardAt));
        Assert.EndsWith("line 19999\n", text, StringComparison.Ordinal);
        Assert.Matches("^line [0-9]+\n", text);
        Assert.Equal((lines.Length, lines.Length - text.Length), (page.Length, page.First));
    }

    [Fact]
    public async Task The_end_of_its_log_outlives_the_region_in_the_fleet()
    {
        _fleet.PutLog(FakeFleet.West, s_run, "last words\n", complete: true);
        var server = _fleet.Client();
        await server.CopyWrittenAsync(s_run, FakeFleet.West);

        _fleet.Become(_fleet.Directory.Of(FakeFleet.East));

        var page = await server.ReadLogAsync($"{s_task}", new LogRead());
        Assert.Equal(("eu-west", "last words\n"), (page.CopyOf, Encoding.UTF8.GetString(page.Bytes.Span)));
        await Assert.ThrowsAsync<StoreUnavailableException>(() => server.CopyWrittenAsync(s_run, FakeFleet.West));
    }

    [Fact]
    public async Task Its_curves_stay_with_fewer_points()
    {
        var points = Enumerable.Range(0, 3000).Select(i => string.Create(CultureInfo.InvariantCulture, $"{i * 1000}\t{i}\t{(i == 777 ? 9.5 : 0.25)}\tloss\n"));
        _fleet.Series[(FakeFleet.West, s_run)] = (Encoding.UTF8.GetBytes(string.Concat(points)), true);
        var server = _fleet.Client();
        await server.CopyWrittenAsync(s_run, FakeFleet.West);
        _fleet.LogsDown.Add(FakeFleet.West);

        var series = await server.GetMetricsAsync($"{s_task}", new MetricFilter());

        var curve = Assert.Single(series.Series);
        Assert.Equal(("loss", 9.5, 2999L), (curve.Name, curve.Max, curve.Steps[^1]));
        Assert.InRange(curve.Count, 100, 200);
        Assert.Equal("eu-west", Assert.Single(series.Missing!.Value).Region);
    }

    [Fact]
    public async Task A_third_region_reads_what_the_owner_has_kept()
    {
        var job = new JobId(FakeFleet.South, "01CCCCCCCCCCCCCCCCCCCCCCCC");
        var run = new AttemptId(new TaskId(job, 0), 1);
        var end = AttemptEnd.Bare(AttemptEndCause.Completed, "", FakeFleet.Noon);
        _fleet.Put(FakeFleet.AJob(id: job), FakeFleet.ARow(run.Task, TaskPhase.Succeeded, FakeFleet.AnAttempt(1, FakeFleet.West, end)));
        _fleet.PutLog(FakeFleet.South, run, "kept\n", complete: true);
        _fleet.LogsDown.Add(FakeFleet.West);

        var page = await _fleet.Client().ReadLogAsync($"{run.Task}", new LogRead());

        Assert.Equal(("kept\n", "eu-west"), (Encoding.UTF8.GetString(page.Bytes.Span), page.CopyOf));
    }

    [Fact]
    public async Task Without_a_copy_the_answer_says_where_it_lies_and_since_when_that_region_is_silent()
    {
        var server = _fleet.Client();
        await server.ListRegionsAsync();
        _fleet.LogsDown.Add(FakeFleet.West);

        var refused = await Assert.ThrowsAsync<LeptonException>(() => server.ReadLogAsync($"{s_task}", new LogRead()));
        var series = await server.GetMetricsAsync($"{s_task}", new MetricFilter());

        Assert.Contains("is in region eu-west, which is unavailable since 2026-11-23 12:00:00Z", refused.Message, StringComparison.Ordinal);
        Assert.Equal(("eu-west", FakeFleet.Noon), (Assert.Single(series.Missing!.Value).Region, series.Missing!.Value[0].LastHeardAt));
    }
}
