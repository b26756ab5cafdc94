using Orleans.Runtime;

namespace Lepton.Contracts;

/// <summary>In a region of several silos, a heartbeat names the silo that holds its agent's connection.</summary>
internal static class AgentSilo
{
    /// <summary>The name of the grain directory that knows where node grains live.</summary>
    public const string Directory = "nodes";

    public const string Key = "lepton.agent-silo";

    public static void Set(SiloAddress silo) => RequestContext.Set(Key, silo);

    /// <summary>Removes it from the request, as it would travel on with each call that the grain makes.</summary>
    public static SiloAddress? Take() =>
        RequestContext.Get(Key) is SiloAddress silo && RequestContext.Remove(Key) ? silo : null;
}
