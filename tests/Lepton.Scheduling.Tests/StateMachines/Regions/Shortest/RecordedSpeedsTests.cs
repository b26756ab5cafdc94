using Lepton.Model;
using Lepton.Scheduling.StateMachines.Regions;

namespace Lepton.Scheduling.Tests.StateMachines.Regions.Shortest;

public sealed class RecordedSpeedsTests
{
    private readonly TrainingRegion _rig = new([], ("T4", 4));

    [Fact]
    public void A_gang_counts_as_one_run()
    {
        var gang = _rig.Submit(new("a", 1000, Members: 4));
        foreach (var order in gang.Orders) Complete(order);

        var sample = Assert.Single(Assert.Single(Stored()).Samples);
        Assert.Equal((new Allocation("T4", 1, 4), 1, true), (sample.On, sample.Runs, sample.IsRunTime));
    }

    [Theory]
    [InlineData("T4", 1)]
    [InlineData("H100", 0)]
    public void A_resumed_run_is_credited_only_if_it_kept_its_model(string second, int rows)
    {
        var job = _rig.Submit(new("a", 1000));
        _rig.Submit(new("filler", 1000, Members: 3));
        _rig.Join(second, 1);
        var attempt = new AttemptId(job.Orders[0].Run.Task, 1);
        _rig.Region.Ask(new TaskWaits(attempt, _rig.Region.Now, AttemptEndCause.Preempted, "", null, 0, null)
        {
            Done = new() { Kept = TimeSpan.FromSeconds(30) },
        });
        Complete(_rig.Region.Waiting<Dispatch>());

        Assert.Equal(rows, Stored().Length);
    }

    [Fact]
    public void A_prediction_is_scored_and_later_reports_cause_no_write()
    {
        _rig.Submit(new("a", 30));
        _rig.Run(40);
        var rate = 2;
        _rig.Submit(new("a", 9000) { Rate = (_, _) => rate });
        _rig.Run(20);
        var writes = _rig.Region.Writes;
        rate = 3;
        _rig.Run(60);

        var score = Assert.Single(((SpeedScores)_rig.Region.Ask(new AskSpeedScores())!).Items);
        Assert.Equal(("T4", 1, 3, writes), (score.Model, score.Predicted, score.Measured, _rig.Region.Writes));
    }

    [Fact]
    public void Stored_speeds_go_once_to_a_region_that_asks_and_stay_within_their_residency()
    {
        _rig.Submit(new("open", 1000));
        _rig.Submit(new("bound", 1000) { Change = task => task with { Residency = new(["us-*"], [Some.East]) } });
        _rig.Run(20);
        Assert.Equal(2, Stored().Length);
        var (east, west) = (Start(Some.East, Stored()), Start(Some.West));

        var beat = west.Waiting<RegionBeat>();
        Assert.Null(Ask(beat with { SpeedsFrom = 0 }).Speeds);
        Assert.Equal("default/open/train", Assert.Single(Ask(beat).Speeds!.Rows).Kind);
        west.Answer<RegionBeat>(Ask(beat));
        beat = west.Pass(_rig.Settings.RegionBeatEvery).Waiting<RegionBeat>();
        Assert.Null(Ask(beat).Speeds);
        east.Restart();
        Assert.NotNull(Ask(beat).Speeds);

        RegionBeatReply Ask(RegionBeat sent) => (RegionBeatReply)east.Ask(sent)!;
    }

    private MachineHarness Start(RegionId id, params Row[] rows)
    {
        var settings = _rig.Settings with { Region = id, Fleet = [Some.East, Some.West] };
        var region = new MachineHarness(() => new RegionMachine(id, settings), settings).WithRows(rows).Activate();
        region.Answer<ClaimOwnership>(RegionHarness.Seat);
        return region;
    }

    private void Complete(Dispatch order) =>
        _rig.Region.Ask(new TaskSettled(order.Run.Task) { Ran = TimeSpan.FromMinutes(1) });

    private SpeedRow[] Stored() =>
        [.. _rig.Region.Pass(TimeSpan.FromSeconds(2)).Carried(SpeedRow.Prefix).Cast<SpeedRow>()];
}
