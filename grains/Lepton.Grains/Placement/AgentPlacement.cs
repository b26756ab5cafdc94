using Lepton.Contracts;
using Orleans.Placement;
using Orleans.Runtime;
using Orleans.Runtime.Placement;

namespace Lepton.Grains.Placement;

/// <summary>A node grain lives at the silo of its agent's connection, and otherwise at the eldest.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class AtAgentAttribute() : PlacementAttribute(new AgentPlacement());

internal sealed class AgentPlacement : PlacementStrategy;

internal sealed class AgentDirector(IEldestSilo eldest) : IPlacementDirector
{
    private readonly HomeDirector _home = new(eldest);

    public Task<SiloAddress> OnAddActivation(
        PlacementStrategy strategy, PlacementTarget target, IPlacementContext context) =>
        target.RequestContextData?.GetValueOrDefault(AgentSilo.Key) is SiloAddress silo
        && eldest.Now is not null && context.GetCompatibleSilos(target).Contains(silo)
            ? Task.FromResult(silo)
            : _home.OnAddActivation(strategy, target, context);
}
