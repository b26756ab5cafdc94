using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>What one region would lose if a region left the fleet: the count, and the first names.</summary>
/// <param name="Count">Jobs, where the region itself leaves. Else outputs and checkpoints that lie there.</param>
[GenerateSerializer, Immutable, Alias("RegionLosses")]
internal sealed record RegionLosses([property: Id(0)] int Count, [property: Id(1)] ImmutableArray<string> Names)
{
    public const int NamesAtMost = 5;
}
