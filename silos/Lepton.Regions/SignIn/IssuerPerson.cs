using System.Collections.Immutable;
using System.Security.Claims;
using Lepton.Hosting;
using Lepton.Model;

namespace Lepton.Regions.SignIn;

/// <summary>Whom the issuer means, and what the region file grants to them.</summary>
internal static class IssuerPerson
{
    /// <summary>Claims that name a person, the first that is there.</summary>
    private static readonly string[] s_names = ["preferred_username", "email", "name", "sub"];

    public static (string Name, IReadOnlyCollection<string> Groups, ImmutableArray<(TenantId Team, AccessRole Role)> Grants) Of(
        RegionIssuer issuer, ClaimsIdentity person)
    {
        var names = issuer.NameClaim is { } claim ? [claim] : s_names;
        var name = names.Select(n => person.FindFirst(n)?.Value).FirstOrDefault(value => !string.IsNullOrWhiteSpace(value)) ?? "somebody";
        var groups = person.FindAll(issuer.GroupsClaim).Select(c => c.Value).ToHashSet(StringComparer.Ordinal);
        return (name, groups, Grants.Of(issuer, groups));
    }

    public static string WithoutRights(RegionIssuer issuer, string name, IReadOnlyCollection<string> groups)
    {
        var told = groups.Count == 0 ? $"no groups in the claim '{issuer.GroupsClaim}'" : $"the groups {string.Join(", ", groups.Take(10))}";
        return $"You are {name}, and have no rights here. {new Uri(issuer.Url).Host} reports {told}; "
            + "the region file grants nothing to them.";
    }
}
