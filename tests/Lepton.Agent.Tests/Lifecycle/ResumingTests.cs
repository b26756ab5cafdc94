using Lepton.Agent.Lifecycle;
using Lepton.Agent.Metrics;
using Lepton.Agent.Tests.Kit;
using Lepton.Model;
using Lepton.Tests.Shared;

namespace Lepton.Agent.Tests.Lifecycle;

public sealed class ResumingTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-resume-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    /// <param name="files">They are written in this order.</param>
    [Theory]
    [InlineData("9.pt 10.pt log.txt", "-r ${newest:*.pt}", "-r /c/10.pt")]
    [InlineData("b/w/last.pt a/w/last.pt", "model=${newest:last.pt}", "model=/c/a/w/last.pt")]
    [InlineData("s-2/a s-3/a s-2/s-0.bin", "${newest:s-*}", "/c/s-2")]
    [InlineData("5/a log", "${newest:*/}", "/c/5")]
    [InlineData("a.pt", "${newest:./out/*.pt}", "/c/a.pt")]
    [InlineData("a.bin", "-r ${newest:*.pt}", "")]
    [InlineData("run/args.yaml train.log events.out.tfevents.1", "-r", "")]
    [InlineData("config.json state.json", "-r", "-r")]
    [InlineData("vocab.bin", "-r ${exists:a.pt}", "")]
    [InlineData("results.csv", "-r ${exists:*.csv}", "-r")]
    public void The_arguments_name_the_newest_save_or_are_left_out(string files, string asked, string added)
    {
        foreach (var (at, name) in files.Split(' ').Index())
        {
            var path = Path.Combine(_folder, name);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, "x");
            File.SetLastWriteTimeUtc(path, DateTime.UnixEpoch.AddDays(at + 1));
        }

        var task = new TaskTemplate
        {
            Group = "g", Command = [], Demand = default!, CheckpointFolder = "out", ResumeArgs = [.. asked.Split(' ')],
        };

        Assert.Equal(added, string.Join(' ', new ResumeArguments(task, _folder, null, "/c").Fill(_ => null).Words));
    }

    [Fact]
    public void A_pattern_reads_whole_lines_once_and_without_their_colours()
    {
        var (log, steps) = (Path.Combine(_folder, "log"), new List<(long, long)>());
        var lines = new ProgressLines(log, @"^it (?<step>[\d,]+)(/(?<total>\d+))?");
        foreach (var text in (string[])["it 5/2000\nother 6\nit 1", "0\r\e[32mit \e[0m1,200\n", ""])
        {
            File.AppendAllText(log, text);
            lines.Read((step, total) => steps.Add((step, total)));
        }

        Assert.Equal([(5, 2000), (10, 2000), (1200, 2000)], steps);
    }

    [Theory, IntegrationTier]
    [InlineData("exit 75", true)]
    [InlineData("touch $LEPTON_REQUEUE_FILE", true)]
    [InlineData("touch $LEPTON_REQUEUE_FILE; sleep 600", true)]
    [InlineData("exit 0", false)]
    public async Task A_program_that_asks_for_a_requeue_keeps_its_save(string last, bool asks)
    {
        await using var bench = new Bench();
        var assignment = bench.Assignment(
            ["sh", "-c", $"echo 7 >out/state; {last}"],
            task => task with { CheckpointFolder = "out", MaxRequeues = 1, RequeueExitCodes = [75] });

        bench.Host.Start(assignment);

        var end = await bench.Reports.HasEnded(assignment.Attempt);
        Assert.Equal((asks, asks ? AttemptEndCause.Preempted : AttemptEndCause.Completed), (end.IsRequeue, end.Cause));
        Assert.NotNull(end.CheckpointRef);
    }
}
