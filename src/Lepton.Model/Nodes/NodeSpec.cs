using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>A machine as its agent declares it.</summary>
[GenerateSerializer, Immutable, Alias("NodeSpec")]
public sealed record NodeSpec(
    [property: Id(0)] Capacity Capacity,
    [property: Id(1)] ImmutableArray<Device> Devices,
    [property: Id(2)] ImmutableSortedDictionary<string, string> Labels,
    [property: Id(3)] string AgentVersion)
{
    /// <summary>Version of the driver of its devices; null: no driver, or it cannot say.</summary>
    [Id(4)] public string? DriverVersion { get; init; }

    /// <summary>Highest CUDA version that the driver supports.</summary>
    [Id(5)] public string? CudaVersion { get; init; }

    /// <summary>What it really enforces between tasks.</summary>
    [Id(6)] public IsolationAbilities Isolation { get; init; }

    /// <summary>Why no devices are told although some were looked for; null when there is nothing to say.</summary>
    [Id(7)] public string? DevicesFault { get; init; }

    /// <summary>What keeps tasks away that do not tolerate it; sorted, each once.</summary>
    [Id(8)] public ImmutableArray<Taint> Taints { get; init; } = [];

    /// <summary>Under which tasks on other machines reach it; null: its agent does not say.</summary>
    [Id(9)] public string? Address { get; init; }

    /// <summary>The first of <see cref="Ports"/> neighbouring ports that no other agent of the machine gives to gangs.</summary>
    [Id(10)] public int FirstPort { get; init; }

    [Id(11)] public int Ports { get; init; }

    /// <summary>What its agent has a command for.</summary>
    [Id(70)] public ImmutableArray<DeviceRepair> Repairs { get; init; } = [];

    /// <summary>What its agent can do, by name. Unset in a row that 0.1.0 has stored.</summary>
    [Id(80)] public ImmutableArray<string> Abilities { get; init; } = [];

    /// <summary>The only teams whose tasks it takes; empty: all.</summary>
    [Id(90)] public ImmutableArray<TenantId> Teams { get; init; } = [];

    [Id(91)] public TeamIsolation TeamIsolation { get; init; }

    /// <summary>The keys of the environments that it has built, sorted.</summary>
    [Id(100)] public ImmutableArray<string> Environments { get; init; } = [];

    /// <summary>The keys of the large inputs in its cache that were used last, sorted.</summary>
    [Id(210)] internal ImmutableArray<string> CachedInputs { get; init; } = [];

    /// <summary>The most that its input cache may hold; null if the agent does not say.</summary>
    [Id(1200)] internal long? CacheBytes { get; init; }

    /// <summary>Its provider may take it back after a short notice.</summary>
    [Id(220)] internal bool IsSpot { get; init; }

    /// <summary>When its agent preempts all tasks, because the node's end is near; null: it has no known end.</summary>
    [Id(690)] internal DateTimeOffset? DrainsAt { get; init; }

    /// <summary>How long a machine that is not rented yet will at least take work; null: it has no known end.</summary>
    [Id(691)] internal TimeSpan? UsableFor { get; init; }

    internal bool Takes(TenantId team) => Teams.IsDefaultOrEmpty || Teams.Contains(team);

    /// <summary>Equal by what they say: a spec that came over the wire shares no arrays with the one before.</summary>
    public bool Equals(NodeSpec? other) => ReferenceEquals(this, other) || (other is not null
        && (Capacity, AgentVersion, DriverVersion, CudaVersion, Isolation, DevicesFault)
            == (other.Capacity, other.AgentVersion, other.DriverVersion, other.CudaVersion, other.Isolation, other.DevicesFault)
        && (Address, FirstPort, Ports, IsSpot) == (other.Address, other.FirstPort, other.Ports, other.IsSpot)
        && (DrainsAt, UsableFor, CacheBytes) == (other.DrainsAt, other.UsableFor, other.CacheBytes)
        && Devices.AsSpan().SequenceEqual(other.Devices.AsSpan())
        && Repairs.AsSpan().SequenceEqual(other.Repairs.AsSpan())
        && Abilities.AsSpan().SequenceEqual(other.Abilities.AsSpan())
        && Environments.AsSpan().SequenceEqual(other.Environments.AsSpan())
        && CachedInputs.AsSpan().SequenceEqual(other.CachedInputs.AsSpan())
        && TeamIsolation == other.TeamIsolation && Teams.AsSpan().SequenceEqual(other.Teams.AsSpan())
        && Taints.AsSpan().SequenceEqual(other.Taints.AsSpan())
        && (Labels?.Count ?? 0) == (other.Labels?.Count ?? 0)
        && (Labels is null || other.Labels is null || Labels.SequenceEqual(other.Labels)));

    public override int GetHashCode() => HashCode.Combine(Capacity, AgentVersion, Devices.IsDefault ? 0 : Devices.Length);
}
