using System.Globalization;
using System.Text.Json;
using Lepton.Client.Http;
using Lepton.Client.Wire;

namespace Lepton.Client;

public abstract partial class LeptonClient
{
    public Task<WhoAmI> WhoAmIAsync(CancellationToken cancel = default) =>
        Get("api/v1/me", LeptonJson.Default.WhoAmI, cancel);

    public Task<ApiKeyCreated> CreateKeyAsync(NewApiKey key, CancellationToken cancel = default)
    {
        var body = JsonSerializer.Serialize(key, LeptonJson.Default.NewApiKey);
        return Read(() => Post("api/v1/keys", body, null), LeptonJson.Default.ApiKeyCreated, cancel);
    }

    public Task<Page<ApiKeyDetail>> ListKeysAsync(CancellationToken cancel = default) =>
        Get("api/v1/keys", LeptonJson.Default.PageApiKeyDetail, cancel);

    public Task<ApiKeyDetail> RevokeKeyAsync(string key, CancellationToken cancel = default)
    {
        var path = $"api/v1/keys/{Uri.EscapeDataString(key)}";
        return Read(() => new HttpRequestMessage(HttpMethod.Delete, path), LeptonJson.Default.ApiKeyDetail, cancel);
    }

    public Task<Page<AuditEntry>> ListAuditAsync(AuditFilter filter, CancellationToken cancel = default)
    {
        var query = new Query("api/v1/audit")
            .With("who", filter.Who)
            .With("team", filter.Team)
            .With("call", filter.Call)
            .With("outcome", string.Join(',', filter.Outcomes))
            .With("since", filter.Since?.ToString("O", CultureInfo.InvariantCulture))
            .With("until", filter.Until?.ToString("O", CultureInfo.InvariantCulture))
            .With("region", filter.Region)
            .With("limit", filter.Limit)
            .With("cursor", filter.Cursor);
        return Get(query.ToString(), LeptonJson.Default.PageAuditEntry, cancel);
    }

    /// <summary>Asks to be let in by a person with a browser. Needs no key.</summary>
    public Task<SignInAsked> AskSignInAsync(SignInWish wish, CancellationToken cancel = default)
    {
        var body = JsonSerializer.Serialize(wish, LeptonJson.Default.SignInWish);
        return Read(() => Post("api/v1/sign-ins", body, null), LeptonJson.Default.SignInAsked, cancel);
    }

    /// <summary>Has the person said anything? The key is in one answer only.</summary>
    public Task<SignInAnswer> PollSignInAsync(string id, SignInPoll poll, CancellationToken cancel = default)
    {
        var body = JsonSerializer.Serialize(poll, LeptonJson.Default.SignInPoll);
        var path = $"api/v1/sign-ins/{Uri.EscapeDataString(id)}";
        return Read(() => Post(path, body, null), LeptonJson.Default.SignInAnswer, cancel);
    }

    public Task<ApiKeyDetail> SignOutAsync(CancellationToken cancel = default) =>
        Read(() => new HttpRequestMessage(HttpMethod.Delete, "api/v1/me"), LeptonJson.Default.ApiKeyDetail, cancel);
}
