using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Tells callers who they are, and manages API keys.</summary>
internal sealed class AccessTopic(
    Caller caller, SignedIn? signedIn, RegionDirectory directory, TimeProvider time, MachineAsker asker, KeyBook? keys,
    Dependents dependents, ScheduleTopic schedules)
{
    public Task<WhoAmI> WhoAmIAsync() => Task.FromResult(new WhoAmI
    {
        Name = caller.Name,
        Team = caller.Team.Value,
        Role = caller.Roles[0],
        Queues = caller.Queues.IsDefaultOrEmpty ? null : caller.Queues,
        Key = signedIn?.Key.Id,
        ExpiresAt = signedIn?.Key.ExpiresAt,
    });

    public async Task<ApiKeyCreated> CreateKeyAsync(NewApiKey key, CancellationToken cancel)
    {
        var book = RequireKeys(keys);
        var id = ApiToken.NewId();
        var token = ApiToken.New(id);
        var made = KeyWishes.Read(key, id, ApiToken.HashOf(token), caller.Name, time.GetUtcNow());
        await asker.Ask<Ack>(Address.Access(directory.Self), new AddKey(made) { Rotates = key.Rotates }, cancel);
        await book.Read(cancel);
        return new ApiKeyCreated { Token = token, Key = KeyWishes.Of(made, time.GetUtcNow()) };
    }

    public async Task<Page<ApiKeyDetail>> ListKeysAsync(CancellationToken cancel)
    {
        _ = RequireKeys(keys);
        var known = await asker.Ask<KeysKnown>(Address.Access(directory.Self), new AskKeys(0), cancel);
        var now = time.GetUtcNow();
        return new Page<ApiKeyDetail>
        {
            Items = [.. known.Keys.OrderByDescending(key => key.CreatedAt).Select(key => KeyWishes.Of(key, now))],
            Total = known.Keys.Length,
            Truncated = false,
        };
    }

    public async Task<ApiKeyDetail> RevokeKeyAsync(string key, CancellationToken cancel)
    {
        var book = RequireKeys(keys);
        var revoked = await asker.Ask<KeyRevoked>(
            Address.Access(directory.Self), new RevokeKey(key, caller.Name), cancel);
        await book.Read(cancel);
        var (user, warnings) = (revoked.Key.Name, ImmutableArray<string>.Empty);
        if (revoked.Key.Kind == ApiKeyKind.Key && !book.HasKeyNamed(user))
        {
            warnings = await dependents.Warn(
                "Paused until somebody resumes it", (names, c) => schedules.PauseLapsed(user, names, c));
        }

        var hasUserLeft = revoked.Key.Id != signedIn?.Key?.Id && !book.HasKeyNamed(user);
        if (hasUserLeft) warnings = [.. warnings.Union(await dependents.OfUser(user))];
        return KeyWishes.Of(revoked.Key, time.GetUtcNow()) with { Warnings = warnings.IsEmpty ? null : warnings };
    }

    public Task<ApiKeyDetail> SignOutAsync(CancellationToken cancel)
    {
        _ = RequireKeys(keys);
        if (signedIn is { Key: { Kind: ApiKeyKind.Session } session }) return RevokeKeyAsync(session.Id, cancel);
        throw LeptonException.Of(
            ProblemCodes.Conflict,
            $"'{caller.Name}' is an API key and not the sign-in of a person, so it stays valid.",
            "Revoke it with `lepton key revoke`.");
    }

    public static KeyBook RequireKeys(KeyBook? book) => book ?? throw LeptonException.Of(
        ProblemCodes.Conflict,
        "Nobody signs in to this server: it serves its own machine only, and has no keys.",
        "To require sign-in, add signIn to the region file.");
}
