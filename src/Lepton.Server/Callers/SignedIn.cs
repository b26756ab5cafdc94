using Lepton.Model;

namespace Lepton.Server;

/// <summary>A caller who has shown a key. A class: what writes it somewhere does not write the key.</summary>
/// <param name="key">As the fleet knows it.</param>
/// <param name="token">What was shown. Other regions are asked with it, so that each judges the caller itself.</param>
public sealed class SignedIn(ApiKey key, string token)
{
    public ApiKey Key => key;

    public Caller Caller { get; } = new(key.Team, key.Name, [.. RolesOf(key.Role)]) { Queues = key.Queues };

    internal string Token => token;

    private static IEnumerable<string> RolesOf(AccessRole role)
    {
        yield return role.ToString().ToLowerInvariant();
        if (role is AccessRole.Admin or AccessRole.Machine) yield return Caller.Operator;
    }
}
