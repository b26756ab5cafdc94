using Lepton.Model;

namespace Lepton.Scheduling.Placement;

/// <summary>The equal members of a gang, as placement sees them.</summary>
internal sealed record RoleShape(TaskShape Shape, TaskRange Ranks, string Name)
{
    /// <summary>So many combinations of the roles' models or machine types are tried.</summary>
    private const int MostCombinations = 256;

    public int Count => Ranks.Count;

    /// <summary>Roles with larger members are placed first.</summary>
    public (long DeviceMilli, long MilliCpu, long MemoryBytes) Size =>
        (Peer.DeviceMilli(Shape.Demand), Shape.Demand.Capacity.MilliCpu, Shape.Demand.Capacity.MemoryBytes);

    /// <summary>Lists the ways to take one choice for each role. Earlier choices come first.</summary>
    public static IEnumerable<T[]> Combinations<T>(RoleShape[] roles, Func<RoleShape, IEnumerable<T>> choicesOf)
    {
        IEnumerable<T[]> all = [[]];
        foreach (var choices in roles.Select(role => choicesOf(role).ToList()))
        {
            if (choices.Count == 0) return [];
            all = all.SelectMany(_ => choices, T[] (before, choice) => [.. before, choice]);
        }

        return all.Take(MostCombinations);
    }
}
