using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling;

namespace Lepton.Simulation.World;

/// <summary>The release of a simulated agent: its version, and what it can really do.</summary>
internal sealed record AgentRelease(string Version, ImmutableArray<string> Abilities)
{
    public static readonly AgentRelease Current = new("sim", TaskNeeds.AllOfAgents);

    /// <summary>The first release, which reports no abilities and has none.</summary>
    private static readonly AgentRelease First = new("0.1.0", []);

    /// <summary>Agents of 0.1.0 stop every task at the end of its lease.</summary>
    public bool CanPause => Version != First.Version;

    /// <summary>The first release, or one that lacks a single ability.</summary>
    public static AgentRelease DrawOlder(ref SeedStream chance) => chance.Chance(0.5)
        ? First
        : new("older", Current.Abilities.RemoveAt(chance.Next(Current.Abilities.Length)));
}
