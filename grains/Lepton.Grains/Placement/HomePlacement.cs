using Lepton.Contracts;
using Orleans.Placement;
using Orleans.Runtime;
using Orleans.Runtime.Placement;

namespace Lepton.Grains.Placement;

/// <summary>
/// Of several silos of a region, all machines but nodes live at the eldest: what they say to each other stays in the
/// process. The others take the calls of people and machines, and one of them takes over when the eldest is gone.
/// </summary>
[AttributeUsage(AttributeTargets.Class)]
public sealed class AtHomeAttribute() : PlacementAttribute(new HomePlacement());

/// <summary>See <see cref="AtHomeAttribute"/>.</summary>
public sealed class HomePlacement : PlacementStrategy;

/// <summary>Places at the eldest silo. While the first of a region begins there is none: who asks waits for it.</summary>
internal sealed class HomeDirector(IEldestSilo eldest) : IPlacementDirector
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(10);

    public Task<SiloAddress> OnAddActivation(PlacementStrategy strategy, PlacementTarget target, IPlacementContext context) =>
        eldest.Now is { } now ? Task.FromResult(now) : First(context);

    private async Task<SiloAddress> First(IPlacementContext context)
    {
        using var limit = new CancellationTokenSource(s_patience);
        await eldest.Changes(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return eldest.Now ?? context.LocalSilo;
    }
}
