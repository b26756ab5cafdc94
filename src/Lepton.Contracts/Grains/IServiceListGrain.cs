using System.Collections.Immutable;
using Orleans;

namespace Lepton.Contracts;

/// <summary>Lists the services that a region knows. Key = 0.</summary>
public interface IServiceListGrain : IGrainWithIntegerKey
{
    /// <summary>Returns each as <c>team/name</c>, without those that are removed.</summary>
    Task<ImmutableArray<string>> List();
}
