using Lepton.Model;

namespace Lepton.Simulation.Checkers;

/// <summary>No region stores a share that its giver has not stored first, except the heir of a lost region.</summary>
internal sealed class SharesAddUp(IWorldView world)
{
    private readonly Dictionary<(FleetQuotaKey Quota, RegionId From, RegionId To), long> _given = [];
    private readonly Dictionary<(FleetQuotaKey Quota, RegionId From, RegionId To), long> _storedByGiver = [];
    private readonly Dictionary<RegionId, TimeSpan> _uncoveredUntil = [];

    /// <summary>
    /// Whether the fleet may have given away the shares of work that a region has ordered at a time. That is so before
    /// they were inherited, and while a restored store lacks its transfers.
    /// </summary>
    public bool IsUncovered(RegionId region, TimeSpan orderedAt) =>
        _uncoveredUntil.TryGetValue(region, out var until) && orderedAt <= until;

    public void Written(RegionRow row)
    {
        var stored = row.ShareTransfers.OrEmpty().ToDictionary(one => (one.Quota, one.From, one.To), one => one.Amount);
        var hasForgotten = _storedByGiver
            .Any(one => one.Key.From == row.Region && stored.GetValueOrDefault(one.Key) < one.Value);
        if (hasForgotten || IsUncovered(row.Region, TimeSpan.MaxValue))
        {
            _uncoveredUntil[row.Region] = hasForgotten ? TimeSpan.MaxValue : world.Now;
        }

        foreach (var (key, amount) in stored)
        {
            var (quota, from, _) = key;
            if (from == row.Region) _storedByGiver[key] = Math.Max(amount, _storedByGiver.GetValueOrDefault(key));
            if (amount <= _given.GetValueOrDefault(key)) continue;
            _given[key] = amount;
            if (from == row.Region) continue;
            if (Holds(row.Region, from))
            {
                if (!IsUncovered(from, world.Now)) _uncoveredUntil[from] = world.Now;
                continue;
            }

            var text = $"{row.Region} counts {amount} of {quota.Kind} of queue {quota.Queue} as given by {from}, "
                + "which has not stored that.";
            world.Violate(Rules.SharesAddUp, text, row.Region.Value);
        }
    }

    private bool Holds(RegionId holder, RegionId home) => world.Regions.Any(region =>
        world.Read(region, SeatRow.KeyOf(region))?.Value.Row is SeatRow seat && seat.Held.Of(home)?.Holder == holder);
}
