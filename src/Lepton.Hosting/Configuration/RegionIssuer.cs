using Lepton.Specs;

namespace Lepton.Hosting;

/// <summary>An OpenID Connect issuer that knows the people of the organisation.</summary>
public sealed record RegionIssuer
{
    /// <summary>Its address; below it lies <c>.well-known/openid-configuration</c>.</summary>
    public required string Url { get; init; }

    /// <summary>What Lepton is called there.</summary>
    public required string ClientId { get; init; }

    /// <summary>What it is called in tokens beside that, as <c>api://lepton</c>: programs may show such a token instead of a key.</summary>
    public IReadOnlyList<string> Audiences { get; init; } = [];

    /// <summary>File with the secret that the issuer gave for it; left out = none was given.</summary>
    public string? ClientSecretFile { get; init; }

    /// <summary>How browsers reach this region; left out = by the address that they ask.</summary>
    public string? Address { get; init; }

    /// <summary>The claim that names a person. Left out: <c>preferred_username</c>, <c>email</c> or <c>sub</c>, whichever there is.</summary>
    public string? NameClaim { get; init; }

    /// <summary>The claim that lists the groups of a person.</summary>
    public string GroupsClaim { get; init; } = "groups";

    /// <summary>What is asked for beside <c>openid</c> and <c>profile</c>.</summary>
    public IReadOnlyList<string> Scopes { get; init; } = [];

    /// <summary>Who may do what. Whoever has none does not come in.</summary>
    public IReadOnlyList<RegionGrant> Grants { get; init; } = [];

    internal static RegionIssuer Read(SettingsMap map)
    {
        map.Require("url", "https://id.example").Require("clientId", "lepton").Require("grants", "[{group: ml, team: ml, role: submitter}]");
        var issuer = new RegionIssuer
        {
            Url = map.Text("url") ?? "",
            ClientId = map.Text("clientId") ?? "",
            Audiences = map.Texts("audiences") ?? [],
            ClientSecretFile = map.Text("clientSecretFile"),
            Address = map.Text("address"),
            NameClaim = map.Text("nameClaim"),
            GroupsClaim = map.Text("groupsClaim") ?? "groups",
            Scopes = map.Texts("scopes") ?? [],
            Grants = [.. (map.Maps("grants") ?? []).Select(RegionGrant.Read)],
        };
        map.Done();
        return issuer;
    }

    internal void Check(RegionConfigurationValidator.Found errors)
    {
        const string At = "signIn.issuer";
        errors.Check(IsSafe(Url), $"{At}.url", Url, "an https address without a query: a password is typed there");
        errors.Check(ClientId.Length > 0, $"{At}.clientId", ClientId, "the name that the issuer has for Lepton");
        errors.Check(Address is null || IsSafe(Address), $"{At}.address", Address, "an https address such as https://lepton.example/");
        errors.Check(ClientSecretFile is null || Path.IsPathRooted(ClientSecretFile), $"{At}.clientSecretFile", ClientSecretFile, "the full path of a file");
        errors.Check(Grants.Count is > 0 and <= MostGrants, $"{At}.grants", $"{Grants.Count} grants", $"1 to {MostGrants}: without one nobody comes in");
        for (var i = 0; i < Grants.Count; i++)
        {
            errors.Check(
                Grants[i].Group is not null || !IsOpenToAll(),
                $"{At}.grants[{i}].group",
                "",
                "a group, because anybody can get a token of this issuer. "
                + "For Google, set groupsClaim: hd, and name your domain as the group");
            errors.Check(RegionGrant.Roles.Contains(Grants[i].Role), $"{At}.grants[{i}].role", Grants[i].Role, $"one of {string.Join(", ", RegionGrant.Roles)}");
            errors.Check(RegionConfigurationValidator.IsName(Grants[i].Team), $"{At}.grants[{i}].team", Grants[i].Team, "lower-case letters, digits and '-', at most 40, a letter first");
        }
    }

    private const int MostGrants = 1_000;

    /// <summary>These issuers serve every organisation under one address.</summary>
    private static readonly string[] s_public =
        ["accounts.google.com", "appleid.apple.com", "gitlab.com", "token.actions.githubusercontent.com"];

    /// <summary>The tenants of Entra ID that stand for all tenants, or for all personal accounts.</summary>
    private static readonly string[] s_publicTenants =
        ["common", "organizations", "consumers", "9188040d-6c67-4c5b-b112-36a304b66dad"];

    private bool IsOpenToAll() => Uri.TryCreate(Url, UriKind.Absolute, out var uri)
        && (uri.Host == "login.microsoftonline.com"
            ? s_publicTenants.Contains(uri.AbsolutePath.Split('/')[1], StringComparer.OrdinalIgnoreCase)
            : s_public.Contains(uri.Host));

    private static bool IsSafe(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var uri) && uri.Query.Length == 0 && (uri.Scheme == Uri.UriSchemeHttps || uri.IsLoopback);
}

/// <summary>What people of a group may do.</summary>
/// <param name="Group">As the issuer names it; null: everybody whom it knows.</param>
public sealed record RegionGrant(string? Group, string Team, string Role)
{
    public static readonly IReadOnlyList<string> Roles = ["viewer", "submitter", "operator", "admin"];

    internal static RegionGrant Read(SettingsMap map)
    {
        map.Require("role", "submitter");
        var grant = new RegionGrant(map.Text("group"), map.Text("team") ?? "default", map.Text("role") ?? "");
        map.Done();
        return grant;
    }
}
