using System.Text.Json;
using Lepton.Client.Http;
using Lepton.Client.Wire;

namespace Lepton.Client;

public abstract partial class LeptonClient
{
    public Task<SecretDetail> SetSecretAsync(NewSecret secret, CancellationToken cancel = default)
    {
        var body = JsonSerializer.Serialize(secret, LeptonJson.Default.NewSecret);
        return Read(() => Post("api/v1/secrets", body, null), LeptonJson.Default.SecretDetail, cancel);
    }

    public Task<Page<SecretDetail>> ListSecretsAsync(string? team = null, CancellationToken cancel = default) =>
        Get(new Query("api/v1/secrets").With("team", team).ToString(), LeptonJson.Default.PageSecretDetail, cancel);

    public Task<SecretDetail> RemoveSecretAsync(string name, string? team = null, CancellationToken cancel = default)
    {
        var path = new Query($"api/v1/secrets/{Uri.EscapeDataString(name)}").With("team", team).ToString();
        return Read(() => new HttpRequestMessage(HttpMethod.Delete, path), LeptonJson.Default.SecretDetail, cancel);
    }
}
