using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>One way to rent a machine in a region of the fleet.</summary>
[GenerateSerializer, Immutable, Alias("RegionOffer")]
internal sealed record RegionOffer([property: Id(0)] RegionId Region, [property: Id(1)] MachineOffer Offer)
{
    /// <summary>Whether a machine is of this offer. One whose zone the provider chooses may name any zone.</summary>
    public bool Covers(RegionId region, MachineOffer? machine) => region == Region && machine is not null
        && (machine.Pool, machine.Type, machine.Market) == (Offer.Pool, Offer.Type, Offer.Market)
        && (Offer.Zone == "" || machine.Zone == Offer.Zone);

    public override string ToString() => $"{Region}/{Offer.Pool}/{Offer}";
}

/// <summary>The machines of pools that a task's deadline allows. Other nodes are not restricted by it.</summary>
/// <param name="Takes">It runs on machines of these offers.</param>
/// <param name="Rents">Pools launch machines for it only of these. A gang with roles may need several.</param>
[GenerateSerializer, Immutable, Alias("OfferChoice")]
internal sealed record OfferChoice(
    [property: Id(0)] ImmutableArray<RegionOffer> Takes, [property: Id(1)] ImmutableArray<RegionOffer> Rents)
{
    /// <summary>It runs only outside of pools.</summary>
    public static readonly OfferChoice None = new([], []);

    /// <summary>The task is sent to the region of <see cref="Rents"/>, and waits there for its machine.</summary>
    [Id(2)] public bool WaitsThere { get; init; }

    public bool Allows(RegionId region, NodeSpec node) =>
        !SpotChoices.IsRented(node) || Covers(Takes, region, MachineOffer.Of(node));

    public bool MayRent(RegionId region, NodeSpec node) => Covers(Rents, region, MachineOffer.Of(node));

    public bool Equals(OfferChoice? other) => other is not null && WaitsThere == other.WaitsThere
        && Takes.SequenceEqual(other.Takes) && Rents.SequenceEqual(other.Rents);

    public override int GetHashCode() => HashCode.Combine(Takes.Length, Rents.FirstOrDefault());

    public override string ToString() =>
        $"{string.Join(',', Takes)} renting {string.Join(',', Rents)}{(WaitsThere ? " there" : "")}";

    private static bool Covers(ImmutableArray<RegionOffer> offers, RegionId region, MachineOffer? machine) =>
        offers.Any(offer => offer.Covers(region, machine));
}
