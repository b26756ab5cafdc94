using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Placement.Rules;

namespace Lepton.Scheduling.Explaining;

/// <summary>Names the abilities that a node or a region lacks, and the remedy.</summary>
internal static class AbilityWording
{
    private const string MarkVolume = "ask an operator to mark a volume with the agent's `--checkpoint-volume NAME`";

    /// <summary>For example <c>the abilities files, secrets</c>, or <c>the volume data</c>.</summary>
    public static string Names(ImmutableArray<string> abilities) => AreVolumes(abilities)
        ? $"{string.Join(" and ", abilities.Select(VolumeAbilities.Described))} for the task's team"
        : abilities is [Ability.SharedCheckpoints] ? "a volume for shared checkpoints"
        : $"the {(abilities.Length == 1 ? "ability" : "abilities")} {string.Join(", ", abilities)}";

    public static string Miss(AbilityNeeds needs, NodeEntry node) => node.Spec is null
        ? "the agent has not reported its abilities"
        : $"the agent lacks {Names(needs.LackingIn(Abilities.Of(node.Spec)))}";

    /// <summary>The remedy for a node that lacks nothing but abilities.</summary>
    public static string Help(AbilityNeeds needs, NodeEntry node) =>
        needs.LackingIn(Abilities.Of(node.Spec)) is var lacking && AreVolumes(lacking)
            ? $"check the name, or ask an operator to start an agent with --volume for {Names(lacking)}"
            : lacking.Contains(Ability.SharedCheckpoints) ? MarkVolume
            : ToolOf(lacking) is { } tool
            ? $"install {tool} on {node.Id}, on the PATH of its agent, and restart the agent"
            : $"upgrade the agent of {node.Id}, or start an agent with {Names(needs.OfAgent)}";

    private static bool AreVolumes(ImmutableArray<string> lacking) =>
        !lacking.IsEmpty && lacking.All(need => VolumeAbilities.Described(need) is not null);

    /// <summary>The program that an agent lacks, if that is all that it lacks.</summary>
    private static string? ToolOf(ImmutableArray<string> lacking) => lacking switch
    {
        [Ability.SetupUv] => "uv",
        [Ability.SetupMicromamba] => "micromamba",
        _ => null,
    };

    /// <summary>Why another region cannot run the task, or null if it has the abilities.</summary>
    public static Verdict? Against(AbilityNeeds needs, RegionSummary region)
    {
        if (needs.AreMetIn(region)) return null;
        if (Abilities.Lacking(region.Abilities, needs.OfSilo) is { IsEmpty: false } unknown)
        {
            return new(
                PendingReason.Unsatisfiable,
                $"the silo of {region.Region} lacks {Names(unknown)}",
                $"upgrade the silo of {region.Region}, then its agents");
        }

        var fewest = region.NodeAbilities.Select(needs.LackingIn).MinBy(set => set.Length);
        return new(
            PendingReason.Unsatisfiable,
            $"no agent of {region.Region} can run the task; the nearest lacks {Names(fewest)}",
            AreVolumes(fewest) ? $"start an agent in {region.Region} with --volume for {Names(fewest)}"
            : fewest.Contains(Ability.SharedCheckpoints) ? MarkVolume
            : ToolOf(fewest) is { } tool
                ? $"install {tool} on the nodes of {region.Region}, and restart their agents"
                : $"upgrade the agents of {region.Region}, or start one there with {Names(needs.OfAgent)}");
    }
}
