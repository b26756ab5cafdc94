using Lepton.Model;

namespace Lepton.Simulation.Checkers;

/// <summary>No region stores a share that its giver has not stored first, or gives more than it has.</summary>
internal sealed class SharesAddUp(IWorldView world)
{
    private readonly Dictionary<(FleetQuotaKey, RegionId From, RegionId To), long> _given = [];
    private readonly Dictionary<(RegionId, string Queue, string Kind), List<(TimeSpan At, long Net)>> _gained = [];

    /// <summary>The most that a region has had beyond its first share since a time; negative if it had less.</summary>
    public long MostGained(RegionId region, string queue, string kind, TimeSpan since)
    {
        var changes = _gained.GetValueOrDefault((region, queue, kind), []);
        return changes.Where(one => one.At >= since).Append(changes.FindLast(one => one.At < since))
            .Max(one => one.Net);
    }

    public void Written(RegionRow row)
    {
        // A restored row may have lost the transfers of a quota.
        foreach (var ((region, queue, kind), changes) in _gained)
        {
            var isKept = row.ShareTransfers.OrEmpty().Any(one => (one.Quota.Queue, one.Quota.Kind) == (queue, kind));
            if (region == row.Region && !isKept && changes[^1].Net != 0) changes.Add((world.Now, 0));
        }

        foreach (var same in row.ShareTransfers.OrEmpty().GroupBy(transfer => transfer.Quota))
        {
            var (quota, net) = (same.Key, same.Sum(one => one.To == row.Region ? one.Amount : -one.Amount));
            var first = world.Queues.First(one => one.Name == quota.Queue).Quotas.First(one => one.Kind == quota.Kind);
            _gained.TryAdd((row.Region, quota.Queue, quota.Kind), []);
            var changes = _gained[(row.Region, quota.Queue, quota.Kind)];
            if (changes.Count == 0 || changes[^1].Net != net) changes.Add((world.Now, net));
            foreach (var transfer in same)
            {
                var key = (quota, transfer.From, transfer.To);
                if (transfer.Amount <= _given.GetValueOrDefault(key)) continue;
                _given[key] = transfer.Amount;
                if (transfer.From == row.Region && first.Nominal + net >= 0) continue;
                var text = $"{row.Region} counts {transfer.Amount} of {quota.Kind} of queue {quota.Queue} as given by "
                    + $"{transfer.From}, which has not had or not stored that.";
                world.Violate(Rules.SharesAddUp, text, row.Region.Value);
            }
        }
    }
}
