using System.Collections.Immutable;
using Lepton.Api;
using Lepton.Client;
using Lepton.Contracts;
using Lepton.Model;
using Lepton.Server;

namespace Lepton.Regions.SignIn;

/// <summary>Sign-ins of people: keys of some hours that every region knows.</summary>
internal sealed class Sessions(
    ClusterLepton server, KeyBook keys, RegionDirectory directory, IRegionGateway gateway, TimeProvider time)
{
    private static readonly TimeSpan s_life = TimeSpan.FromHours(12);

    /// <param name="name">Of the person.</param>
    /// <param name="of">Id of the key that was shown: the sign-in ends with it. Null: another place vouches for the person.</param>
    /// <param name="until">It ends then at the latest.</param>
    /// <exception cref="LeptonException">The region keeps nothing now.</exception>
    public async Task<SignInBegun> Begin(
        string name, AccessRole role, TenantId team, ImmutableArray<string> queues, string? of, DateTimeOffset until, CancellationToken cancel)
    {
        var now = time.GetUtcNow();
        var id = ApiToken.NewId();
        var token = ApiToken.New(id);
        var key = new ApiKey
        {
            Id = id,
            Name = name,
            Hash = ApiToken.HashOf(token),
            Kind = ApiKeyKind.Session,
            Role = role,
            Team = team,
            Queues = queues,
            CreatedAt = now,
            CreatedBy = name,
            ExpiresAt = until < now + s_life ? until : now + s_life,
            Of = of,
        };
        await Add(key, cancel);
        return new SignInBegun(token, await server.For(new SignedIn(key, token)).WhoAmIAsync(cancel));
    }

    /// <summary>Returns a key for a browser that can call one service. It ends with the one that was shown.</summary>
    public async Task<string> BeginFor(ServiceId service, ApiKey shown, CancellationToken cancel)
    {
        var (now, id) = (time.GetUtcNow(), ApiToken.NewId());
        var token = ApiToken.New(id);
        var key = shown with
        {
            Id = id,
            Hash = ApiToken.HashOf(token),
            Kind = ApiKeyKind.Session,
            CreatedAt = now,
            CreatedBy = shown.Name,
            ExpiresAt = shown.ExpiresAt < now + s_life ? shown.ExpiresAt : now + s_life,
            LastUsedAt = null,
            Of = OwnerKey.Is(shown) ? null : shown.Id,
        };
        await Add(key.OnlyFor(service), cancel);
        return token;
    }

    private async Task Add(ApiKey key, CancellationToken cancel)
    {
        if (await gateway.Ask(Address.Access(directory.Self), new AddKey(key), cancel) is not Ack)
        {
            throw LeptonException.Of(
                Client.Wire.ProblemCodes.StoreUnavailable, "The region keeps no new sign-ins now.", "Try again in a moment.", retryAfter: TimeSpan.FromSeconds(2));
        }

        await keys.Read(cancel);
    }
}
