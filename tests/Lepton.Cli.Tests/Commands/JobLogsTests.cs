using System.Text;
using Lepton.Cli.Output;
using Lepton.Cli.Waiting;
using Lepton.Fakes;
using Microsoft.Extensions.Time.Testing;

namespace Lepton.Cli.Tests.Commands;

/// <summary><c>logs</c> of a job of several tasks.</summary>
public sealed class JobLogsTests
{
    private const string Job = "us-east.01AAA";

    private static async Task<ApiServer> With(int tasks, string state = "Succeeded")
    {
        var server = await ApiServer.Start();
        server.Lepton.Jobs.Add(FakeLepton.AJob(Job, state == "Succeeded" ? state : "Active", tasks));
        for (var i = 0; i < tasks; i++)
        {
            server.Lepton.Tasks.Add(FakeLepton.ATask($"{Job}/{i}", state, state == "Pending" ? 0 : 1));
            server.Lepton.Log($"{Job}/{i}", 1, $"first\nlast of {i}\n", complete: true);
        }

        return server;
    }

    [Fact]
    public async Task Prints_one_task_after_the_other_with_its_index()
    {
        await using var server = await With(12);
        var run = await CliRun.Of(server, "logs", Job);
        Assert.Equal((0, "0| first", "11| last of 11"), (run.Exit, run.Lines[0], run.Lines[^1]));
        Assert.Equal(Enumerable.Range(0, 12).Select(i => $"{i}| last of {i}"), (await CliRun.Of(server, "logs", Job, "--tail", "1")).Lines);
    }

    [Fact]
    public async Task Reads_ahead_while_one_answer_is_late_and_keeps_the_order()
    {
        await using var server = await With(40);
        using var others = new ManualResetEventSlim();
        var (reads, wasPassed) = (0, false);
        server.Lepton.BeforeLogRead = () =>
        {
            var read = Interlocked.Increment(ref reads);
            if (read == 1) wasPassed = others.Wait(TimeSpan.FromMinutes(2));
            if (read == 20) others.Set();
        };
        var run = await CliRun.Of(server, "logs", Job);
        Assert.True(wasPassed);
        Assert.Equal(Enumerable.Range(0, 40).SelectMany(i => new[] { $"{i}| first", $"{i}| last of {i}" }), run.Lines);
    }

    [Fact]
    public async Task Follows_every_task_of_a_large_job_once()
    {
        await using var server = await With(620);
        var run = await CliRun.Of(server, "logs", "-f", Job);
        Assert.Equal(2 * 620, run.Lines.Length);
        Assert.Equal(Enumerable.Range(0, 620), run.Lines.Where(l => l.EndsWith("first", StringComparison.Ordinal)).Select(l => int.Parse(l.Split('|')[0], System.Globalization.CultureInfo.InvariantCulture)).Order());
    }

    [Fact]
    public async Task Follows_tasks_that_start_later()
    {
        await using var server = await With(2, "Pending");
        var looks = 0;
        server.Lepton.BeforeGet = () =>
        {
            if (++looks != 3) return;
            server.Lepton.Tasks[1] = FakeLepton.ATask($"{Job}/1", "Succeeded");
            server.Lepton.Tasks[0] = FakeLepton.ATask($"{Job}/0", "Cancelled", attempt: 0);
            server.Lepton.Jobs[0] = FakeLepton.AJob(Job, "Cancelled", 2);
        };
        Assert.Equal(["1| first", "1| last of 1"], (await CliRun.Of(server, "logs", "-f", Job)).Lines);
    }

    [Fact]
    public async Task Refuses_an_attempt_of_several_tasks()
    {
        await using var server = await With(2);
        var run = await CliRun.Of(server, "logs", Job, "--attempt", "1");
        Assert.Equal(2, run.Exit);
        Assert.Contains($"Use `lepton logs {Job}/0 --attempt 1`.", run.Err, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Bars_move_below_the_lines_on_a_terminal()
    {
        using var output = new MemoryStream();
        var time = new FakeTimeProvider();
        using var terminal = new Terminal(Stream.Null, output, Stream.Null, isTerminal: true, 80, _ => null);
        var context = new CommandContext(terminal, new Printer(terminal, null, OutputKind.Table, false, false, time), time, () => new HttpClient(), default);
        using var screen = new LinesAndBars(context);

        await screen.Write(default, 3, "\e[32m10%\e[0m");
        time.Advance(TimeSpan.FromSeconds(1));
        await screen.Write(default, 3, "20%");
        await screen.Write(default, 3, "21%");
        await screen.Write("1| done\n"u8.ToArray(), 1, "");
        await screen.Write("3| 100%\n"u8.ToArray(), 3, "");

        const string Off = "\e[?7l";
        const string On = "\e[?7h";
        const string Up = "\e[1A\e[J";
        Assert.Equal(
            $"{Off}3| 10%\n{On}{Up}{Off}3| 20%\n{On}{Up}1| done\n{Off}3| 21%\n{On}{Up}3| 100%\n{Off}{On}",
            Encoding.UTF8.GetString(output.ToArray()));
    }
}
