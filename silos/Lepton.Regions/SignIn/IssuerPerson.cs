using System.Collections.Immutable;
using System.Security.Claims;
using System.Text.Json;
using Lepton.Hosting;
using Lepton.Model;

namespace Lepton.Regions.SignIn;

/// <summary>Whom the issuer means, and what the region file grants to them.</summary>
internal static class IssuerPerson
{
    /// <summary>Claims that name a person, the first that is there.</summary>
    private static readonly string[] s_names = ["preferred_username", "email", "name", "sub"];

    /// <returns>Groups are null, and there are no grants, where the issuer left too many groups out.</returns>
    public static (string Name, IReadOnlyCollection<string>? Groups, ImmutableArray<(TenantId Team, AccessRole Role)> Grants) Of(
        RegionIssuer issuer, ClaimsIdentity person)
    {
        var names = issuer.NameClaim is { } claim ? [claim] : s_names;
        var name = names.Select(n => person.FindFirst(n)?.Value).FirstOrDefault(value => !string.IsNullOrWhiteSpace(value)) ?? "somebody";
        var groups = person.FindAll(issuer.GroupsClaim).SelectMany(c => Entries(c.Value))
            .ToHashSet(StringComparer.Ordinal);
        var areLeftOut = groups.Count == 0 && HasOverage(issuer, person) && issuer.Grants.Any(g => g.Group is not null);
        return areLeftOut ? (name, null, []) : (name, groups, Grants.Of(issuer, groups));
    }

    public static string WithoutRights(RegionIssuer issuer, string name, IReadOnlyCollection<string>? groups)
    {
        if (groups is null)
        {
            return $"You are {name}, and in more groups than {new Uri(issuer.Url).Host} puts into a token, so your "
                + "rights are not known. The region can use app roles instead: groupsClaim: roles.";
        }

        var told = groups.Count == 0 ? $"no groups in the claim '{issuer.GroupsClaim}'" : $"the groups {string.Join(", ", groups.Take(10))}";
        return $"You are {name}, and have no rights here. {new Uri(issuer.Url).Host} reports {told}; "
            + "the region file grants nothing to them.";
    }

    /// <summary>Above 200 groups, Entra ID sends a pointer or a flag in the place of the claim.</summary>
    private static bool HasOverage(RegionIssuer issuer, ClaimsIdentity person) =>
        person.FindFirst("_claim_names")?.Value.Contains($"\"{issuer.GroupsClaim}\"", StringComparison.Ordinal) == true
        || (issuer.GroupsClaim == "groups" && person.FindFirst("hasgroups") is not null);

    /// <summary>An array from the userinfo endpoint arrives as one claim with the whole JSON text.</summary>
    private static string[] Entries(string value)
    {
        if (!value.StartsWith('[')) return [value];
        try
        {
            return JsonSerializer.Deserialize<string[]>(value)!;
        }
        catch (JsonException)
        {
            return [value];
        }
    }
}
