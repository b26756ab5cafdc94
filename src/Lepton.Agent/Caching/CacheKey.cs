using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Lepton.Model;

namespace Lepton.Agent.Caching;

/// <summary>Names content in the cache: <c>TEAM/KIND-HASH-BYTES</c>. No two teams share an entry.</summary>
/// <param name="Bytes">The room that it needs, as far as that is known before it is fetched.</param>
internal readonly record struct CacheKey(string Name, long Bytes)
{
    /// <summary>The prefix or object, if it is worth looking for its files in other entries.</summary>
    public string? Uri { get; private init; }

    public static CacheKey OfArtifact(TenantId team, string sha256, long sizeBytes) => sha256.All(char.IsAsciiHexDigit)
        ? new($"{FolderOf(team)}/artifact-{sha256}", Math.Max(0, sizeBytes))
        : throw new InvalidDataException($"'{sha256}' is no SHA-256.");

    /// <summary>A copy of an artifact that one task will take out of the cache.</summary>
    public static CacheKey OfCopy(TenantId team, TaskId task, string sha256, int number, long sizeBytes)
    {
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(FormattableString.Invariant($"{task} {sha256} {number}")));
        var name = FormattableString.Invariant($"{FolderOf(team)}/copy-{Convert.ToHexStringLower(hash)}-{sizeBytes}");
        return new(name, sizeBytes);
    }

    /// <summary>Such a copy leaves the cache soon, and its sync would delay the start of its task.</summary>
    public static bool IsCopy(string path) => Path.GetFileName(path).StartsWith("copy-", StringComparison.Ordinal);

    /// <summary>Only large named inputs are of the kind that the node reports.</summary>
    public static CacheKey Of(TenantId team, PinnedInput input)
    {
        var bytes = CachedInput.SpaceOf(input);
        var kind = CachedInput.IsReported(input) ? "input" : "object";
        return new(FormattableString.Invariant($"{FolderOf(team)}/{kind}-{input.ContentKey}-{bytes}"), bytes)
        {
            // Reading a long manifest takes longer than downloading a small object.
            Uri = input.Manifest is not null || CachedInput.IsLarge(input) ? input.Uri : null,
        };
    }

    /// <summary>The size in the name of an entry; null: it has none.</summary>
    public static long? BytesOf(string path) => Path.GetFileName(path).Split('-') is [_, _, var size]
        && long.TryParse(size, NumberStyles.None, CultureInfo.InvariantCulture, out var bytes) ? bytes : null;

    /// <summary>The key under which the node reports an entry; null: it does not.</summary>
    public static string? ReportOf(string path)
    {
        if (Path.GetFileName(path).Split('-') is not ["input", { Length: 64 } content, _]) return null;
        var folder = Path.GetFileName(Path.GetDirectoryName(path))!;
        var team = folder is ['_', .. var hex] ? Encoding.UTF8.GetString(Convert.FromHexString(hex)) : folder;
        return CachedInput.KeyOf(team, content);
    }

    private static string FolderOf(TenantId team) => Environments.EnvironmentStore.Name(team.Value);
}
