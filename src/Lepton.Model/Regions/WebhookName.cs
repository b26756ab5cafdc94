using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>A webhook of the region file as machines know it: without its address and secret.</summary>
/// <param name="Teams">The only teams that may use it; empty: all.</param>
[GenerateSerializer, Immutable, Alias("WebhookName")]
internal sealed record WebhookName([property: Id(0)] string Name, [property: Id(1)] ImmutableArray<TenantId> Teams)
{
    public bool Takes(TenantId team) => Teams.IsDefaultOrEmpty || Teams.Contains(team);
}
