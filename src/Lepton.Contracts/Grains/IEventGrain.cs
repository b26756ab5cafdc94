using System.Collections.Immutable;
using Lepton.Model;
using Orleans;

namespace Lepton.Contracts;

/// <summary>What has happened in the region, newest first. Stateless; key 0.</summary>
public interface IEventGrain : IGrainWithIntegerKey
{
    /// <exception cref="ArgumentException">The cursor is none of this list.</exception>
    Task<EventPage> List(EventQuery query);
}

/// <summary>Which events to list.</summary>
[GenerateSerializer, Immutable, Alias("EventQuery")]
public sealed record EventQuery
{
    /// <summary>All must hold; keys are <see cref="TermKeys"/>.</summary>
    [Id(0)] public ImmutableArray<ListTerm> Terms { get; init; } = [];

    /// <summary>Only what happened since then.</summary>
    [Id(1)] public DateTimeOffset Since { get; init; }

    /// <summary>Only what concerns this team's work, and what everybody may know; null = all.</summary>
    [Id(2)] public TenantId? Team { get; init; }

    /// <summary>1 to 500.</summary>
    [Id(3)] public int Limit { get; init; } = 50;

    [Id(4)] public string? Cursor { get; init; }

    public static readonly IReadOnlyList<string> TermKeys = ["kind", "level", "region", "job", "task", "node", "device", "team"];
}

/// <param name="Total">How many match; of very many only those that were looked at.</param>
[GenerateSerializer, Immutable, Alias("EventPage")]
public sealed record EventPage(
    [property: Id(0)] ImmutableArray<EventRow> Items,
    [property: Id(1)] string? NextCursor,
    [property: Id(2)] long Total)
{
    /// <summary>For each item, the only regions that may show its text; null: all may.</summary>
    [Id(720)] internal ImmutableArray<Residency?> Residencies { get; init; }
}
