using Orleans;

namespace Lepton.Model;

/// <summary>How a large region acknowledges <see cref="NodeChanged"/>. Its nodes report less often.</summary>
[GenerateSerializer, Immutable, Alias("RegionSize")]
internal sealed record RegionSize([property: Id(0)] int Nodes) : Reply
{
    /// <summary>A region of up to so many nodes replies <see cref="Ack"/>.</summary>
    public const int Small = 250;
}
