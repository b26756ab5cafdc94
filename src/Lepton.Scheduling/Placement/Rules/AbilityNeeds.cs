using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Scheduling.Placement.Rules;

/// <summary>The abilities that a task needs of its agent, and of the silo of another region.</summary>
internal readonly struct AbilityNeeds(ImmutableArray<string> ofAgent, ImmutableArray<string> ofSilo)
{
    public static readonly AbilityNeeds None = new([], []);

    public ImmutableArray<string> OfAgent => ofAgent;

    /// <summary>The task's team, which decides about volumes; null: the default one.</summary>
    public TenantId? Team { get => field ?? TenantId.Default; init; }

    /// <summary>Includes <see cref="OfAgent"/>, but for the names of volumes.</summary>
    public ImmutableArray<string> OfSilo => ofSilo;

    public bool IsEmpty => ofSilo.IsEmpty;

    public static AbilityNeeds Of(TaskTemplate template) =>
        new(TaskNeeds.OfAgent(template), TaskNeeds.OfSilo(template));

    public bool AreMetBy(NodeEntry node) => ofAgent.IsEmpty || Abilities.Cover(Abilities.Of(node.Spec), ofAgent, Team);

    public ImmutableArray<string> LackingIn(ImmutableArray<string> abilities) =>
        Abilities.Lacking(abilities, ofAgent, Team);

    /// <summary>Whether the silo of a region and at least one of its nodes can run the task.</summary>
    public bool AreMetIn(RegionSummary region)
    {
        if (IsEmpty) return true;
        if (!Abilities.Cover(region.Abilities, ofSilo)) return false;
        if (region.NodeAbilities.IsDefaultOrEmpty) return true;
        foreach (var abilities in region.NodeAbilities)
        {
            if (Abilities.Cover(abilities, ofAgent, Team)) return true;
        }

        return false;
    }
}
