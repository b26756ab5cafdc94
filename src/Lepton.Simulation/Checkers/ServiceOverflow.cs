using Lepton.Model;
using Lepton.Simulation.World;

namespace Lepton.Simulation.Checkers;

/// <summary>A service is not short of replicas for long while one of its regions could start one.</summary>
/// <remarks>One region gets more demand than its free cores hold, or in other worlds than its <c>max</c>.</remarks>
internal sealed class ServiceOverflow(VirtualWorld world, ServiceUsers users)
{
    private const int MostReplicas = 24, Excess = 3;

    public static readonly TimeSpan Bound = TimeSpan.FromMinutes(3);

    private readonly ServiceSettling _settling = new(world, users);
    private readonly ServiceId _service = users.Services[0];
    private int _demand;

    public void Begin()
    {
        if (RowIn(world.Silos[0].Region)?.Definition.Regions is not [var first, _, ..]) return;
        var row = RowIn(first)!;
        if (!IsCurrent(row)) return;
        var max = world.Seed % 2 == 0 ? MostReplicas : 2;
        _demand = Math.Min(max, row.Replicas.Length + PlacesIn(first, row)) + Excess;
        users.Overload(_service, first, max, _demand);
    }

    /// <summary>Returns what is missing, or null if the demand is served as far as it can be.</summary>
    public string? Shortage()
    {
        if (_demand == 0) return null;
        var rows = world.Silos.Select(silo => (silo.Region, Row: RowIn(silo.Region)!)).ToList();
        if (!users.IsAtRest || rows.Exists(one => one.Row.Definition.Rules.Limit != 1)) return "a change is unknown";
        var serving = rows.Sum(one => one.Row.Replicas.Count(_settling.Serves));
        var free = rows.Find(one => IsCurrent(one.Row) && PlacesIn(one.Region, one.Row) > 0
            && one.Row.Replicas.Count(_settling.Serves) < one.Row.Definition.Rules.Max);
        return serving >= _demand || free.Row is null
            ? null
            : $"{_service} has {serving} of {_demand} replicas, and {free.Region} could start another";
    }

    /// <summary>A region whose update waits for a full one may still run a revision that cannot serve.</summary>
    private static bool IsCurrent(ServiceRow row) => row.Revision == row.Definition.Current;

    private int PlacesIn(RegionId region, ServiceRow row) =>
        _settling.Places(region, row.Definition.Find(row.Revision)!.Spec.TaskCount);

    private ServiceRow? RowIn(RegionId region) =>
        world.SiloOf(region).Disk.Read(ServiceRow.KeyOf(_service))?.Value.Row as ServiceRow;
}
