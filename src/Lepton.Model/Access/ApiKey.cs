using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>How a key came to be.</summary>
[GenerateSerializer, Alias("ApiKeyKind")]
public enum ApiKeyKind
{
    /// <summary>An admin made it, for a program or a person.</summary>
    Key,

    /// <summary>A person signed in.</summary>
    Session,

    /// <summary>A region made it for itself and its agents.</summary>
    Region,
}

/// <summary>
/// Somebody's right to call the API, as every region knows it: a hash in the place of the secret. Two regions that know
/// it differently come to agree by <see cref="Merge"/>, in whatever order they talk.
/// </summary>
[GenerateSerializer, Immutable, Alias("ApiKey")]
public sealed record ApiKey
{
    /// <summary>Part of the token that is no secret.</summary>
    [Id(0)] public required string Id { get; init; }

    [Id(1)] public required string Name { get; init; }

    /// <summary>SHA-256 of the whole token, in hex.</summary>
    [Id(2), Hidden] public required string Hash { get; init; }

    [Id(3)] public required AccessRole Role { get; init; }

    [Id(4)] public required TenantId Team { get; init; }

    /// <summary>The only queues whose jobs it may submit and change; empty: all.</summary>
    [Id(5)] public ImmutableArray<string> Queues { get; init; } = [];

    [Id(6)] public required DateTimeOffset CreatedAt { get; init; }

    [Id(7)] public required string CreatedBy { get; init; }

    [Id(8)] public required DateTimeOffset ExpiresAt { get; init; }

    [Id(9)] public DateTimeOffset? RevokedAt { get; init; }

    [Id(10)] public string? RevokedBy { get; init; }

    /// <summary>To the minute or so.</summary>
    [Id(11)] public DateTimeOffset? LastUsedAt { get; init; }

    [Id(12)] public ApiKeyKind Kind { get; init; }

    /// <summary>Id of the key that somebody has shown to get this one: it ends with that one. Null: none was.</summary>
    [Id(13)] public string? Of { get; init; }

    /// <summary>
    /// How long an expired key is still listed. A revoked one is kept until then too: forgotten earlier, a region that was
    /// cut off meanwhile would bring it back.
    /// </summary>
    public static readonly TimeSpan KeptAfterExpiry = TimeSpan.FromDays(7);

    /// <summary>The one service that the key may call, and nothing else; null: it is a key of the API.</summary>
    /// <remarks>It is stored before the hash, as <c>team/name:hash</c>.</remarks>
    internal ServiceId? Service =>
        Hash.IndexOf(':', StringComparison.Ordinal) is > 0 and var end && ServiceId.TryParse(Hash[..end], out var only)
            ? only
            : null;

    internal string BareHash => Hash[(Hash.IndexOf(':', StringComparison.Ordinal) + 1)..];

    internal ApiKey OnlyFor(ServiceId service) => this with { Hash = $"{service}:{BareHash}" };

    public bool IsGood(DateTimeOffset now) => RevokedAt is null && ExpiresAt > now;

    /// <summary>Whether an admin has made the key, and it was used within a month.</summary>
    internal bool IsInUse(DateTimeOffset now) =>
        this is { Kind: ApiKeyKind.Key, RevokedAt: null } && now - LastUsedAt < TimeSpan.FromDays(32);

    /// <summary>The time of the latest warning of its expiry; null: none is due.</summary>
    internal DateTimeOffset? WarnedAt(DateTimeOffset now) => !IsInUse(now) ? null
        : ((int[])[0, 1, 7, 14]).Select(days => (DateTimeOffset?)ExpiresAt.AddDays(-days))
            .FirstOrDefault(t => t <= now);

    public bool IsForgotten(DateTimeOffset now) => ExpiresAt + KeptAfterExpiry < now;

    /// <summary>What two regions know of one key together. The order in which they are merged does not matter.</summary>
    public static ApiKey Merge(ApiKey one, ApiKey other)
    {
        var byAge = Compare(one.CreatedAt, one.Hash, other.CreatedAt, other.Hash);
        if (byAge != 0) return byAge > 0 ? one : other;      // a key that was made anew takes the place of the old one
        var revoked = Earlier(one, other);
        return one with
        {
            RevokedAt = revoked.RevokedAt,
            RevokedBy = revoked.RevokedBy,
            LastUsedAt = one.LastUsedAt is null || other.LastUsedAt > one.LastUsedAt ? other.LastUsedAt : one.LastUsedAt,
        };
    }

    private static ApiKey Earlier(ApiKey one, ApiKey other)
    {
        if (one.RevokedAt is not { } first) return other;
        if (other.RevokedAt is not { } second) return one;
        return Compare(first, one.RevokedBy, second, other.RevokedBy) <= 0 ? one : other;
    }

    private static int Compare(DateTimeOffset at, string? text, DateTimeOffset otherAt, string? otherText) =>
        at.CompareTo(otherAt) is var byTime and not 0 ? byTime : string.CompareOrdinal(text, otherText);
}
