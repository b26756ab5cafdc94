using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Coordinating;

namespace Lepton.Scheduling.Tests.Coordinating;

/// <summary>Which running work a plan moves, and why.</summary>
public sealed class PlanWriterTests
{
    [Fact]
    public void Work_that_may_run_anywhere_makes_room_for_work_that_may_not()
    {
        var draft = Plan(
            Worlds.Region(Some.East, 8, 0, Worlds.Runs(Some.East, 8), Worlds.Waits(Some.East, 4, 1, Some.East)),
            Worlds.Region(Some.West, 8, 8));
        var move = Assert.Single(draft.Moves);
        Assert.Equal((Some.East, Some.West, 4, 1), (move.What.Region, move.To, move.Pieces, move.Round));
        Assert.Equal("work waits for 4 H100 in us-east; eu-west has 8 H100 free", move.Reason);
        Assert.True(move.GainSeconds > 2 * move.CostSeconds);
        Assert.Equal(
            [(4000, 0), (8000, 0)], draft.After.Select(load => ((int)load.RunningMilli, (int)load.WaitingMilli)));
    }

    [Fact]
    public void Nothing_moves_where_nobody_waits_and_nothing_is_cheaper() => Assert.Empty(Plan(
        Worlds.Region(Some.East, 8, 0, Worlds.Runs(Some.East, 8)), Worlds.Region(Some.West, 8, 8)).Moves);

    [Fact]
    public void Nothing_moves_that_may_not() => Assert.Empty(Plan(
        Worlds.Region(
            Some.East,
            8,
            0,
            Worlds.Runs(Some.East, 4, 1, mayMove: false),
            Worlds.Runs(Some.East, 4, 1, true, Some.East),
            Worlds.Waits(Some.East, 4, 1, Some.East)),
        Worlds.Region(Some.West, 8, 8)).Moves);

    [Fact]
    public void Nothing_moves_to_where_there_is_no_room() => Assert.Empty(Plan(
        Worlds.Region(Some.East, 8, 0, Worlds.Runs(Some.East, 8), Worlds.Waits(Some.East, 4, 1, Some.East)),
        Worlds.Region(Some.West, 8, 0, Worlds.Runs(Some.West, 8, 1, false, Some.West))).Moves);

    [Fact]
    public void Long_work_moves_to_where_it_costs_less()
    {
        var move = Assert.Single(Plan(
            Worlds.Region(Some.East, "H100", 8, 0, 12, Worlds.Runs(Some.East, 8)),
            Worlds.Region(Some.West, "H100", 8, 8, 2)).Moves);
        Assert.Equal((Some.West, 8), (move.To, move.Pieces));
        Assert.Equal("H100 costs 2.00 USD per hour in eu-west, H100 12.00 in us-east", move.Reason);
    }

    [Fact]
    public void A_move_that_loses_more_than_it_gains_is_not_made()
    {
        var losing = Worlds.Runs(Some.East, 8) with { Lost = TimeSpan.FromDays(3) };
        Assert.Empty(Plan(
            Worlds.Region(Some.East, 8, 0, losing, Worlds.Waits(Some.East, 4, 1, Some.East)), Worlds.Region(Some.West, 8, 8)).Moves);
    }

    [Fact]
    public void The_limit_of_moves_holds_and_the_best_are_made()
    {
        var draft = Write(
            2,
            Worlds.Region(Some.East, 8, 0, Worlds.Runs(Some.East, 8), Worlds.Waits(Some.East, 8, 1, Some.East)),
            Worlds.Region(Some.West, 8, 8));
        Assert.Equal(2, draft.Moves.Sum(move => move.Pieces));
        Assert.Empty(Write(0, Worlds.Region(Some.East, 8, 0, Worlds.Runs(Some.East, 8), Worlds.Waits(Some.East, 8, 1, Some.East)), Worlds.Region(Some.West, 8, 8)).Moves);
    }

    /// <summary>One GPU is free in the world: what goes there first leaves room for the next.</summary>
    [Fact]
    public void Moves_that_need_each_others_room_come_in_rounds()
    {
        var draft = Plan(
            Worlds.Region(Some.East, 4, 0, Worlds.Runs(Some.East, 4, 1, true, Some.East, Some.West), Worlds.Waits(Some.East, 4, 1, Some.East)),
            Worlds.Region(Some.West, 4, 0, Worlds.Runs(Some.West, 4, 1, true, Some.West, Worlds.South)),
            Worlds.Region(Worlds.South, 4, 4));
        Assert.Equal([1, 2], draft.Moves.Select(move => move.Round).Distinct());
        Assert.All(draft.Moves, move => Assert.Equal(move.Round == 1 ? Worlds.South : Some.West, move.To));
    }

    [Fact]
    public void The_same_reports_and_seed_give_the_same_plan()
    {
        WorldReport[] reports =
        [
            Worlds.Region(Some.East, 64, 0, Worlds.Runs(Some.East, 30), Worlds.Runs(Some.East, 17, 2), Worlds.Waits(Some.East, 20, 1, Some.East)),
            Worlds.Region(Some.West, 64, 20, Worlds.Runs(Some.West, 44)),
            Worlds.Region(Worlds.South, 32, 9, Worlds.Runs(Worlds.South, 23)),
        ];
        Assert.Equal(Plan(reports).Moves.AsEnumerable(), Plan(reports).Moves.AsEnumerable());
    }

    /// <summary>A million waiting tasks and a thousand classes take no longer than the search itself.</summary>
    [Fact]
    public void A_large_world_stands_in_few_rows()
    {
        var regions = Enumerable.Range(0, 50).Select(
            n => new RegionId(FormattableString.Invariant($"r{n:00}"))).ToArray();
        var reports = regions.Select((region, n) => Worlds.Region(
            region,
            1600,
            n % 2 == 0 ? 0 : 800,
            [
                .. Enumerable.Range(1, 20).Select(size => Worlds.Runs(region, n % 2 == 0 ? 7 : 3, size, true, regions)),
                Worlds.Waits(region, 20_000, 1, region),
            ]));
        var picture = new WorldPicture([.. reports], 2);
        Assert.InRange(picture.Rows.Count, 1000, 4000);
        Assert.Equal(50, picture.Pools.Count);
    }

    private static PlanDraft Plan(params WorldReport[] reports) => Write(1000, reports);

    private static PlanDraft Write(int most, params WorldReport[] reports)
    {
        var search = new PlanSearch(new WorldPicture([.. reports], 2), 1);
        while (search.Step())
        {
            // Each step is short; the coordinator answers others between them.
        }

        return PlanWriter.Write(search, 2, most);
    }
}
