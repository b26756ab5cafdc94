using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Annealing.Worlds;

namespace Lepton.Scheduling.Coordinating;

/// <summary>The pool of each row of a picture while moves are tried, and the objective there.</summary>
internal sealed class PlanLayout
{
    private readonly WorldPicture _picture;
    private WorldEnergy _energy;

    /// <summary>Waiting work begins in its best pool, because it needs no plan to get there.</summary>
    public PlanLayout(WorldPicture picture)
    {
        (_picture, Gangs) = (picture, new GangWaits(picture));
        _energy = new WorldSystem(picture.Model).Cut(new int[picture.Pools.Count], 1)[0];
        foreach (var row in Rows.Where(row => picture.Rows[row].Waits))
        {
            var best = Enumerable.Range(0, picture.Pools.Count).MinBy(pool => Delta(row, pool));
            if (Delta(row, best) < 0) Shift(row, best);
        }

        Before = Loads();
    }

    public ImmutableArray<PoolLoad> Before { get; }

    public GangWaits Gangs { get; }

    public IEnumerable<int> Rows => Enumerable.Range(0, _picture.Rows.Count);

    public int PoolOf(int row) => _energy.NodeOf(row);

    public void Shift(int row, int to)
    {
        Gangs.Shift(row, PoolOf(row), to);
        _energy.Shift(row, to, 0);
    }

    /// <summary>How much a shift lowers the objective, apart from the cost of the move itself.</summary>
    public double Gain(int row, int to) => Delta(row, to) is var delta && double.IsFinite(delta)
        ? _picture.TollOf(row, to) - _picture.TollOf(row, PoolOf(row)) - delta + Gangs.Gain(row, PoolOf(row), to)
        : double.NegativeInfinity;

    /// <summary>What a row leaves behind serves later moves only if nothing waits for it.</summary>
    public long Freed(int row) => Before[_picture.Rows[row].Home].WaitingMilli == 0 ? _picture.Rows[row].Milli : 0;

    public ObjectiveTerms Terms()
    {
        var terms = WorldAudit.Terms(_picture.Model, [.. Rows.Select(PoolOf)]);
        var moves = Rows.Sum(row => _picture.CostOf(row, PoolOf(row)));
        return new(terms.Completion, terms.Waiting + Gangs.Total, terms.Utilisation, terms.Money, moves);
    }

    /// <summary>What is in a pool and does not fit waits.</summary>
    public ImmutableArray<PoolLoad> Loads()
    {
        var demand = new long[_picture.Pools.Count];
        foreach (var row in Rows) demand[PoolOf(row)] += _picture.Rows[row].Milli;
        return
        [
            .. _picture.Pools.Select((pool, number) => new PoolLoad(
                pool.Region,
                pool.Report.Devices,
                pool.Report.Milli,
                Math.Min(demand[number], pool.Report.Milli),
                Math.Max(0, demand[number] - pool.Report.Milli))),
        ];
    }

    private double Delta(int row, int to) => _energy.ShiftDelta(row, to, double.MaxValue);
}
