using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>What pools will pay for a job with a deadline, as its submit has said, in USD micros.</summary>
/// <param name="Least">On the cheapest offer, without any interruption.</param>
/// <param name="Likely">It rarely costs more.</param>
/// <param name="Ceilings">The most that each group costs, in the order of the groups.</param>
[GenerateSerializer, Immutable, Alias("JobQuote")]
internal sealed record JobQuote(
    [property: Id(0)] double Least,
    [property: Id(1)] double Expected,
    [property: Id(2)] double Likely,
    [property: Id(3)] ImmutableArray<double> Ceilings,
    [property: Id(4)] DateTimeOffset LatestEnd)
{
    public double Ceiling => Ceilings.Sum();
}

/// <summary>What the pools have paid for each group of a job until a time, in USD micros.</summary>
[GenerateSerializer, Immutable, Alias("RentPaid")]
internal sealed record RentPaid([property: Id(0)] ImmutableArray<double> Groups, [property: Id(1)] DateTimeOffset At)
{
    public double UsdMicros => Groups.Sum();
}
