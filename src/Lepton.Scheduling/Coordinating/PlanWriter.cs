using System.Collections.Immutable;
using System.Globalization;
using Lepton.Model;

namespace Lepton.Scheduling.Coordinating;

/// <summary>What a search has found, as moves that can be carried out one after the other.</summary>
/// <param name="Moves">None: nothing is worth moving.</param>
internal sealed record PlanDraft(
    ImmutableArray<PlanMove> Moves,
    ImmutableArray<PoolLoad> Before,
    ImmutableArray<PoolLoad> After,
    ObjectiveTerms Was,
    ObjectiveTerms Expected);

/// <summary>Orders the selected moves in rounds, and says what each gains and why.</summary>
internal static class PlanWriter
{
    /// <param name="margin">What a move must gain, as a multiple of its cost.</param>
    /// <param name="most">Pieces that may move.</param>
    public static PlanDraft Write(PlanSearch search, double margin, int most)
    {
        var picture = search.Picture;
        var layout = new PlanLayout(picture);
        var was = layout.Terms();
        var selection = new MoveSelection(picture, margin, most);
        var moves = InRounds(picture, layout, selection.Select(search.Best.ToArray()));
        var last = moves.Select(move => move.Round).DefaultIfEmpty().Max() + 1;
        foreach (var swap in selection.Swaps)
        {
            moves = moves.AddRange(Swap(picture, layout, swap, last, moves.Length + 1));
        }

        var after = layout.Terms();
        return after.Total < was.Total
            ? new PlanDraft(moves, layout.Before, layout.Loads(), was, after)
            : new PlanDraft([], layout.Before, layout.Before, was, was);
    }

    /// <summary>
    /// Moves begin when there is room for them, so that every state on the way is valid. What never gets room is left
    /// out.
    /// </summary>
    private static ImmutableArray<PlanMove> InRounds(
        WorldPicture picture, PlanLayout layout, List<(int Row, int To)> chosen)
    {
        var free = picture.Pools.Select(pool => pool.Report.OpenMilli).ToArray();
        var moves = new OrderedDictionary<(int Round, WorkCount Work, int To), PlanMove>();
        for (var round = 1; chosen.Count > 0; round++)
        {
            var left = new long[free.Length];
            var begun = chosen.RemoveAll(next =>
            {
                var row = picture.Rows[next.Row];
                if (free[next.To] < row.Milli) return false;
                free[next.To] -= row.Milli;
                left[row.Home] += layout.Freed(next.Row);
                var key = (round, row.Work!, next.To);
                var move = moves.GetValueOrDefault(key) ?? Describe(picture, layout, next, round);
                moves[key] = move with
                {
                    Pieces = move.Pieces + row.Pieces,
                    GainSeconds = move.GainSeconds + layout.Gain(next.Row, next.To),
                    CostSeconds = move.CostSeconds + picture.CostOf(next.Row, next.To),
                };
                layout.Shift(next.Row, next.To);
                return true;
            });
            if (begun == 0) break;
            for (var pool = 0; pool < free.Length; pool++) free[pool] += left[pool];
        }

        return [.. moves.Values];
    }

    /// <summary>Neither half of a swap gains by itself, so they share the gain.</summary>
    private static IEnumerable<PlanMove> Swap(
        WorldPicture picture, PlanLayout layout, (int One, int Other) rows, int round, int number)
    {
        var (halves, gain) = (new List<PlanMove>(), 0.0);
        foreach (var (row, partner) in ((int, int)[])[rows, (rows.Other, rows.One)])
        {
            var (to, speed) = (picture.Rows[partner].Home, picture.SpeedOf(row, picture.Rows[partner].Home));
            var reason = FormattableString.Invariant(
                $"a swap with work on {layout.Before[to].Devices}, where it runs {speed:0.0} times as fast");
            halves.Add(Describe(picture, layout, (row, to), round) with
            {
                Pieces = 1, CostSeconds = picture.CostOf(row, to), Swap = number, Reason = reason,
            });
            gain += layout.Gain(row, to);
            layout.Shift(row, to);
        }

        return halves.Select(half => half with { GainSeconds = gain / 2 });
    }

    private static PlanMove Describe(WorldPicture picture, PlanLayout layout, (int Row, int To) move, int round)
    {
        var (work, to) = (picture.Rows[move.Row].Work!, layout.Before[move.To]);
        var reason = Reason(picture, layout, move).ToString(CultureInfo.InvariantCulture);
        return new PlanMove(work.What, to.Region, 0, round, 0, 0, reason)
        {
            Forecast = new(to.Devices, work.Left, picture.SpeedOf(move.Row, move.To), work.OptimizesCost)
            {
                DataSeconds = work.DataSecondsTo(to.Region),
            },
        };
    }

    private static FormattableString Reason(WorldPicture picture, PlanLayout layout, (int Row, int To) move)
    {
        var (home, speed) = (picture.Rows[move.Row].Home, picture.SpeedOf(move.Row, move.To));
        var (from, to) = (layout.Before[home], layout.Before[move.To]);
        if (speed > 1.05) return $"it runs {speed:0.0} times as fast on {to.Devices} as on {from.Devices}";
        if (from.WaitingMilli > 0)
        {
            var (waiting, free) = (Amount(from.WaitingMilli, from), Amount(to.Milli - to.RunningMilli, to));
            return $"work waits for {waiting} in {from.Region}; {to.Region} has {free} free";
        }

        if (layout.Gangs.Gain(move.Row, home, move.To) > 0
            || layout.Gain(move.Row, move.To) <= picture.CostOf(move.Row, move.To))
        {
            return $"other work needs its {from.Devices} in {from.Region}";
        }

        var (here, there) = (picture.Pools[home].UsdPerHour, picture.Pools[move.To].UsdPerHour);
        if (there / speed < here)
        {
            var old = string.Create(CultureInfo.InvariantCulture, $"{from.Devices} {here:0.00##} in {from.Region}");
            return $"{to.Devices} costs {there:0.00##} USD per hour in {to.Region}, {old}";
        }

        if (speed > 1) return $"it runs slightly faster on {to.Devices} than on {from.Devices}";
        return $"utilisation in {from.Region} and {to.Region} comes closer to {picture.Goal.Target * 100:0}%";
    }

    private static string Amount(long milli, PoolLoad pool) => string.Create(
        CultureInfo.InvariantCulture,
        $"{milli / 1000.0:0.##} {(pool.Devices == WorkClass.Cpu ? "cpus" : pool.Devices)}");
}
