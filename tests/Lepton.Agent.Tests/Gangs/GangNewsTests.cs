using Lepton.Agent.Tests.Kit;
using Lepton.Model;

namespace Lepton.Agent.Tests.Gangs;

/// <summary>A program that loses the others of its gang fails. Who is to blame is known only later.</summary>
[IntegrationTier]
public sealed class GangNewsTests
{
    private const string LosesTheOthers = "echo 'Connection closed by peer'; exit 1";

    [Fact]
    public async Task A_member_that_fails_and_is_then_stopped_with_its_gang_was_stopped()
    {
        await using var bench = new Bench();
        var member = Member(bench);
        bench.Host.Start(member);
        // The log arrives while the end still waits for news.
        await Within.So(() => bench.Data.Log(member.Attempt).Contains("closed", StringComparison.Ordinal), "the last words");
        bench.Host.Stop(member.Attempt, AttemptEndCause.Preempted, TimeSpan.FromSeconds(10));
        var end = await bench.Reports.HasEnded(member.Attempt);

        Assert.Equal((AttemptEndCause.Preempted, 1), (end.Cause, end.ExitCode));
    }

    [Fact]
    public async Task Without_such_news_it_has_failed()
    {
        await using var bench = new Bench(gangNews: TimeSpan.FromMilliseconds(1));
        var end = await bench.Run(Member(bench));

        Assert.Equal(AttemptEndCause.ExitNonZero, end.Cause);
        Assert.Equal("exit code 1; its last line: Connection closed by peer", end.Message);
    }

    [Fact]
    public async Task A_member_that_finds_the_set_of_the_first_damaged_leaves_the_next_step_to_that_one()
    {
        await using var bench = new Bench(gangNews: TimeSpan.FromMinutes(10));
        var plain = bench.Assignment(["true"], t => t with { GangSize = 2, Elastic = new ElasticRange(1, 2) });
        var me = plain.Attempt.Task.Index;
        var gang = new GangRun(me - 1, [me - 1, me], new Epoch(1), 1);
        var member = plain with { Run = plain.Run with { Gang = gang, RestoreFrom = new string('0', 64) } };
        bench.Host.Start(member);
        await Within.So(() => bench.Data.Fetched > 0, "the set to be missed");

        bench.Host.Stop(member.Attempt, AttemptEndCause.Preempted, TimeSpan.FromSeconds(10));

        Assert.Equal(AttemptEndCause.Preempted, (await bench.Reports.HasEnded(member.Attempt)).Cause);
    }

    private static Assignment Member(Bench bench)
    {
        var plain = bench.Assignment(["sh", "-c", LosesTheOthers]);
        var me = plain.Attempt.Task.Index;
        return plain with { Run = plain.Run with { Gang = new GangRun(me, [me, me + 1], new Epoch(1), 1) } };
    }
}
