using Lepton.Contracts;
using Orleans;
using Orleans.Runtime;

namespace Lepton.Server;

/// <summary>Gives each call of a program to the region's grains the key that it is judged by.</summary>
internal sealed class KeyCarrier(GatewayWay way) : IOutgoingGrainCallFilter
{
    /// <summary>Whether the region judges calls. One that does not would pass the key on.</summary>
    public bool IsWanted { get; set; }

    public async Task Invoke(IOutgoingGrainCallContext context)
    {
        // In regions of earlier releases, grains of Orleans itself would pass the key on.
        var isJudged = context.InterfaceMethod.DeclaringType?.Assembly == typeof(IFleetGrain).Assembly;
        if (IsWanted && isJudged) RequestContext.Set(GatewayPass.Carried, way.Key!);
        await context.Invoke();     // what is set ends with this method
    }
}
