using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Agent;

/// <summary>The abilities that this agent reports. It gets only tasks whose needs are all in this list.</summary>
internal static class AgentAbilities
{
    public static ImmutableArray<string> All { get; } =
    [
        Ability.DisconnectPause,
        Ability.DisconnectRun,
        Ability.Files,
        Ability.FirstIndex,
        Ability.GangAddress,
        Ability.Script,
        Ability.Secrets,
    ];
}
