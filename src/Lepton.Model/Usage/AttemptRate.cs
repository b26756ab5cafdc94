using Orleans;

namespace Lepton.Model;

/// <summary>The price of an attempt, set by the region that chose its node.</summary>
/// <param name="Model">The model of its devices; empty: it has none.</param>
/// <param name="DeviceMilli">Its devices in thousandths.</param>
/// <param name="Rent">See <see cref="UsageKey.Rent"/>.</param>
/// <param name="UsdMicrosPerHour">The price of the whole attempt at the time of that choice.</param>
[GenerateSerializer, Immutable, Alias("AttemptRate")]
internal sealed record AttemptRate(
    [property: Id(0)] string Model,
    [property: Id(1)] int DeviceMilli,
    [property: Id(2)] long? Rent,
    [property: Id(3)] long UsdMicrosPerHour)
{
    /// <summary>The offer of its machine; null if that is of no pool, and in rows up to 0.5.0.</summary>
    [Id(1900)] public MachineOffer? Offer { get; init; }
}
