using System.Collections.Immutable;

namespace Lepton.Model;

/// <summary>Compares what a node or a region can do with what a task needs.</summary>
internal static class Abilities
{
    /// <summary>The abilities of a node's agent. A node that has not reported yet has none.</summary>
    public static ImmutableArray<string> Of(NodeSpec? node) => node?.Abilities.OrEmpty() ?? [];

    /// <summary>Whether every need is among the abilities. Allocates nothing.</summary>
    /// <param name="team">The task's team, for volumes that only some teams have.</param>
    public static bool Cover(ImmutableArray<string> abilities, ImmutableArray<string> needs, TenantId? team = null)
    {
        foreach (var need in needs)
        {
            if (abilities.AsSpan().Contains(need)) continue;
            if (team is not { } own || !VolumeAbilities.HaveFor(abilities, need, own)) return false;
        }

        return true;
    }

    /// <summary>The needs that are not among the abilities.</summary>
    public static ImmutableArray<string> Lacking(
        ImmutableArray<string> abilities, ImmutableArray<string> needs, TenantId? team = null) =>
        Cover(abilities, needs, team) ? [] : [.. needs.Distinct().Where(need => !Cover(abilities, [need], team))];
}
