using System.Collections.Immutable;
using Lepton.Model;
using Orleans.Concurrency;

namespace Lepton.Contracts;

/// <summary>A region that hears from the bridges of Kubernetes clusters. Nothing is stored of it.</summary>
internal interface IClusterNews : IGrainWithStringKey
{
    /// <returns>False: a report is missing before this one, so the next must be full.</returns>
    [AlwaysInterleave]
    Task<bool> Take(string cluster, ClusterReport report);
}

/// <summary>The names of the clusters whose bridges have joined the region.</summary>
internal delegate ImmutableArray<string> JoinedClusters();
