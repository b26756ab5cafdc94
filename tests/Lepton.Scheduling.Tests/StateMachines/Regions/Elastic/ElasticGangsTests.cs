using Lepton.Model;
using Lepton.Scheduling.Queueing.Elastic;

namespace Lepton.Scheduling.Tests.StateMachines.Regions.Elastic;

/// <summary>Elastic gangs: they start with what there is, grow, give back, and keep a size for as long as a change costs.</summary>
public sealed class ElasticGangsTests
{
    private static readonly JobId Gang = new(Some.East, "gang");
    private static readonly JobId Other = new(Some.East, "other");
    private static readonly RegionSettings Alone = Some.Settings() with { Fleet = [Some.East], ReserveAfter = TimeSpan.Zero, Reservations = 0 };

    private readonly RegionLife _life = new();

    [Fact]
    public void Starts_with_as_many_members_as_there_is_room_for()
    {
        var region = RegionHarness.Confirmed(Alone).WithNodes(Some.N1);
        region.Ask(Ready(2, 8));

        Assert.Equal([0, 1, 2, 3], Members(region));
        Assert.All(region.Dispatches(), d => Assert.Equal([0, 1, 2, 3], d.Run.Gang!.Members));
        var said = region.Explain(new TaskId(Gang, 6));
        Assert.Equal(PendingReason.GangIncomplete, said.Reason);
        Assert.Contains("its gang runs with 4 of 2 to 8 members", said.Evidence, StringComparison.Ordinal);
    }

    [Fact]
    public void Waits_for_its_least_members_as_other_gangs_do()
    {
        var region = RegionHarness.Confirmed(Alone).WithNodes(Some.N1);
        region.Ask(Ready(5, 8));

        Assert.Empty(region.Dispatches());
        Assert.Matches("asked 5 members .* holds 4 when", region.Explain(new TaskId(Gang, 0)).Evidence);
    }

    [Fact]
    public void Takes_no_more_than_its_least_where_others_wait()
    {
        var region = RegionHarness.Confirmed(Alone);
        region.Ask(Ready(2, 8, priority: 100));
        region.Ask(Plain(3, 0));
        region.WithNodes(Some.N1);

        Assert.Equal([0, 1], Members(region));
        Assert.Equal(2, region.Dispatches().Count(d => d.Run.Task.Job == Other));
    }

    [Fact]
    public void Grows_when_a_resize_pays_and_all_go_on_from_the_checkpoint_of_the_first()
    {
        var region = RegionHarness.Confirmed(Alone).WithNodes(Some.N1);
        region.Ask(Ready(2, 6));
        _life.Runs(region);
        region.Pass(TimeSpan.FromMinutes(2));
        region.WithNodes(Some.N2);

        Assert.Empty(RegionLife.Stops(region));
        Assert.Contains("not before 2026-01-01 00:10:10Z, restart (10s) plus checkpoint interval (10m) after it began", region.Explain(new TaskId(Gang, 5)).Evidence, StringComparison.Ordinal);
        region.Pass(TimeSpan.FromSeconds(495));

        var stops = RegionLife.Stops(region);
        Assert.Equal([0, 1, 2, 3], stops.Select(s => s.Attempt.Task.Index));
        Assert.All(
            stops,
            s => Assert.Equal(
                (
                    AttemptEndCause.Resized,
                    "Stopped to start again with its gang: it restarts with 6 instead of 4 members, as there is capacity."),
                (s.Cause, s.Why)));

        // The room is kept for it: who comes now waits, or takes what is left.
        region.Ask(Plain(4, 100));
        Assert.Equal(2, region.Dispatches().Count(d => d.Run.Task.Job == Other));
        foreach (var stop in stops) Yields(region, stop, $"saved-{stop.Attempt.Task.Index}");

        var again = region.Dispatches().Where(d => d.Run.Task.Job == Gang).Skip(4).ToList();
        Assert.Equal([0, 1, 2, 3, 4, 5], again.Select(d => d.Run.Task.Index));
        Assert.All(again, d => Assert.Equal("saved-0", d.Run.RestoreFrom));
        Assert.All(again, d => Assert.Equal(6, d.Run.Gang!.Members.Length));
    }

    [Fact]
    public void Gives_back_what_others_wait_for_and_grows_again()
    {
        var region = RegionHarness.Confirmed(Alone).WithNodes(Some.N1, Some.N2);
        region.Ask(Ready(2, 8, priority: 100));
        _life.Runs(region);
        Assert.Equal(8, Members(region).Count);
        region.Pass(TimeSpan.FromMinutes(5));
        region.Ask(Plain(3, 0));
        Assert.Empty(RegionLife.Stops(region));
        region.Pass(TimeSpan.FromMinutes(6));

        var stops = RegionLife.Stops(region);
        Assert.Equal(8, stops.Count);
        Assert.Contains("it leaves capacity to us-east.other/0, which waits for it", stops[0].Why, StringComparison.Ordinal);
        foreach (var stop in stops) Yields(region, stop);

        Assert.Equal(3, region.Dispatches().Count(d => d.Run.Task.Job == Other));
        Assert.Equal([0, 1, 2, 3, 4], Members(region).Skip(8));
        _life.Runs(region);
        for (var index = 0; index < 3; index++)
        {
            region.Ask(new TaskSettled(new TaskId(Other, index), 1));
            _life.Frees(region, new AttemptId(new TaskId(Other, index), 1));
        }

        region.Pass(TimeSpan.FromMinutes(11));
        Assert.Equal(13, RegionLife.Stops(region).Count);
        foreach (var stop in RegionLife.Stops(region).Skip(8)) Yields(region, stop);
        Assert.Equal([0, 1, 2, 3, 4, 5, 6, 7], Members(region).Skip(13));
    }

    [Fact]
    public void Needs_quota_for_the_difference_only()
    {
        var settings = Alone with { Queues = [new QueueSettings { Name = "default", Quotas = [new QuotaSettings("cpu", 6000)] }] };
        var region = RegionHarness.Confirmed(settings).WithNodes(Some.N1);
        region.Ask(Ready(2, 8));
        _life.Runs(region);
        region.WithNodes(Some.N2);
        region.Pass(TimeSpan.FromMinutes(11));
        foreach (var stop in RegionLife.Stops(region)) Yields(region, stop);

        Assert.Equal([0, 1, 2, 3, 4, 5], Members(region).Skip(4));
        _life.Runs(region);
        region.Pass(TimeSpan.FromMinutes(11));
        Assert.Equal(4, RegionLife.Stops(region).Count);
        Assert.Contains("its queue has no quota left", region.Explain(new TaskId(Gang, 7)).Evidence, StringComparison.Ordinal);
    }

    [Fact]
    public void When_a_member_has_succeeded_nobody_joins_the_others()
    {
        var region = RegionHarness.Confirmed(Alone).WithNodes(Some.N1);
        region.Ask(Ready(2, 8));
        _life.Runs(region);
        region.WithNodes(Some.N2);
        region.Ask(new TaskSettled(new TaskId(Gang, 0), 1));
        region.Pass(TimeSpan.FromMinutes(20));
        Assert.Empty(RegionLife.Stops(region));

        region.Ask(new TaskWaits(new AttemptId(new TaskId(Gang, 1), 1), region.Now, AttemptEndCause.NodeLost, "", null, 1, null));
        _life.Frees(region, new AttemptId(new TaskId(Gang, 1), 1));
        foreach (var stop in RegionLife.Stops(region)) Yields(region, stop);

        Assert.Equal([1, 2, 3], Members(region).Skip(4));
    }

    [Fact]
    public void A_size_is_kept_for_a_restart_and_an_interval_of_checkpoints()
    {
        var pause = new ResizePause(TimeSpan.FromSeconds(40), TimeSpan.FromMinutes(5));

        Assert.Equal(MachineHarness.Start.AddSeconds(340), pause.After(MachineHarness.Start));
    }

    [Fact]
    public void More_members_keep_away_from_who_came_after_the_first_and_wants_to_be_alone()
    {
        var region = RegionHarness.Confirmed(Alone).WithNodes(Some.N1, Some.N2);
        var ring = Ready(1, 2).Spec.Groups[0];
        ring = ring with { Template = ring.Template with { Demand = new Demand(Some.Cpus(3000)) } };
        var alone = Some.Template() with { Group = "alone", AntiAffinity = [new NearRule(DomainLevel.Node, null, false)] };
        region.Ask(Specs.Ready(Specs.Job(ring, Specs.Group("alone", 2, 1, alone)), Gang));

        Assert.Equal([0, 2], Members(region).Order());
        Assert.Equal(2, region.Dispatches().Select(d => d.Node).Distinct().Count());
    }

    private static JobReady Ready(int min, int max, int priority = 50)
    {
        var template = Some.Template() with { GangSize = max, Elastic = new ElasticRange(min, max), CheckpointEvery = TimeSpan.FromMinutes(10) };
        return Specs.Ready(Specs.Job(Specs.Group("gang", 0, max, template)) with { Priority = priority }, Gang);
    }

    private static JobReady Plain(int tasks, int priority) =>
        Specs.Ready(Specs.Job(Specs.Group("only", 0, tasks)) with { Priority = priority }, Other);

    private static List<int> Members(MachineHarness region) =>
        [.. region.Dispatches().Where(d => d.Run.Task.Job == Gang).Select(d => d.Run.Task.Index)];

    private void Yields(MachineHarness region, StopMember stop, string? saved = null)
    {
        region.Ask(new TaskWaits(stop.Attempt, region.Now, stop.Cause, stop.Why, null, 0, saved));
        _life.Frees(region, stop.Attempt);
    }
}
