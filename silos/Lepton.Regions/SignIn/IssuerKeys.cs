using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.Extensions.Options;
using Microsoft.IdentityModel.Protocols;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;

namespace Lepton.Regions.SignIn;

/// <summary>
/// The signing keys of the issuer. The library's own cache fetches new keys in the background, and refuses tokens
/// meanwhile. Here the caller waits for the fetch.
/// </summary>
internal sealed class IssuerKeys(IOptionsMonitor<OpenIdConnectOptions> issuers, TimeProvider time) : IDisposable
{
    /// <summary>Anybody can show a token with an unknown key, so fetches are spaced.</summary>
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan s_keptFor = TimeSpan.FromHours(1);
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(5);

    private readonly SemaphoreSlim _one = new(1);
    private volatile Fetch? _last;

    /// <summary>Returns recent keys, or older ones while the issuer is away.</summary>
    /// <exception cref="IOException">The issuer has never served its keys.</exception>
    public async Task<OpenIdConnectConfiguration> Known()
    {
        var fetch = _last is { Keys: not null } last && time.GetElapsedTime(last.At) < s_keptFor ? last : await Next();
        return fetch.Keys ?? throw fetch.Failure!;
    }

    /// <summary>Returns the keys of a fetch that began after this call.</summary>
    /// <exception cref="IOException">The issuer does not serve its keys now.</exception>
    public async Task<OpenIdConnectConfiguration> Fresh() =>
        await Next() is var fetch && fetch.Failure is { } away ? throw away : fetch.Keys!;

    public void Dispose() => _one.Dispose();

    private async Task<Fetch> Next()
    {
        var asked = time.GetTimestamp();
        await _one.WaitAsync();
        try
        {
            if (_last is not { } last) return _last = await Ask(null);
            if (last.At >= asked) return last;
            if (s_pause - time.GetElapsedTime(last.At) is { Ticks: > 0 } left) await Task.Delay(left, time);
            return _last = await Ask(last.Keys);
        }
        finally
        {
            _one.Release();
        }
    }

    private async Task<Fetch> Ask(OpenIdConnectConfiguration? before)
    {
        var (options, at) = (issuers.Get(IssuerSignIn.Scheme), time.GetTimestamp());
        var documents = new HttpDocumentRetriever(options.Backchannel) { RequireHttps = options.RequireHttpsMetadata };
        using var limit = new CancellationTokenSource(s_patience, time);
        try
        {
            var address = options.MetadataAddress;
            var keys = await OpenIdConnectConfigurationRetriever.GetAsync(address, documents, limit.Token);
            return new Fetch(at, keys, null);
        }
        catch (Exception away) when (away is IOException or ArgumentException or System.Text.Json.JsonException)
        {
            return new Fetch(at, before, new IOException(away.GetBaseException().Message, away));
        }
    }

    private sealed record Fetch(long At, OpenIdConnectConfiguration? Keys, IOException? Failure);
}
