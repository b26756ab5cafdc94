using Lepton.Hosting.ObjectStores;
using Lepton.Model;

namespace Lepton.Hosting.Inputs;

/// <summary>Reads a secret of a team; null if it has none of that name.</summary>
internal delegate Task<string?> ReadSecret(TenantId team, string name, CancellationToken cancel);

/// <summary>Opens the Hugging Face Hub with the token of a team.</summary>
internal sealed class HubTokens(ReadSecret? secrets = null)
{
    /// <summary>Returns other stores as they are.</summary>
    public async Task<IObjectStore> Open(IObjectStore store, TenantId team, CancellationToken cancel) =>
        store is HubStore hub && secrets is not null
            ? hub.With(await secrets(team, HubStore.TokenSecret, cancel))
            : store;
}
