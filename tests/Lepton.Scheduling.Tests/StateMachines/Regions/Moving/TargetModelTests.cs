using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.StateMachines.Regions.Moving;
using Lepton.Scheduling.Tests.Coordinating;
using Lepton.Scheduling.Tests.StateMachines.Regions.Shortest;

namespace Lepton.Scheduling.Tests.StateMachines.Regions.Moving;

/// <summary>What a region tells the coordinator of models, and how a moved task gets the planned one.</summary>
public sealed class TargetModelTests
{
    [Fact]
    public void A_report_has_the_remaining_time_and_relative_speeds_and_bars_later_choices()
    {
        var rig = new TrainingRegion([], ("A100", 1));
        var speeds = ImmutableSortedDictionary<string, double>.Empty.Add("H100", 6).Add("A100", 2).Add("L4", 9);
        var template = Gpus.Template(Gpus.Ask() with { Models = ["B200", "H100", "A100", "L4"] });
        rig.Submit(new("a", 5000) { Change = _ => template with { Speed = new() { ByModel = speeds } } });
        foreach (var model in (string[])["B200", "H100", "L4"]) rig.Join(model, 1);
        rig.Run(100);

        var work = Assert.Single(((WorldReport)rig.Region.Ask(new AskReport())!).Work);

        Assert.Equal(4900, work.Left.TotalSeconds, 3);
        Assert.Equal([("H100", 3.0), ("L4", 0.0)], work.Speeds!.Select(one => (one.Key, one.Value)));
    }

    [Theory]
    [InlineData(QueueOrder.Fifo, -1, true, 0)]
    [InlineData(QueueOrder.Fifo, 1, false, 0)]
    [InlineData(QueueOrder.ShortestFirst, -1, false, 2000)]
    internal void A_planned_move_passes_only_reservations_behind_it(QueueOrder order, int hours, bool fits, long held)
    {
        var rig = new TrainingRegion([new() { Name = QueueSettings.DefaultName, Order = order }], ("A100", 4));
        var run = rig.Submit(new("runs", 5000, Members: 2) { Saves = false }).Orders[0].Run;
        rig.Submit(new("waits", 5000, Members: 4));
        rig.Run(20);
        run = run with { Task = new(new(Some.West, "moves"), 0), SubmittedAt = rig.Region.Now.AddHours(hours) };

        Assert.Equal(held, ((WorldReport)rig.Region.Ask(new AskReport())!).Pools[0].ReservedMilli);
        Assert.IsType<Refused>(rig.Region.Ask(new KeepRoom(run.Task, run, 2)));
        Assert.Equal(fits, rig.Region.Ask(new KeepRoom(run.Task, run, 2) { IsPlanned = true }) is RoomKept);
    }

    [Theory]
    [InlineData(2, false)]
    [InlineData(4, true)]
    public void An_elastic_gang_that_could_still_grow_stays(int gpus, bool mayMove)
    {
        var rig = new TrainingRegion([], ("A100", gpus));
        rig.Submit(new("a", 50_000, Members: 4) { Change = task => task with { Elastic = new(1, 4) } });
        rig.Run(700);

        Assert.Equal(mayMove, ((WorldReport)rig.Region.Ask(new AskReport())!).Work.Any(work => work.MayMove));
    }

    [Theory]
    [InlineData(CheckpointRead.NotYet, true)]
    [InlineData(CheckpointRead.Unknown, false)]
    [InlineData(CheckpointRead.Read, false)]
    internal void A_stop_loses_all_work_of_a_gang_that_did_not_read_its_checkpoint(CheckpointRead other, bool losesAll)
    {
        var rig = new TrainingRegion([], ("A100", 2));
        var (job, began) = (rig.Submit(new("a", 50_000, Members: 2)), rig.Region.Now);
        rig.Run(2000);
        foreach (var (order, read) in job.Orders.Zip([CheckpointRead.Unread, other]))
        {
            rig.Region.Ask(new TaskRuns(new(order.Run.Task, 1), order.Node!.Value, began) { Read = read });
        }

        var work = Assert.Single(((WorldReport)rig.Region.Ask(new AskReport())!).Work);

        Assert.Equal(losesAll, work.Lost.TotalSeconds >= 2000);
    }

    [Fact]
    public void Many_kinds_make_a_bounded_report()
    {
        var (tally, work) = (new WorkTally(), Worlds.Runs(Some.East, 1));
        work = work with { Speeds = ImmutableSortedDictionary<string, double>.Empty.Add("L4", 2) };
        for (var kind = 1; kind <= 1000; kind++) tally.Add(work with { What = work.What with { Kind = kind } });

        Assert.Equal((257, 1000), (tally.Counts.Count(), tally.Counts.Sum(count => count.Pieces)));
    }

    [Theory]
    [InlineData("H100")]
    [InlineData("L4")]
    public void A_task_gets_the_planned_model_in_another_region_and_back_at_home(string model)
    {
        var region = RegionHarness.Confirmed().WithNodes(Some.N1);
        Device[] cards = [.. ((string[])["H100", "L4"]).Select(name => Gpus.Of(name, name, 40))];
        region.Ask(Specs.Says(Some.N1, spec: Gpus.Node(cards)) with
        {
            Devices = [.. cards.Select(c => new DeviceState(c.Uuid, DevicePhase.Healthy, new(1), region.Now, null))],
        });
        region.Answer<RegionBeat>(new RegionBeatReply(RegionHarness.Summary(Some.West)));
        region.Ask(Specs.Ready(Specs.Job(Specs.Group("only", 0, 1, Gpus.Template(Gpus.Ask())))));
        region.AnswerDispatches();
        var move = new MoveTask(Some.Attempt(1, 0).Task, Some.West, true, "") { Model = model };

        region.Post(move);
        var reserved = region.Answer<KeepRoom>(new RoomKept(region.Now.AddMinutes(1))).Run.Template.Demand;
        region.Ask(RegionHarness.Waits(0, 1, AttemptEndCause.Migrated));
        Assert.Equal(model, reserved.Asks.Single().Models.Single());
        Assert.Equal(reserved, region.Waiting<Dispatch>().Run.Template.Demand);

        region.AnswerDispatches(2);
        Assert.IsType<MoveBegun>(region.Ask(move with { To = Some.East }));
        region.Ask(RegionHarness.Waits(0, 2, AttemptEndCause.Migrated));
        Assert.Equal(model, region.Waiting<Dispatch>().Devices.Single().Uuid);
    }
}
