using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>
/// The pools' machine to its own address: its host does this, and the machine never sees it. While the work goes on
/// the host answers <see cref="Busy"/>, and the same call is repeated. Each call is safe to repeat.
/// </summary>
[GenerateSerializer, Immutable, Alias("ProviderCall")]
internal abstract record ProviderCall([property: Id(0)] string Pool) : Message;

/// <summary>
/// Rent one machine whose agent joins under this name. The name is the idempotency token too, and is never used for
/// another offer. Replies <see cref="ProviderAnswer"/>.
/// </summary>
[GenerateSerializer, Immutable, Alias("LaunchMachine")]
internal sealed record LaunchMachine([property: Id(0)] string Name, [property: Id(1)] MachineOffer Offer)
    : ProviderCall(Offer.Pool)
{
    /// <summary>The further machines of the same allocation. See <see cref="MachineNames.From"/>.</summary>
    [Id(690)] public int Others { get; init; }
}

/// <summary>
/// End every machine of this name. Replies <see cref="ProviderAnswer"/>; one that does not exist counts as ended.
/// </summary>
[GenerateSerializer, Immutable, Alias("TerminateMachine")]
internal sealed record TerminateMachine(string Pool, [property: Id(0)] string Name) : ProviderCall(Pool);

/// <summary>
/// List this region's machines of the pool that are not terminated. Replies <see cref="MachineList"/>, or
/// <see cref="ProviderAnswer"/> if there is no whole list.
/// </summary>
/// <param name="AskedAt">Tells calls apart: the list must have been begun for this very call.</param>
[GenerateSerializer, Immutable, Alias("ListMachines")]
internal sealed record ListMachines(string Pool, [property: Id(0)] DateTimeOffset AskedAt) : ProviderCall(Pool);

/// <summary>Revoke the certificate and invitations of a machine that is gone. Replies <see cref="Ack"/>.</summary>
[GenerateSerializer, Immutable, Alias("RevokeMachine")]
internal sealed record RevokeMachine(string Pool, [property: Id(0)] string Name) : ProviderCall(Pool);

[GenerateSerializer, Alias("ProviderOutcome")]
internal enum ProviderOutcome
{
    /// <summary>The call may or may not have had its effect.</summary>
    Unknown,

    Ok,

    /// <summary>The zone has no such machine in this market now.</summary>
    NoCapacity,

    /// <summary>The account may have no more such machines in this market, in any zone.</summary>
    Quota,

    /// <summary>The request itself is wrong or not allowed.</summary>
    Refused,
}

/// <param name="Text">The provider's words, for people.</param>
[GenerateSerializer, Immutable, Alias("ProviderAnswer")]
internal sealed record ProviderAnswer([property: Id(0)] ProviderOutcome Outcome, [property: Id(1)] string Text = "")
    : Reply
{
    /// <summary>The provider's own id of a launched machine, for people.</summary>
    [Id(2)] public string? Id { get; init; }
}

/// <param name="Offer">Null: the provider does not say.</param>
[GenerateSerializer, Immutable, Alias("ListedMachine")]
internal sealed record ListedMachine(
    [property: Id(0)] string Name, [property: Id(1)] string? Id, [property: Id(2)] MachineOffer? Offer)
{
    /// <summary>See <see cref="RentedMachine.Allocation"/>.</summary>
    [Id(690)] public string? Allocation { get; init; }

    /// <summary>See <see cref="RentedMachine.PendingReason"/>.</summary>
    [Id(691)] public string? PendingReason { get; init; }
}

[GenerateSerializer, Immutable, Alias("MachineList")]
internal sealed record MachineList([property: Id(0)] ImmutableArray<ListedMachine> Machines) : Reply
{
    /// <summary>The machines that have ended, as far as the provider still knows why.</summary>
    [Id(540)] public ImmutableArray<EndedMachine> Ended { get; init; } = [];

    /// <summary>Unset if the provider does not say, so that its last prices stand.</summary>
    [Id(1900)] public ImmutableArray<SpotPrice> SpotPrices { get; init; }
}

/// <summary>What a spot machine costs now, as its provider reports.</summary>
/// <param name="Zone">Empty: in every zone that has no price of its own.</param>
[GenerateSerializer, Immutable, Alias("SpotPrice")]
internal sealed record SpotPrice(
    [property: Id(0)] string Type, [property: Id(1)] string Zone, [property: Id(2)] long UsdMicrosPerHour)
{
    /// <summary>If the provider chooses the zone, that may be its dearest.</summary>
    public static long? Of(ImmutableArray<SpotPrice> prices, MachineOffer offer)
    {
        var ofType = prices.OrEmpty().Where(price => price.Type == offer.Type).ToList();
        return (ofType.Find(price => price.Zone == offer.Zone) ?? ofType.Find(price => price.Zone == "")
            ?? (offer.Zone == "" ? ofType.MaxBy(price => price.UsdMicrosPerHour) : null))?.UsdMicrosPerHour;
    }
}

/// <param name="Why">The reason, as the answer to a launch that fails for it.</param>
[GenerateSerializer, Immutable, Alias("EndedMachine")]
internal sealed record EndedMachine([property: Id(0)] string Name, [property: Id(1)] ProviderAnswer Why);
