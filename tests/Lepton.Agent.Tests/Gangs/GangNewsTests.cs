using Lepton.Agent.Tests.Kit;
using Lepton.Model;

namespace Lepton.Agent.Tests.Gangs;

/// <summary>A member that cannot start because of another one waits for its gang to be stopped.</summary>
[IntegrationTier]
public sealed class GangNewsTests
{
    [Fact]
    public async Task Without_such_news_it_has_not_started()
    {
        await using var bench = new Bench(gangNews: TimeSpan.FromMilliseconds(1));
        var end = await bench.Run(Member(bench));

        Assert.Equal(AttemptEndCause.NotStarted, end.Cause);
    }

    [Fact]
    public async Task A_member_that_finds_the_set_of_the_first_damaged_leaves_the_next_step_to_that_one()
    {
        await using var bench = new Bench(gangNews: TimeSpan.FromMinutes(10));
        var member = Member(bench);
        bench.Host.Start(member);
        await Within.So(() => bench.Data.Fetched > 0, "the set to be missed");

        bench.Host.Stop(member.Attempt, AttemptEndCause.Preempted, TimeSpan.FromSeconds(10));

        Assert.Equal(AttemptEndCause.Preempted, (await bench.Reports.HasEnded(member.Attempt)).Cause);
    }

    private static Assignment Member(Bench bench)
    {
        var plain = bench.Assignment(["true"], t => t with { GangSize = 2, Elastic = new ElasticRange(1, 2) });
        var me = plain.Attempt.Task.Index;
        var gang = new GangRun(me - 1, [me - 1, me], new Epoch(1), 1);
        return plain with { Run = plain.Run with { Gang = gang, RestoreFrom = new string('0', 64) } };
    }
}
