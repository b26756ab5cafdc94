using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Coordinating;

namespace Lepton.Scheduling.Tests.Coordinating;

/// <summary>Each term of the coordinator's objective decides plans, and is measured afterwards.</summary>
public sealed class ObjectiveTests
{
    private static readonly UtilisationGoal s_goal = new RebalancingSettings().Goal;

    [Fact]
    public void Work_moves_to_a_faster_model_and_the_terms_add_up()
    {
        var draft = Plan(SlowWorld());

        var move = Assert.Single(draft.Moves);
        Assert.Equal(("H100", "it runs 4.0 times as fast on H100 as on L4"), (move.Forecast!.Model, move.Reason));
        Assert.Equal((4 * 3600, 3600), (draft.Was.Run, draft.Expected.Run));
        Assert.Equal((4 * 60, 11 * 60), (Math.Round(draft.Was.Money), Math.Round(draft.Expected.Money)));
        Assert.Equal(60 * ((0.15 * 0.15) + (0.85 * 0.85)), draft.Was.Utilisation, 6);
        Assert.Equal(move.GainSeconds - move.CostSeconds, draft.Was.Total - draft.Expected.Total, 3);
    }

    [Theory]
    [InlineData(null, false, false, 0)]
    [InlineData(null, false, true, 0)]
    [InlineData(0.25, false, false, 0)]
    [InlineData(0.25, false, true, 1)]
    [InlineData(1.0, false, false, 1)]
    [InlineData(0.9, true, false, 1)]
    [InlineData(0.0, true, false, 0)]
    public void A_cheaper_model_is_taken_only_if_its_speed_allows(double? speed, bool waits, bool byCost, int moves)
    {
        var work = Runs(Some.East, "H100", "L4", speed) with { OptimizesCost = byCost };
        WorkCount[] all = waits ? [work, Worlds.Waits(Some.East, 1, 1, Some.East)] : [work];

        var draft = Plan([Worlds.Region(Some.East, "H100", 1, 0, 11, all), Worlds.Region(Some.West, "L4", 1, 1, 1)]);

        Assert.Equal(moves, draft.Moves.Length);
    }

    [Fact]
    public void Work_that_gains_little_from_a_model_leaves_it_to_work_that_gains_much()
    {
        var draft = Plan(
        [
            Worlds.Region(Some.East, "H100", 1, 0, 0, Runs(Some.East, "H100", "L4", 0.9)),
            Worlds.Region(Some.West, "L4", 2, 1, 0, Runs(Some.West, "L4", "H100", 5)),
        ]);

        Assert.Equal([(1, "L4"), (2, "H100")], draft.Moves.Select(move => (move.Round, move.Forecast!.Model)));
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(10, 2)]
    public void While_work_waits_the_faster_model_goes_to_the_job_that_saves_more_device_time(int waiting, int moves)
    {
        var (narrow, wide) = (Runs(Some.East, "H100", "L4", 0.6), Runs(Some.West, "L4", "H100", 2));
        var queue = Worlds.Waits(Some.East, waiting, 8);
        queue = queue with { What = queue.What with { Devices = ["H100", "L4"] } };
        narrow = narrow with { What = narrow.What with { Milli = 3000 } };
        wide = wide with { What = wide.What with { Milli = 8000 } };
        ImmutableArray<WorldReport> world =
        [
            Worlds.Region(Some.East, "H100", 8, 5, 0, narrow, queue),
            Worlds.Region(Some.West, "L4", 8, 0, 0, wide),
        ];

        var draft = Plan(world);

        Assert.Equal(moves, draft.Moves.Length);
        Assert.Equal(draft.Was.Total - draft.Expected.Total, draft.Moves.Sum(m => m.GainSeconds - m.CostSeconds), 0);
    }

    [Fact]
    public void All_tasks_that_block_a_waiting_gang_leave_together()
    {
        var (small, gang) = (Worlds.Runs(Some.East, 3), Worlds.Waits(Some.East, 1, 64));

        var draft = Plan([Worlds.Region(Some.East, 64, 61, small, gang), Worlds.Region(Some.West, 4, 4)]);

        Assert.Equal(3, draft.Moves.Sum(move => move.Pieces));
        Assert.Equal((4, 0), (Math.Round(draft.Was.Waiting / 3600), draft.Expected.Waiting));
    }

    [Theory]
    [InlineData(60, 0.5, 0)]
    [InlineData(360_000, 0.5, 4)]
    [InlineData(360_000, 1, 1)]
    public void Lambda_and_the_target_decide_how_full_a_pool_stays(double lambda, double target, int moved)
    {
        var full = Worlds.Region(Some.East, 8, 0, Worlds.Runs(Some.East, 8));
        var empty = Worlds.Region(Some.West, 80, 80);

        Assert.Equal(moved, Plan([full, empty], new(lambda, target)).Moves.Sum(move => move.Pieces));
    }

    [Theory]
    [InlineData(4, 1, 1, true)]
    [InlineData(1.25, 1, 3.2, false)]
    [InlineData(4, 0, 4, false)]
    public void A_plan_is_measured_by_what_arrived_and_how_fast_it_is(double speed, int came, double hours, bool paid)
    {
        var (draft, was) = (Plan(SlowWorld()), WorldMeasures.Of(SlowWorld()));
        var move = draft.Moves[0] with { Begun = 1, Arrived = came };
        var plan = new WorldPlan(default, default, default, 1, 1, [move], draft.Before, draft.After)
        {
            Goal = s_goal,
            Was = was with { Terms = draft.Was },
            Expected = WorldMeasures.Expected(was, draft, SlowWorld()),
        };
        var arrived = Runs(Some.East, "H100", "L4", 1 / speed);
        arrived = arrived with { What = arrived.What with { Region = Some.West } };

        var became = PlanOutcome.Measure(
            plan, [Worlds.Region(Some.East, "L4", 1, 1, 1, arrived), Worlds.Region(Some.West, "H100", 1, 0, 11)]);

        Assert.Equal(hours, became.Terms!.Run / 3600, 6);
        Assert.Equal(paid, WorldMeasures.HasPaidOff(plan.Was, plan.Expected, became));
    }

    private static ImmutableArray<WorldReport> SlowWorld() =>
    [
        Worlds.Region(Some.East, "L4", 1, 0, 1, Runs(Some.East, "L4", "H100", 4)),
        Worlds.Region(Some.West, "H100", 1, 1, 11),
    ];

    private static WorkCount Runs(RegionId region, string on, string other, double? speed)
    {
        var work = Worlds.Runs(region, 1);
        return work with
        {
            What = work.What with { Devices = ["H100", "L4"], On = on },
            Speeds = speed is { } known ? ImmutableSortedDictionary<string, double>.Empty.Add(other, known) : null,
        };
    }

    private static PlanDraft Plan(ImmutableArray<WorldReport> reports, UtilisationGoal? goal = null)
    {
        var search = new PlanSearch(new WorldPicture(reports, 2, goal ?? s_goal), 1);
        while (search.Step()) continue;
        return PlanWriter.Write(search, 2, 100);
    }
}
