using Orleans;

namespace Lepton.Model;

/// <summary>What the check of a store has found, for people.</summary>
/// <param name="State">One of the constants.</param>
[GenerateSerializer, Immutable, Alias("StoreReport")]
internal sealed record StoreReport(
    [property: Id(0)] string Prefix, [property: Id(1)] string State, [property: Id(2)] string Message)
{
    public const string Ok = "ok", Flawed = "flawed", Away = "away", Unusable = "unusable";
}
