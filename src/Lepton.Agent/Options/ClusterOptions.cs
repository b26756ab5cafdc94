namespace Lepton.Agent.Options;

/// <summary>How an agent belongs to a Kubernetes cluster whose bridge admits it.</summary>
/// <param name="ConfigMap">Where the bridge says how it is reached.</param>
/// <param name="TokenFile">The service account token for the bridge. The kubelet renews the file.</param>
internal sealed record ClusterOptions(string ConfigMap, string TokenFile)
{
    /// <summary>All GPUs of the node are Lepton's, so the agent hands them out itself.</summary>
    public bool HasWholeGpus { get; init; }

    public long? MostMilliCpu { get; init; }

    public long? MostMemory { get; init; }
}
