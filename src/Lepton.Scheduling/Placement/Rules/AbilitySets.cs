using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Scheduling.Placement.Rules;

/// <summary>The abilities of a region's nodes, as the region reports them to other regions.</summary>
internal static class AbilitySets
{
    /// <summary>
    /// With more sets than this, a summary has their union. The region then sends back a task that no node can run.
    /// </summary>
    public const int Limit = 16;

    /// <summary>The different lists of these nodes, less those that another list includes.</summary>
    public static ImmutableArray<ImmutableArray<string>> Of(IEnumerable<NodeEntry> nodes)
    {
        var lists = nodes.Where(node => node.Spec is not null).Select(node => Abilities.Of(node.Spec));
        var sets = new List<ImmutableArray<string>>();
        foreach (var list in lists)
        {
            if (sets.Exists(set => Abilities.Cover(set, list))) continue;
            if (sets.Count == Limit) return [[.. lists.SelectMany(each => each).Distinct()]];
            sets.RemoveAll(set => Abilities.Cover(list, set));
            sets.Add(list);
        }

        return [.. sets];
    }

    /// <summary>Whether two summaries report the same abilities.</summary>
    public static bool AreSame(RegionSummary one, RegionSummary other)
    {
        var (ones, others) = (one.NodeAbilities.OrEmpty(), other.NodeAbilities.OrEmpty());
        return one.Abilities.AsSpan().SequenceEqual(other.Abilities.AsSpan())
            && ones.SequenceEqual(others, static (a, b) => a.AsSpan().SequenceEqual(b.AsSpan()));
    }
}
