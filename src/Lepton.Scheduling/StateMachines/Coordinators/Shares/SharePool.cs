using Lepton.Model;

namespace Lepton.Scheduling.StateMachines.Coordinators.Shares;

/// <summary>The shares of one guarantee, limit or budget in all regions of a plan, and where they are to be.</summary>
/// <remarks>All amounts are beyond the regions' floors, and listed by the regions' numbers.</remarks>
internal sealed class SharePool
{
    /// <param name="shares">Null for a region whose settings have no such share.</param>
    public SharePool(FleetQuotaKey key, ShareStatus?[] shares)
    {
        (Key, Shares, Targets) = (key, shares, new long[shares.Length]);
        Amounts = Array.ConvertAll(shares, share => share is null ? 0 : share.Amount - share.Floor);
        Sum = Left = Math.Max(0, Amounts.Sum());
    }

    public FleetQuotaKey Key { get; }

    public ShareStatus?[] Shares { get; }

    public long[] Amounts { get; }

    public long[] Targets { get; }

    public long Sum { get; }

    /// <summary>The total has changed, and some region uses more than its share. Nothing starts on it then.</summary>
    public bool IsExceeded =>
        Shares.Any(one => one?.IsUnsettled == true) && Shares.Any(one => one?.IsExceeded == true);

    /// <summary>What no region is to get so far.</summary>
    public long Left { get; private set; }

    /// <summary>The part of a use beyond a region's floor. A region without the limit needs none.</summary>
    public long Beyond(int region, long use) => Shares[region] is { } share ? Math.Max(0, use - share.Floor)
        : Key.Role == ShareRole.Limit ? 0 : use;

    /// <summary>What a region could give away now.</summary>
    public long Unused(int region) => Math.Min(Amounts[region], Shares[region]?.Unused ?? 0);

    /// <summary>Raises the targets as far as the pool lasts. Regions first keep what they have.</summary>
    /// <param name="more">What each region lacks. It is lowered by what the region gets.</param>
    public void Cover(long[] more)
    {
        foreach (var keeps in (ReadOnlySpan<bool>)[true, false])
        {
            for (var region = 0; region < more.Length && Left > 0; region++)
            {
                var amount = Math.Min(more[region], keeps ? Math.Min(Left, Amounts[region] - Targets[region]) : Left);
                if (amount <= 0 || Shares[region] is null) continue;
                Targets[region] += amount;
                (more[region], Left) = (more[region] - amount, Left - amount);
            }
        }
    }

    public void RaiseTo(Func<int, long> target) => Cover([.. Targets.Select((has, region) => target(region) - has)]);

    /// <summary>The steps towards the targets that the givers can take now.</summary>
    public IEnumerable<(int From, int To, long Amount)> Moves()
    {
        var lacking = Targets.Select((target, region) => target - Amounts[region]).ToArray();
        for (int from = 0, to = 0; from < lacking.Length; from++)
        {
            for (var spare = Math.Min(-lacking[from], Unused(from)); spare > 0 && to < lacking.Length;)
            {
                var amount = Math.Min(spare, lacking[to]);
                if (amount > 0) yield return (from, to, amount);
                if (amount > 0) (spare, lacking[to]) = (spare - amount, lacking[to] - amount);
                else to++;
            }
        }
    }
}
