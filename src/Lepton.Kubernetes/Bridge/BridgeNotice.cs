using k8s;

namespace Lepton.Kubernetes.Bridge;

/// <summary>Where agents find the bridge, and by which key they know it. It stands in a ConfigMap.</summary>
/// <param name="Fingerprint">Of the certificate that the bridge has made at its start.</param>
internal sealed record BridgeNotice(Uri Address, string Fingerprint)
{
    private const string AddressKey = "address", FingerprintKey = "fingerprint";

    /// <exception cref="IOException">It cannot be read, or no bridge has written it yet.</exception>
    public static async Task<BridgeNotice> Read(IKubernetes api, string space, string name, CancellationToken cancel)
    {
        var map = await ApiFailure.Guard(
            $"read the ConfigMap {name}",
            limit => api.CoreV1.ReadNamespacedConfigMapAsync(name, space, cancellationToken: limit),
            cancel);
        return In(map.Data)
            ?? throw new IOException($"No bridge has written its address into the ConfigMap {name} yet.");
    }

    /// <summary>Writes it, unless it stands there already.</summary>
    /// <exception cref="IOException">It cannot be written.</exception>
    public Task Publish(IKubernetes api, string space, string name, CancellationToken cancel) => ApiFailure.Guard(
        $"write the ConfigMap {name}",
        async limit =>
        {
            var map = await api.CoreV1.ReadNamespacedConfigMapAsync(name, space, cancellationToken: limit);
            if (In(map.Data) == this) return map;
            map.Data = new Dictionary<string, string> { [AddressKey] = $"{Address}", [FingerprintKey] = Fingerprint };
            return await api.CoreV1.ReplaceNamespacedConfigMapAsync(map, name, space, cancellationToken: limit);
        },
        cancel);

    private static BridgeNotice? In(IDictionary<string, string>? data) =>
        data is not null && data.TryGetValue(AddressKey, out var text) && data.TryGetValue(FingerprintKey, out var key)
        && Uri.TryCreate(text, UriKind.Absolute, out var address) && address.Scheme == Uri.UriSchemeHttps
            ? new BridgeNotice(address, key)
            : null;
}
