using Lepton.Model;

namespace Lepton.Scheduling.Tests.StateMachines.Regions.Failures;

public sealed class QuarantineTests
{
    private readonly FailingRegion _region = new(5);

    [Fact]
    public void Three_strikes_keep_only_that_team_off_the_node_also_after_a_restart()
    {
        _region.Strike(0, times: 2);
        Assert.True(_region.Takes(0));
        _region.Strike(0, times: 1);
        Assert.Single(_region.Region.Told, told => told.Kind == "NodeUnhealthy");
        _region.Restart();

        Assert.Equal((false, true), (_region.Takes(0), _region.Takes(0, "b")));
        Assert.Contains("quarantined", _region.Region.Explain(_region.Submit(_region.On(0))).Evidence);
    }

    [Fact]
    public void Strikes_of_two_teams_keep_every_team_off()
    {
        _region.Strike(0, "a", 2);
        _region.Strike(0, "b", 1);
        Assert.False(_region.Takes(0, "c"));
    }

    [Fact]
    public void After_its_quarantine_a_node_is_the_last_choice_until_work_succeeds_there()
    {
        _region.Strike(0);
        var waiting = _region.Submit(_region.On(0));
        _region.Region.Pass(TimeSpan.FromMinutes(10));
        Assert.Equal([0], _region.Nodes(waiting));
        var next = _region.Submit();
        Assert.Equal([1], _region.Nodes(next));

        _region.End(next);
        _region.End(waiting);
        Assert.Equal([0], _region.Nodes(_region.Submit()));
    }

    [Fact]
    public void A_cordon_ends_the_strikes()
    {
        _region.Strike(0);
        _region.Say(0, news => news with { Phase = NodePhase.Cordoned });
        _region.Say(0);
        Assert.True(_region.Takes(0));
    }

    [Fact]
    public void A_program_that_fails_everywhere_counts_against_no_node()
    {
        for (var i = 0; i < 20; i++)
        {
            var task = _region.Submit();
            _region.Retry(task);
            _region.Region.Ask(new TaskSaved(_region.Started(task), _region.Region.Now));
            _region.End(task, AttemptEndCause.ExitNonZero);
            _region.End(_region.Submit(_region.On(4)));
        }

        Assert.Empty(_region.Region.RowAs<RegionRow>().Strikes.OrEmpty());
    }

    [Theory]
    [InlineData(8, false)]
    [InlineData(9, true)]
    public void Tasks_without_retries_count_when_the_rest_of_their_array_succeeds(int failures, bool isOut)
    {
        var job = _region.Submit(Some.Template(4000), 4 + failures).Job;
        foreach (var index in Enumerable.Range(5, failures - 1).Prepend(0))
        {
            _region.End(new(job, index), AttemptEndCause.ExitNonZero);
        }

        _region.End(new(job, 1));
        Assert.Equal(isOut, !_region.Takes(0));
    }

    [Fact]
    public void Quarantines_stay_within_the_limit()
    {
        for (var node = 0; node < 4; node++) _region.Strike(node);
        Assert.Equal([0], Enumerable.Range(0, 5).Where(node => !_region.Takes(node)));
        Assert.Contains("2 of 5 nodes would be out", _region.Region.Told[^1].Text);
    }

    [Fact]
    public void A_removed_node_that_seems_to_join_after_a_restart_does_not_raise_the_limit()
    {
        _region.Say(4, news => news with { Phase = NodePhase.Joining, IsRemoved = true });
        var wish = new NodeRepair(RepairStep.Wanted, DeviceRepair.Reboot, "XID 79.", MachineHarness.Start);
        _region.Say(1, news => news with { Repair = wish });

        Assert.Contains("1 of 4 nodes would be out", _region.Region.Waiting<DecideRepair>().HeldUp);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_quarantine_yields_its_part_of_the_limit_to_a_repair_or_a_sick_node(bool isRepair)
    {
        _region.Strike(0);
        var wish = new NodeRepair(RepairStep.Wanted, DeviceRepair.Reboot, "XID 79.", MachineHarness.Start);
        _region.Say(1, news => isRepair ? news with { Repair = wish } : news with { Phase = NodePhase.Suspect });

        Assert.True(_region.Takes(0));
        if (isRepair) Assert.Null(_region.Region.Waiting<DecideRepair>().HeldUp);
    }
}
