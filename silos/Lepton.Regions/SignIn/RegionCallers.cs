using Lepton.Api;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Hosting;
using Lepton.Model;
using Lepton.Server;

namespace Lepton.Regions.SignIn;

/// <summary>Judges callers by the keys of the fleet, and by that of this region's owner.</summary>
internal sealed class RegionCallers(
    ClusterLepton server, KeyBook keys, OwnerKey owner, Sessions sessions, RegionSignIn settings, IssuerTokens? issuer = null) : ICallers
{
    private static readonly Caller s_program = Caller.Local with { Roles = [AccessRoles.Admin, Caller.Operator] };

    public ILepton Server => server;

    public string? Issuer => settings.Issuer is { } issuer ? new Uri(issuer.Url).Host : null;

    public async ValueTask<ApiCaller> Find(string token, CancellationToken cancel)
    {
        if (owner.FindOfPrograms(token) is { } own) return new RegionCaller(own, s_program, server.For(s_program));
        var signedIn = owner.Find(token)
            ?? (issuer is not null && IssuerTokens.IsOne(token) ? await issuer.Find(token) : new SignedIn(await keys.Find(token, cancel), token));
        return new RegionCaller(signedIn.Key, signedIn.Caller, server.For(signedIn));
    }

    public Task<SignInBegun> Begin(ApiCaller caller, string most, CancellationToken cancel)
    {
        var key = ((RegionCaller)caller).Key;
        var highest = Enum.Parse<AccessRole>(most, ignoreCase: true);
        var of = key.Kind == ApiKeyKind.Session ? key.Of : OwnerKey.Is(key) ? null : key.Id;
        return sessions.Begin(key.Name, key.Role < highest ? key.Role : highest, key.Team, key.Queues, of, key.ExpiresAt, cancel);
    }

    public static ApiKey KeyOf(ApiCaller caller) => ((RegionCaller)caller).Key;

    private sealed record RegionCaller(ApiKey Key, Caller Who, ILepton Lepton)
        : ApiCaller(Who.Name, Who.Team.Value, Who.Roles[0], Lepton);
}
