using k8s;

namespace Lepton.Kubernetes.Bridge;

/// <summary>The Secret in which the bridge keeps its certificate and key between starts.</summary>
internal sealed class BridgeSecret(IKubernetes api, string space, string name)
{
    private const string Key = "papers.json";

    /// <summary>Null: nothing is kept yet.</summary>
    /// <exception cref="IOException">It cannot be read.</exception>
    public async Task<byte[]?> Read(CancellationToken cancel)
    {
        var secret = await ApiFailure.Guard(
            $"read the Secret {name}",
            limit => api.CoreV1.ReadNamespacedSecretAsync(name, space, cancellationToken: limit),
            cancel);
        return secret.Data?.TryGetValue(Key, out var kept) == true ? kept : null;
    }

    /// <exception cref="IOException">It cannot be written.</exception>
    public Task Write(byte[] kept, CancellationToken cancel) => ApiFailure.Guard(
        $"write the Secret {name}",
        async limit =>
        {
            var secret = await api.CoreV1.ReadNamespacedSecretAsync(name, space, cancellationToken: limit);
            (secret.Data ??= new Dictionary<string, byte[]>())[Key] = kept;
            return await api.CoreV1.ReplaceNamespacedSecretAsync(secret, name, space, cancellationToken: limit);
        },
        cancel);
}
