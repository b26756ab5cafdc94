using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Estimation;

namespace Lepton.Scheduling.Placement.Granting;

/// <summary>One way to fill a need for devices, with one model or any; a lower rank is preferred, equal ranks are equally good.</summary>
internal readonly record struct DeviceWay(DeviceAsk Ask, int Rank)
{
    /// <summary>Orders the ways of one rank by the time or cost of the work; lower is better.</summary>
    public int Tier { get; init; }

    public (int Rank, int Tier) Order => (Rank, Tier);

    /// <summary>The same way on one model.</summary>
    public DeviceWay Of(DeviceKind kind, string model) =>
        this with { Ask = Ask with { Kind = kind, Models = [model] } };

    /// <summary>The allocation of so many members. The way must name its model.</summary>
    public Allocation For(int members, int nodes) =>
        new(DeviceName.Of(Ask.Models[0], Ask.MigProfile), nodes, members * Workload.WidthOf(Ask));

    /// <summary>All ways of a demand, best first. The models of one ask are in order of preference.</summary>
    public static ImmutableArray<DeviceWay> Of(Demand demand)
    {
        var asks = demand.DeviceAsks();
        var most = asks.IsEmpty ? 0 : asks.Max(a => a.Models.IsDefaultOrEmpty ? 1 : a.Models.Length);
        var ways = new List<DeviceWay>();
        for (var i = 0; i < asks.Length; i++)
        {
            var rank = demand.Ordered ? i * most : 0;
            if (asks[i].Models.IsDefaultOrEmpty) ways.Add(new DeviceWay(asks[i], rank));
            else ways.AddRange(asks[i].Models.Select((model, at) => new DeviceWay(asks[i] with { Models = [model] }, rank + at)));
        }

        return [.. ways.OrderBy(w => w.Rank)];
    }
}
