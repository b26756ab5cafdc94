namespace Lepton.Scheduling.Coordinating;

/// <summary>Selects the moves of a search that find free capacity one after the other, and that pay.</summary>
/// <remarks>Cost: O(moves² + rows × pools).</remarks>
/// <param name="margin">What a move must gain, as a multiple of its cost.</param>
/// <param name="most">Pieces that may move.</param>
internal sealed class MoveSelection(WorldPicture picture, double margin, int most)
{
    /// <summary>The search for chains ends after so many that did not pay.</summary>
    private const int FailedChains = 16;

    private const int MostSwaps = 64;

    private readonly PlanLayout _layout = new(picture);
    private readonly long[] _free = [.. picture.Pools.Select(pool => pool.Report.OpenMilli)];
    private readonly List<(int Row, int To)> _moves = [];
    private int _pieces;
    private double _net;

    /// <summary>The pairs of rows that take each other's place, after all other moves.</summary>
    public List<(int One, int Other)> Swaps { get; } = [];

    /// <param name="best">The pool that the search has found for each row.</param>
    public List<(int Row, int To)> Select(int[] best)
    {
        var open = Unmoved().Where(row => best[row] != picture.Rows[row].Home).Select(row => (row, best[row])).ToList();
        while (Best(open) is { } next)
        {
            Take(next);
            open.Remove(next);
        }

        // A move that loses stays only if a later one needs the capacity that it frees.
        foreach (var move in Enumerable.Reverse(_moves))
        {
            var home = picture.Rows[move.Row].Home;
            if (Net((move.Row, home)) >= 0 && _free[home] >= _layout.Freed(move.Row)) Undo(move);
        }

        if (_net <= 0) _moves.ToList().ForEach(Undo);

        // The search may have meant a row for an exchange between full pools, which comes last.
        foreach (var row in Unmoved().OrderByDescending(row => BestOf(row) is { } move ? Net(move) : 0))
        {
            if (BestOf(row) is { } move && Net(move) > 0) Take(move);
        }

        AddChains();
        foreach (var pool in _layout.Gangs.Blocked.ToList()) Clear(pool);
        var moves = _moves.ToList();
        AddSwaps(best);
        return moves;
    }

    /// <summary>Finds a partner for each row that the search has meant for a full pool.</summary>
    private void AddSwaps(int[] best)
    {
        var open = Unmoved().Where(row => picture.Rows[row].Pieces == 1).ToList();
        foreach (var one in open.Where(row => best[row] != picture.Rows[row].Home).Take(MostSwaps).ToList())
        {
            var (row, to, before) = (picture.Rows[one], best[one], _net);
            if (!open.Contains(one) || _pieces + 2 > most || !double.IsFinite(Net((one, to)))) continue;
            if (picture.Pools[to].Region == picture.Pools[row.Home].Region) continue;
            var (least, largest) = (row.Milli - Math.Max(0, _free[to]), row.Milli + Math.Max(0, _free[row.Home]));
            Take((one, to));
            var (other, net) = open.Where(each => picture.Rows[each].Home == to)
                .Where(each => picture.Rows[each].Milli >= least && picture.Rows[each].Milli <= largest)
                .Select(each => (each, Net: Net((each, row.Home))))
                .DefaultIfEmpty((each: 0, Net: double.NegativeInfinity)).MaxBy(each => each.Net);
            if (_net + net <= before)
            {
                Undo((one, to));
                continue;
            }

            Take((other, row.Home));
            open.RemoveAll(each => each == one || each == other);
            Swaps.Add((one, other));
        }
    }

    /// <summary>Tries moves into full pools, each after the cheapest moves that free enough there.</summary>
    private void AddChains()
    {
        var wishes = from row in Unmoved()
                     from to in Enumerable.Range(0, _free.Length)
                     where _layout.Before[to].WaitingMilli == 0 && picture.Rows[row].Milli > _free[to]
                     let net = Net((row, to))
                     where net > 0
                     orderby net descending
                     select (Row: row, To: to);
        var failed = 0;
        foreach (var wish in wishes.TakeWhile(_ => failed < FailedChains))
        {
            var (row, kept, net) = (picture.Rows[wish.Row], _moves.Count, _net);
            if (_layout.PoolOf(wish.Row) != row.Home) continue;
            var leaving = Unmoved().Where(one => picture.Rows[one].Home == wish.To).Select(BestOf).OfType<(int, int)>();
            while (row.Milli > _free[wish.To] && Best(leaving) is { } move) Take(move);
            if (Best([wish]) is not null) Take(wish);
            if (_net > net) continue;
            failed++;
            while (_moves.Count > kept) Undo(_moves[^1]);
        }
    }

    /// <summary>Moves the longest work out of a pool as far as that pays, since a gang may need all to leave.</summary>
    private void Clear(int pool)
    {
        var (kept, highest) = (_moves.Count, _net);
        var rows = Unmoved().Where(row => picture.Rows[row].Home == pool);
        foreach (var row in rows.OrderByDescending(row => picture.Rows[row].Work!.Left))
        {
            if (BestOf(row) is { } move) Take(move);
            if (_net > highest) (kept, highest) = (_moves.Count, _net);
        }

        while (_moves.Count > kept) Undo(_moves[^1]);
    }

    private IEnumerable<int> Unmoved() =>
        _layout.Rows.Where(row => picture.Rows[row].IsMovable && _layout.PoolOf(row) == picture.Rows[row].Home);

    private (int Row, int To)? BestOf(int row) => Best(Enumerable.Range(0, _free.Length).Select(to => (row, to)));

    private (int Row, int To)? Best(IEnumerable<(int Row, int To)> moves)
    {
        var (best, highest) = (((int, int)?)null, double.NegativeInfinity);
        foreach (var move in moves)
        {
            var row = picture.Rows[move.Row];
            if (move.To == row.Home || row.Milli > _free[move.To] || _pieces + row.Pieces > most) continue;
            if (Net(move) / row.Pieces is var net && net > highest) (best, highest) = (move, net);
        }

        return best;
    }

    private double Net((int Row, int To) move) => _layout.Gain(move.Row, move.To)
        - (margin * (picture.CostOf(move.Row, move.To) - picture.CostOf(move.Row, _layout.PoolOf(move.Row))));

    private void Take((int Row, int To) move)
    {
        Count(move, move.To, 1);
        _moves.Add(move);
    }

    private void Undo((int Row, int To) move)
    {
        Count(move, picture.Rows[move.Row].Home, -1);
        _moves.Remove(move);
    }

    private void Count((int Row, int To) move, int pool, int sign)
    {
        var row = picture.Rows[move.Row];
        _net += Net((move.Row, pool));
        _layout.Shift(move.Row, pool);
        _free[move.To] -= sign * row.Milli;
        _free[row.Home] += sign * _layout.Freed(move.Row);
        _pieces += sign * row.Pieces;
    }
}
