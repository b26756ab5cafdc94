using System.Collections.Immutable;
using System.Globalization;
using Lepton.Model;
using Lepton.Scheduling.Annealing.Worlds;

namespace Lepton.Scheduling.Coordinating;

/// <summary>
/// What a search has found, as moves that each pay for themselves and can be carried out one after the other.
/// </summary>
/// <param name="Moves">None: nothing is worth moving.</param>
internal sealed record PlanDraft(
    ImmutableArray<PlanMove> Moves, ImmutableArray<PoolLoad> Before, ImmutableArray<PoolLoad> After);

/// <summary>
/// Chooses among the moves of a search, the best first. Each must gain a multiple of what it costs, in the state that
/// the moves before it have left.
/// </summary>
/// <remarks>Cost: O(moves² + rows).</remarks>
internal static class PlanWriter
{
    /// <param name="margin">What a move must gain, as a multiple of its cost.</param>
    /// <param name="most">Pieces that may move.</param>
    public static PlanDraft Write(PlanSearch search, double margin, int most)
    {
        var picture = search.Picture;
        var system = new WorldSystem(picture.Model);
        var energy = system.Cut(new int[system.Nodes], 1)[0];
        var before = Loads(picture, ref energy);
        SendWaiting(picture, search.Best, ref energy);
        var chosen = Choose(picture, search.Best, ref energy, margin, most);
        var moves = InRounds(picture, before, chosen);
        SendWaiting(picture, search.Best, ref energy);
        return new PlanDraft(moves, before, Loads(picture, ref energy));
    }

    /// <summary>Waiting work goes where there is room by itself: that is no merit of a plan.</summary>
    private static void SendWaiting(WorldPicture picture, ReadOnlySpan<int> best, ref WorldEnergy energy)
    {
        for (var row = 0; row < picture.Rows.Count; row++)
        {
            if (!picture.Rows[row].Waits || best[row] == energy.NodeOf(row)) continue;
            var delta = energy.ShiftDelta(row, best[row], double.MaxValue);
            if (delta < 0) energy.Shift(row, best[row], delta);
        }
    }

    private static List<Chosen> Choose(
        WorldPicture picture, ReadOnlySpan<int> best, ref WorldEnergy energy, double margin, int most)
    {
        var open = new List<int>();
        for (var row = 0; row < picture.Rows.Count; row++)
        {
            var to = picture.Pools[best[row]].Region;
            if (picture.Rows[row].IsMovable && to != picture.Rows[row].Work!.What.Region) open.Add(row);
        }

        var chosen = new List<Chosen>();
        while (Best(picture, best, ref energy, margin, most, open) is { } next)
        {
            energy.Shift(next.Row, next.To, next.Delta);
            open.Remove(next.Row);
            most -= picture.Rows[next.Row].Pieces;
            chosen.Add(next);
        }

        return chosen;
    }

    private static Chosen? Best(
        WorldPicture picture, ReadOnlySpan<int> best, ref WorldEnergy energy, double margin, int most, List<int> open)
    {
        Chosen? found = null;
        var highest = 0.0;
        foreach (var row in open)
        {
            var (work, pieces) = (picture.Rows[row].Work!, picture.Rows[row].Pieces);
            if (pieces > most) continue;
            var delta = energy.ShiftDelta(row, best[row], double.MaxValue);
            if (double.IsInfinity(delta)) continue;
            var toll = picture.Model.Weights.MoveSeconds * picture.Model.Tasks[row].Tasks;
            var gain = toll - delta;
            var cost = picture.CostOf(work, pieces, picture.Pools[best[row]].Region);
            var net = (gain - (margin * cost)) / pieces;
            if (net <= highest) continue;
            (highest, found) = (net, new Chosen(row, best[row], delta, gain, cost));
        }

        return found;
    }

    /// <summary>
    /// Moves begin when there is room for them, so that every state on the way is valid. Room that a move leaves counts
    /// for later rounds only where nobody waits for it. What never gets room is left out.
    /// </summary>
    private static ImmutableArray<PlanMove> InRounds(
        WorldPicture picture, ImmutableArray<PoolLoad> loads, List<Chosen> chosen)
    {
        var free = picture.Pools.Select(pool => pool.Report.FreeMilli).ToArray();
        var moves = new SortedDictionary<(int Round, string What, RegionId To), PlanMove>();
        for (var round = 1; chosen.Count > 0; round++)
        {
            var left = new long[free.Length];
            var begun = chosen.RemoveAll(next =>
            {
                var row = picture.Rows[next.Row];
                if (free[next.To] < row.Milli) return false;
                free[next.To] -= row.Milli;
                if (loads[row.Home].WaitingMilli == 0) left[row.Home] += row.Milli;
                Add(moves, picture, loads, next, round);
                return true;
            });
            if (begun == 0) break;
            for (var pool = 0; pool < free.Length; pool++) free[pool] += left[pool];
        }

        return [.. moves.Values];
    }

    private static void Add(
        SortedDictionary<(int Round, string What, RegionId To), PlanMove> moves,
        WorldPicture picture,
        ImmutableArray<PoolLoad> loads,
        Chosen next,
        int round)
    {
        var row = picture.Rows[next.Row];
        var (what, to) = (row.Work!.What, picture.Pools[next.To].Region);
        var reason = Reason(loads[row.Home], loads[next.To], picture.Pools[row.Home], picture.Pools[next.To]);
        var move = moves.GetValueOrDefault((round, what.Key, to)) ?? new PlanMove(what, to, 0, round, 0, 0, reason);
        moves[(round, what.Key, to)] = move with
        {
            Pieces = move.Pieces + row.Pieces,
            GainSeconds = move.GainSeconds + next.Gain,
            CostSeconds = move.CostSeconds + next.Cost,
        };
    }

    private static string Reason(PoolLoad from, PoolLoad to, WorldPicture.Pool home, WorldPicture.Pool target)
    {
        if (from.WaitingMilli > 0)
        {
            var free = Math.Max(0, to.Milli - to.RunningMilli);
            return $"work waits for {Amount(from.WaitingMilli, from.Devices)} in {from.Region}; {to.Region} has {Amount(free, to.Devices)} free";
        }

        var (here, there) = (home.Report.UsdMicrosPerHour ?? 0, target.Report.UsdMicrosPerHour ?? 0);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{to.Devices} costs {there / 1e6:0.00##} USD per hour in {to.Region}, {from.Devices} {here / 1e6:0.00##} "
            + $"in {from.Region}");
    }

    private static string Amount(long milli, string devices) =>
        string.Create(
            CultureInfo.InvariantCulture, $"{milli / 1000.0:0.##} {(devices == WorkClass.Cpu ? "cpus" : devices)}");

    /// <summary>What is in each pool and does not fit waits.</summary>
    private static ImmutableArray<PoolLoad> Loads(WorldPicture picture, ref WorldEnergy energy)
    {
        var demand = new long[picture.Pools.Count];
        for (var row = 0; row < picture.Rows.Count; row++) demand[energy.NodeOf(row)] += picture.Rows[row].Milli;
        return
        [
            .. picture.Pools.Select((pool, number) => new PoolLoad(
                pool.Region,
                pool.Report.Devices,
                pool.Report.Milli,
                Math.Min(demand[number], pool.Report.Milli),
                Math.Max(0, demand[number] - pool.Report.Milli))),
        ];
    }

    /// <param name="Delta">Change of the energy, with the toll of the move.</param>
    private sealed record Chosen(int Row, int To, double Delta, double Gain, double Cost);
}
