using Lepton.Agent.Logs;
using Lepton.Agent.Tests.Kit;
using Lepton.Model;
using Microsoft.Extensions.Logging.Abstractions;

namespace Lepton.Agent.Tests.Logs;

/// <summary>The end of a log when the region is away at the end of the task.</summary>
public sealed class LeftLogsTests
{
    /// <summary>
    /// A region whose beats are answered and whose store is not: the end of an attempt does not wait for its log for
    /// long.
    /// </summary>
    private static readonly LogLimits s_impatient = new()
    {
        LookEvery = TimeSpan.FromMilliseconds(20), LastWords = TimeSpan.FromMilliseconds(50), Silence = TimeSpan.FromDays(1), AskAgain = TimeSpan.FromMilliseconds(20),
        TurnBytes = 300_000,
    };

    [Fact]
    public async Task Arrives_when_the_region_is_back_after_the_task_was_settled()
    {
        await using var bench = new Bench(s_impatient);
        var attempt = await EndedWhileAway(bench);

        bench.Data.Away = false;

        await Within.So(() => bench.Data.IsComplete(attempt), "the log is whole");
        Assert.Equal("begin\nthe reason\n", bench.Data.Log(attempt));
        await bench.Parts.LeftLogs.Settled(CancellationToken.None);
        Assert.Empty(Directory.GetFiles(Path.Combine(bench.Folder, "logs")));
    }

    [Fact]
    public async Task Is_brought_by_the_next_agent()
    {
        await using var bench = new Bench(s_impatient);
        var attempt = await EndedWhileAway(bench);      // and for this agent the region stays away

        var region = new FakeRegionData();
        var next = new LeftLogs(bench.Folder, region, s_impatient, NullLogger.Instance);
        next.Recover();

        await Within.So(() => region.IsComplete(attempt), "the log is whole");
        Assert.Equal("begin\nthe reason\n", region.Log(attempt));
    }

    [Fact]
    public async Task Who_hears_of_the_end_after_the_region_was_silent_finds_the_last_lines()
    {
        await using var bench = new Bench(s_impatient with { Silence = TimeSpan.Zero });
        bench.Data.Away = true;
        var assignment = bench.Assignment(["sh", "-c", "echo begin; echo the reason; exit 3"]);
        bench.Host.Start(assignment);
        await Within.So(() => bench.Data.Unanswered > 20, "the region is asked again and again");
        Assert.False(bench.Reports.IsEnded(assignment.Attempt));

        bench.Data.Away = false;
        var end = await bench.Reports.HasEnded(assignment.Attempt);

        Assert.Equal((3, true, "begin\nthe reason\n"), (end.ExitCode, end.LogBytes is not null, bench.Data.Log(assignment.Attempt)));
    }

    [Fact]
    public async Task Many_long_logs_wait_whole()
    {
        const int Count = 8, Bytes = 1 << 20;
        var folder = Directory.CreateTempSubdirectory("lepton-left-").FullName;
        var region = new FakeRegionData { Away = true };
        var limits = s_impatient with { HeadBytes = 4096, BytesPerSecond = int.MaxValue };
        var logs = new LeftLogs(folder, region, limits, NullLogger.Instance);
        var attempts = Enumerable.Range(0, Count).Select(i => new AttemptId(new TaskId(new JobId(FakeRegionData.Region, "J"), i), 1)).ToList();
        foreach (var attempt in attempts)
        {
            var file = Path.Combine(folder, "log");
            await File.WriteAllTextAsync(file, $"begin {attempt}\n{new string('x', Bytes)}\nend {attempt}\n", TestContext.Current.CancellationToken);
            logs.Take(attempt, file);
        }

        region.Away = false;

        foreach (var attempt in attempts)
        {
            await Within.So(() => region.IsComplete(attempt), $"the log of {attempt} has ended");
            Assert.Equal($"begin {attempt}\n{new string('x', Bytes)}\nend {attempt}\n", region.Log(attempt));
        }

        await logs.Settled(CancellationToken.None);
        Directory.Delete(folder, recursive: true);
    }

    private static async Task<AttemptId> EndedWhileAway(Bench bench)
    {
        bench.Data.Away = true;
        var assignment = bench.Assignment(["sh", "-c", "echo begin; echo the reason; exit 3"]);
        var end = await bench.Run(assignment);
        Assert.Equal("exit code 3; its last line: the reason", end.Message);
        Assert.Equal("begin\nthe reason\n".Length, end.LogBytes);
        bench.Host.Forget(assignment.Attempt);
        await bench.Host.Drained();
        Assert.False(Directory.Exists(bench.TaskFolder(assignment.Attempt)));
        return assignment.Attempt;
    }
}
