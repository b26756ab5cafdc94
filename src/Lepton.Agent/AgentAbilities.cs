using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Agent;

/// <summary>The abilities that this agent reports. It gets only tasks whose needs are all in this list.</summary>
internal static class AgentAbilities
{
    public static ImmutableArray<string> All { get; } =
    [
        Ability.Apptainer,
        Ability.EntryPoint,
        Ability.Prefetch,
        Ability.SetupMicromamba,
        Ability.SetupUv,
        Ability.Volumes,
        .. Ability.OfEveryAgent,
    ];

    /// <summary>The guard replaces a pod's entry point, and Kubernetes does not tell what that was.</summary>
    public static ImmutableArray<string> OfPods { get; } = All.Remove(Ability.EntryPoint).Remove(Ability.Apptainer);

    /// <summary>Without those whose program the machine lacks.</summary>
    public static ImmutableArray<string> With(Func<string, bool> hasProgram) => All.RemoveAll(ability =>
        (ability == Ability.Apptainer && !hasProgram(TaskImages.Apptainer))
        || (ability == Ability.SetupUv && !hasProgram("uv"))
        || (ability == Ability.SetupMicromamba && !hasProgram("micromamba")));
}
