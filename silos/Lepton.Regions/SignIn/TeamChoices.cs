using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text.Json;
using Lepton.Api.SignIn;
using Lepton.Model;

namespace Lepton.Regions.SignIn;

/// <summary>People of several teams who are choosing for which one they act.</summary>
internal sealed class TeamChoices(ISignInNotes notes)
{
    /// <summary>Returns the secret by which the browser comes back; null: too many people are choosing.</summary>
    public async Task<string?> Offer(string name, ImmutableArray<(TenantId Team, AccessRole Role)> grants, string to)
    {
        var choice = RandomNumberGenerator.GetHexString(64, lowercase: true);
        var offered = new Offered(name, grants.ToDictionary(grant => grant.Team.Value, grant => grant.Role), to);
        return await notes.Add($"choice/{choice}", JsonSerializer.Serialize(offered), null) ? choice : null;
    }

    public async Task<(string Name, TenantId Team, AccessRole Role, string To)?> Take(string choice, string team)
    {
        if (await notes.Take($"choice/{choice}") is not { } text) return null;
        var offered = JsonSerializer.Deserialize<Offered>(text)!;
        return offered.Roles.TryGetValue(team, out var role) ? (offered.Name, new(team), role, offered.To) : null;
    }

    private sealed record Offered(string Name, Dictionary<string, AccessRole> Roles, string To);
}
