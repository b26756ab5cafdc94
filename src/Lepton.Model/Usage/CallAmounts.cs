using Orleans;

namespace Lepton.Model;

/// <summary>The requests that a service has answered, and their tokens.</summary>
/// <param name="Estimated">The streams that reported no usage. Each of their events counts as an output token.</param>
[GenerateSerializer, Immutable, Alias("CallAmounts")]
internal sealed record CallAmounts(
    [property: Id(0)] double Requests,
    [property: Id(1)] double InputTokens,
    [property: Id(2)] double OutputTokens,
    [property: Id(3)] double Estimated)
{
    public static CallAmounts? Sum(CallAmounts? one, CallAmounts? other, double times = 1) => other is null ? one : new(
        (one?.Requests ?? 0) + (other.Requests * times),
        (one?.InputTokens ?? 0) + (other.InputTokens * times),
        (one?.OutputTokens ?? 0) + (other.OutputTokens * times),
        (one?.Estimated ?? 0) + (other.Estimated * times));
}
