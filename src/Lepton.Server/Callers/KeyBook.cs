using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>
/// The keys of the fleet as this process has read them last. A caller is judged by it without asking anybody, so that a
/// region that is cut off, or whose store fails, goes on serving.
/// </summary>
public sealed class KeyBook(RegionId self, IRegionGateway gateway, TimeProvider time) : IDisposable
{
    private readonly SemaphoreSlim _reading = new(1);
    private readonly ConcurrentDictionary<string, DateTimeOffset> _uses = new(StringComparer.Ordinal);
    private volatile Pages? _pages;

    /// <summary>Whose key this is.</summary>
    /// <exception cref="LeptonException">It is none, is not known here, has expired or was revoked.</exception>
    public async ValueTask<ApiKey> Find(string token, CancellationToken cancel)
    {
        var key = await FindAny(token, cancel);
        return key.Service is not { } service ? key : throw LeptonException.Of(
            ProblemCodes.NotAllowed,
            $"The key '{key.Name}' can call service {service}, and nothing else.",
            "Ask an admin for a key of the API.");
    }

    /// <summary>Finds also the keys that can only call one service.</summary>
    internal async ValueTask<ApiKey> FindAny(string token, CancellationToken cancel)
    {
        if (ApiToken.IdOf(token) is not { } id)
        {
            throw LeptonException.Of(
                ProblemCodes.NotSignedIn,
                "The token is not an API key: keys begin with lep_.",
                "A part of it may be missing, or it may belong to another program.");
        }

        var asked = time.GetTimestamp();
        if (Good(id, token) is { } known) return known;
        await ReadSince(asked, cancel);         // it may have been made, or made anew, a moment ago
        if (_pages is null) throw NotRead();
        return Good(id, token) ?? throw Unknown(id, token);
    }

    internal static LeptonException NotRead() => LeptonException.Of(
        ProblemCodes.StoreUnavailable,
        "This server has just started and does not know any keys yet.",
        "Ask again in a moment.",
        retryAfter: TimeSpan.FromSeconds(1));

    /// <summary>Reads what has changed. Where the region gives no answer, what was read before still holds.</summary>
    public Task Read(CancellationToken cancel) => ReadSince(time.GetTimestamp(), cancel);

    /// <summary>The keys that admins have made, also those that have ended; null before the first read.</summary>
    internal IEnumerable<ApiKey>? Made => _pages?.Keys.Values.Where(key => key.Kind == ApiKeyKind.Key);

    /// <summary>Whether an admin has made a key of this name that is still valid.</summary>
    internal bool HasKeyNamed(string name) =>
        Made?.Any(key => key.Name == name && key.IsGood(time.GetUtcNow())) == true;

    public void Dispose() => _reading.Dispose();

    /// <summary>Uses since the last call, to be kept with the keys.</summary>
    public ImmutableArray<KeyUse> TakeUses()
    {
        var uses = ImmutableArray.CreateBuilder<KeyUse>();
        foreach (var id in _uses.Keys)
        {
            if (_uses.TryRemove(id, out var at)) uses.Add(new KeyUse(id, at));
        }

        return uses.ToImmutable();
    }

    private ApiKey? Good(string id, string token)
    {
        var now = time.GetUtcNow();
        if (_pages is not { } pages || pages.Keys.GetValueOrDefault(id) is not { } key) return null;
        if (!key.IsGood(now) || !ApiToken.IsOf(token, key.BareHash)) return null;
        if (key.Of is { } shown && pages.Keys.GetValueOrDefault(shown) is { } parent)
        {
            // A browser's key for a service comes from a sign-in, and that from a key.
            var first = parent.Of is { } of ? pages.Keys.GetValueOrDefault(of) : null;
            if (!parent.IsGood(now) || first?.IsGood(now) == false) return null;
        }

        _uses[id] = now;
        return key;
    }

    private LeptonException Unknown(string id, string token)
    {
        if (_pages?.Keys.GetValueOrDefault(id) is not { } key || !ApiToken.IsOf(token, key.BareHash))
        {
            return LeptonException.Of(
                ProblemCodes.NotSignedIn,
                $"The key {ApiToken.Prefix}{id}... is not known here.",
                "It may have expired long ago, or it may belong to another fleet.");
        }

        if (key.Of is { } of && _pages!.Keys.GetValueOrDefault(of) is { } shown && key.RevokedAt is null) key = shown;
        return LeptonException.Of(
            ProblemCodes.SignInEnded,
            key.RevokedAt is { } revoked
                ? $"The key '{key.Name}' ({id}) was revoked at {revoked:u} by {key.RevokedBy}."
                : $"The key '{key.Name}' ({id}) expired at {key.ExpiresAt:u}.",
            "Sign in again, or ask an admin for a new key.");
    }

    /// <summary>Whoever waits for a read that began after it asked shares that read with all others.</summary>
    private async Task ReadSince(long asked, CancellationToken cancel)
    {
        await _reading.WaitAsync(cancel);
        try
        {
            if (_pages is { } known && known.Began > asked) return;
            var began = time.GetTimestamp();
            var reply = await gateway.Ask(Address.Access(self), new AskKeys(_pages?.State ?? 0), cancel);
            if (reply is not KeysKnown answer) return;
            var keys = answer.Keys.IsDefault
                ? _pages!.Keys
                : answer.Keys.ToFrozenDictionary(key => key.Id, StringComparer.Ordinal);
            _pages = new Pages(answer.State, keys, began);
        }
        finally
        {
            _reading.Release();
        }
    }

    private sealed record Pages(ulong State, FrozenDictionary<string, ApiKey> Keys, long Began);
}
