using Lepton.Tests.Shared;

namespace Lepton.Kubernetes.Tests;

/// <summary>The lab that all tests share.</summary>
[CollectionDefinition(Alone, DisableParallelization = true)]
public sealed class TestLab
{
    /// <summary>The collection of tests that disturb the whole cluster. Each puts it back as it was.</summary>
    public const string Alone = "Alone in the lab";

    internal static async Task<KubernetesLab> OrSkip()
    {
        if (await KubernetesLab.Missing() is { } reason) Assert.Skip(reason);
        return await KubernetesLab.Shared();
    }
}
