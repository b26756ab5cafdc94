using k8s;
using k8s.Exceptions;

namespace Lepton.Kubernetes;

/// <summary>Finds the API server. Unlike the library's default, it never guesses an address.</summary>
internal static class ClusterClient
{
    /// <exception cref="InvalidOperationException">Nothing says where the API server is.</exception>
    public static IKubernetes Open()
    {
        try
        {
            if (Environment.GetEnvironmentVariable("KUBECONFIG") is { Length: > 0 } file)
            {
                return new k8s.Kubernetes(KubernetesClientConfiguration.BuildConfigFromConfigFile(file));
            }

            if (KubernetesClientConfiguration.IsInCluster())
            {
                return new k8s.Kubernetes(KubernetesClientConfiguration.InClusterConfig());
            }
        }
        catch (KubeConfigException wrong)
        {
            throw new InvalidOperationException($"The kubeconfig cannot be used: {wrong.Message}", wrong);
        }

        throw new InvalidOperationException(
            "No API server is known. Run in a pod with a service account token, or set KUBECONFIG.");
    }
}
