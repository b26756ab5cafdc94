using Orleans;

namespace Lepton.Model;

/// <summary>The price of bringing an input to a node from another region.</summary>
/// <param name="Key">Transfers with the same key are charged once.</param>
[GenerateSerializer, Immutable, Alias("Transfer")]
internal readonly record struct Transfer([property: Id(0)] ulong Key, [property: Id(1)] double UsdMicros)
{
    /// <summary>The price of the bytes that the agent counts in its place; 0: the estimate is charged.</summary>
    [Id(2)] public double UsdMicrosPerByte { get; init; }
}
