using Lepton.Agent.Tests.Kit;
using Lepton.Model;

namespace Lepton.Agent.Tests.Gangs;

/// <summary>What an agent does so that a failed gang restarts soon.</summary>
[IntegrationTier]
public sealed class FailedMemberTests
{
    private const string SavesAndCrashes = """
        cd "$CHECKPOINT_DIR"; cat weights 2>/dev/null; echo saved >weights
        echo '{"files": ["weights"]}' >manifest.json; exit 1
        """;

    [Fact]
    public async Task A_failure_is_reported_at_once_with_its_last_lines()
    {
        await using var bench = new Bench(gangNews: TimeSpan.FromHours(1));
        var member = Member(bench, "seq 30; exit 1");

        var end = await bench.Run(member);

        Assert.Equal(string.Join('\n', Enumerable.Range(21, 10)), end.LastLines);
        Assert.True(AgentJson.Read<Assignment>(AgentJson.Write(member))!.Run.Gang!.IsJudgedByJob);
    }

    [Fact]
    public async Task A_restart_downloads_only_the_index_and_manifest_of_its_checkpoint()
    {
        await using var bench = new Bench();
        var first = await bench.Run(Member(bench, SavesAndCrashes));

        var second = await bench.Run(Member(bench, SavesAndCrashes, first.CheckpointRef));

        Assert.Equal(("saved", 2), (second.LastLines, bench.Data.Fetched));
        Assert.NotNull(first.CheckpointContent);
        Assert.Equal(first.CheckpointContent, second.CheckpointContent);
    }

    [Fact]
    public async Task A_member_that_saves_after_its_stop_needs_its_grace()
    {
        await using var bench = new Bench();
        var member = Member(bench, "trap 'date >$CHECKPOINT_DIR/part' TERM; echo up; while :; do sleep 0.1; done");
        bench.Host.Start(member);
        await Within.So(() => bench.Data.Log(member.Attempt).Length > 0, "the handler");

        bench.Host.Stop(member.Attempt, AttemptEndCause.Preempted, TimeSpan.FromMinutes(10));

        await Within.So(() => bench.Reports.NeedingGrace.Contains(member.Attempt), "the report");
        bench.Host.Stop(member.Attempt, AttemptEndCause.Preempted, null);
        await bench.Reports.HasEnded(member.Attempt);
    }

    private static Assignment Member(Bench bench, string script, string? from = null) => bench.Assignment(
        ["sh", "-c", script],
        run: run => run with
        {
            RestoreFrom = from,
            Gang = new(run.Task.Index, [run.Task.Index, run.Task.Index + 1], new Epoch(1), 1) { IsJudgedByJob = true },
        });
}
