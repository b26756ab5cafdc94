using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Keys between the words of the API and the fleet's records.</summary>
internal static class KeyWishes
{
    private const int LongestName = 63;
    private const int LongestTeam = 40;
    private const int MostQueues = 50;

    private static readonly TimeSpan s_usual = TimeSpan.FromDays(90);
    private static readonly TimeSpan s_longest = TimeSpan.FromDays(366);
    private static readonly TimeSpan s_shortest = TimeSpan.FromMinutes(1);

    /// <exception cref="LeptonException">Something of the wish is wrong.</exception>
    public static ApiKey Read(NewApiKey wish, string id, string hash, string by, DateTimeOffset now) => new()
    {
        Id = id,
        Name = wish.Name is { } name ? Name(name)
            : $"{Team(wish.Team)}-{wish.Service ?? $"{Role(wish.Role)}"}-{id[..4]}".ToLowerInvariant(),
        Hash = wish.Service is null ? hash : $"{Service(wish)}:{hash}",
        Role = Role(wish.Role),
        Team = Team(wish.Team),
        Queues = Queues(wish.Queues),
        CreatedAt = now,
        CreatedBy = by,
        ExpiresAt = now + Life(wish.ExpiresInSeconds),
    };

    public static ApiKeyDetail Of(ApiKey key, DateTimeOffset now) => new()
    {
        Id = key.Id,
        Name = key.Name,
        Kind = key.Kind.ToString(),
        State = key.RevokedAt is not null ? "Revoked" : key.IsGood(now) ? "Active" : "Expired",
        Role = key.Role.ToString().ToLowerInvariant(),
        Team = key.Team.Value,
        Queues = key.Queues.IsDefaultOrEmpty ? null : key.Queues,
        Service = key.Service?.ToString(),
        CreatedAt = key.CreatedAt,
        CreatedBy = key.CreatedBy,
        ExpiresAt = key.ExpiresAt,
        LastUsedAt = key.LastUsedAt,
        Expiring = key.WarnedAt(now) is null ? null : true,
        RevokedAt = key.RevokedAt,
        RevokedBy = key.RevokedBy,
    };

    public static TenantId Team(string? team) => team is null
        ? TenantId.Default
        : IsName(team, LongestTeam) ? new TenantId(team) : throw Bad("team", team, "lower-case letters, digits and '-', a letter first, at most 40");

    private static ServiceId Service(NewApiKey wish)
    {
        var name = wish.Service!;
        if (name.Length is 0 or > LongestTeam || !name.All(c => c is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '-'))
        {
            throw Bad("service", name, "the name of a service");
        }

        if (Role(wish.Role) != AccessRole.Viewer) throw Bad("role", wish.Role, "viewer with a service");
        if (wish.Queues is { IsDefaultOrEmpty: false }) throw Bad("queues", "given", "none with a service");
        return new ServiceId(Team(wish.Team), name);
    }

    private static string Name(string name) =>
        name.Length is > 0 and <= LongestName && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.' or '@')
            ? name
            : throw Bad("name", name, $"letters, digits and -_.@, at most {LongestName}");

    private static AccessRole Role(string role) =>
        AccessRoles.All.Contains(role.ToLowerInvariant()) && Enum.TryParse<AccessRole>(role, ignoreCase: true, out var known)
            ? known
            : throw Bad("role", role, $"one of {string.Join(", ", AccessRoles.All)}");

    private static ImmutableArray<string> Queues(ImmutableArray<string>? queues)
    {
        if (queues is not { IsDefaultOrEmpty: false } given) return [];
        if (given.Length > MostQueues) throw Bad("queues", $"{given.Length} names", $"at most {MostQueues}");
        foreach (var queue in given)
        {
            if (!IsName(queue, LongestTeam)) throw Bad("queues", queue, "names of queues");
        }

        return [.. given.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];
    }

    private static TimeSpan Life(long? seconds)
    {
        if (seconds is not { } given) return s_usual;
        return given >= s_shortest.TotalSeconds && given <= s_longest.TotalSeconds
            ? TimeSpan.FromSeconds(given)
            : throw Bad("expiresInSeconds", $"{given}", $"{s_shortest.TotalSeconds:0} to {s_longest.TotalSeconds:0}: every key expires");
    }

    private static bool IsName(string text, int longest) =>
        text.Length > 0 && text.Length <= longest && char.IsAsciiLetterLower(text[0])
        && text.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '-');

    private static LeptonException Bad(string what, string given, string wanted) => LeptonException.Of(
        ProblemCodes.BadParameter, $"{what} is '{given}'.", $"Use {wanted}.");
}
