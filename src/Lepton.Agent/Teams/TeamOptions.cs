using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Agent.Teams;

/// <summary>What the agent's command line says of teams.</summary>
internal sealed record TeamOptions
{
    /// <summary>The only teams whose tasks it takes; empty: all.</summary>
    public ImmutableArray<TenantId> Only { get; init; } = [];

    /// <summary>Null: it depends on whether the region has sign-in, and on what the agent can do.</summary>
    public TeamIsolation? Isolation { get; init; }

    /// <summary>Null: no file was given.</summary>
    public TeamUsersFile? Users { get; init; }
}
