using Lepton.Model;
using Lepton.Scheduling.StateMachines.Mirrors;

namespace Lepton.Scheduling.Tests.StateMachines.Mirrors;

public sealed class BuddyLinkTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_buddy_is_given_up_for_its_own_silence_only(bool isHolderStalled)
    {
        var pair = new MirrorPair();
        var before = pair.Holding;
        pair.Run(0.5);

        pair.Run(8, isHolderStalled ? pair.Holder : pair.Buddy);
        pair.Run(0.5, pair.Buddy);
        pair.Run(2);

        Assert.Equal(isHolderStalled, pair.Holding == before);
    }

    [Fact]
    public void A_slow_buddy_gets_a_burst_in_parts()
    {
        var pair = new MirrorPair();
        for (var i = 0; i < 4_000; i++) pair.Keep(Job(i));

        pair.Run(2, pair.Buddy);
        Assert.InRange(pair.RowsShipped, 500, 1_500);

        pair.Run(2);
        Assert.Equal(4_000, pair.Buddy.Rows.Count);
    }

    [Fact]
    public void An_older_buddy_is_given_up_for_a_job_that_it_would_change_and_returns_upgraded()
    {
        var pair = new MirrorPair(isBuddyOlder: true);

        pair.Keep(Job(1, Some.Template() with { SoftDeadline = DateTimeOffset.UnixEpoch }));
        pair.Run(60);
        Assert.Equal((null, 0, 1), (pair.Holding!.Buddy, pair.RowsShipped, pair.Holder.Rows.Count));

        pair.IsBuddyOlder = false;
        pair.Run(30);
        Assert.Equal(Some.West, pair.Holding.Buddy);
        Assert.Equal(pair.Holder.Rows.Values, pair.Buddy.Rows.Values);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_upgraded_buddy_gets_once_what_it_had_dropped(bool restartsHolder)
    {
        var pair = new MirrorPair(isBuddyOlder: true);
        var (job, before) = (Job(1) with { StallReportedAt = DateTimeOffset.UnixEpoch }, pair.Holding);
        pair.Keep(job);
        pair.Run(5);
        Assert.NotEqual(job, Assert.Single(pair.Buddy.Rows.Values));

        pair.IsBuddyOlder = false;
        pair.Restart(pair.Buddy);
        if (restartsHolder) pair.Restart(pair.Holder);
        pair.Run(10);
        Assert.Equal(job, Assert.Single(pair.Buddy.Rows.Values));

        pair.Restart(pair.Holder);
        pair.Run(10);
        Assert.Equal((before, 2), (pair.Holding, pair.RowsShipped));
    }

    private static JobRow Job(int number, TaskTemplate? template = null) => new()
    {
        Job = new JobId(Some.East, $"8{number:D25}"),
        Spec = new()
        {
            Kind = "Task", Name = "job", Groups = [new("work", 0, 1, template ?? Some.Template(), [], [], [])],
        },
        BodyHash = "",
        SubmittedAt = default,
        Phase = JobPhase.Active,
    };
}
