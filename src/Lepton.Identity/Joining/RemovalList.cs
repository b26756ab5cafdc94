using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Lepton.Identity;

/// <summary>A certificate of a region that counts no longer.</summary>
/// <param name="HostName">Of the region or witness that had it.</param>
/// <param name="Key">Fingerprint of its key.</param>
/// <param name="Until">When the certificate would have ended anyway.</param>
public sealed record RemovedKey(string HostName, string Key, DateTimeOffset Until);

/// <summary>Which certificates of regions count no longer. The higher number is the newer list.</summary>
public sealed record RemovalList(long Number, IReadOnlyList<RemovedKey> Keys)
{
    /// <summary>For each region that was revoked, the lowest generation of certificates that still counts.</summary>
    public IReadOnlyDictionary<string, int>? Generations { get; init; }

    /// <summary>The next list, without what has ended by itself.</summary>
    public RemovalList With(IEnumerable<RemovedKey> more, DateTimeOffset now) =>
        this with { Number = Number + 1, Keys = [.. Keys.Where(key => key.Until > now), .. more] };

    internal int GenerationOf(string region) => Generations?.GetValueOrDefault(region) ?? 0;

    /// <summary>The same list, in which these generations count at the least.</summary>
    internal RemovalList From(IEnumerable<KeyValuePair<string, int>> generations)
    {
        var all = new SortedDictionary<string, int>(StringComparer.Ordinal);
        foreach (var (region, generation) in generations.Concat(Generations ?? new Dictionary<string, int>()))
        {
            all[region] = Math.Max(generation, all.GetValueOrDefault(region));
        }

        return this with { Generations = all };
    }

    /// <summary>It revokes everything that the other list revokes.</summary>
    internal bool Covers(RemovalList other, DateTimeOffset now) =>
        other.Keys.All(key => key.Until <= now || Keys.Contains(key))
        && other.Generations?.All(entry => GenerationOf(entry.Key) >= entry.Value) != false;

    /// <summary>A list that follows both, and revokes what either does.</summary>
    internal RemovalList Merge(RemovalList other, DateTimeOffset now) =>
        (this with { Number = Math.Max(Number, other.Number) })
        .With(other.Keys.Except(Keys).Where(key => key.Until > now), now)
        .From(other.Generations ?? new Dictionary<string, int>());
}

/// <summary>A list as regions pass it on: whoever brings it, it counts by its signature.</summary>
/// <param name="List">The <see cref="RemovalList"/> as JSON, as it was signed.</param>
public sealed record SignedRemovals(string List, byte[] Signature)
{
    /// <summary>What the authority signs here is good for nothing else.</summary>
    private const string Purpose = "lepton: removed regions\n";

    public static SignedRemovals By(Authority organisation, RemovalList list)
    {
        var text = JsonSerializer.Serialize(list, RemovalJson.Default.RemovalList);
        return new SignedRemovals(text, organisation.SignText(Purpose + text));
    }

    /// <summary>Null: none of these authorities has signed it.</summary>
    public RemovalList? Read(X509Certificate2Collection authorities)
    {
        if (!authorities.Any(root => Authority.HasSigned(root, Purpose + List, Signature))) return null;
        try
        {
            return JsonSerializer.Deserialize(List, RemovalJson.Default.RemovalList);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(RemovalList))]
[JsonSerializable(typeof(SignedRemovals))]
public sealed partial class RemovalJson : JsonSerializerContext;
