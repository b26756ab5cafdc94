using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Agent.Caching;

/// <summary>Fills a new entry with hard links to the objects that other entries have in the same version.</summary>
internal static class SharedObjects
{
    private const int SourcesAtMost = 8;

    /// <summary>Selects the newest entries of the same team whose prefixes overlap a URI.</summary>
    public static List<CacheEntry> SourcesFor(CacheEntry entry, string uri, IEnumerable<CacheEntry> all) =>
    [
        .. all.Where(other => other is { IsWhole: true, Prefix: { } prefix }
                && (uri.AsSpan().StartsWith(prefix) || prefix.AsSpan().StartsWith(uri))
                && Path.GetDirectoryName(other.Path) == Path.GetDirectoryName(entry.Path))
            .OrderByDescending(other => other.UsedAt).Take(SourcesAtMost),
    ];

    /// <summary>What cannot be linked is left to the download.</summary>
    public static async Task Link(
        List<CacheEntry> sources, IAsyncEnumerable<(string Path, StoredObject Object)> files, CancellationToken cancel)
    {
        var lacking = await files.ToDictionaryAsync(file => file.Object, file => file.Path, null, cancel);
        foreach (var source in sources.TakeWhile(_ => lacking.Count > 0))
        {
            try
            {
                await using var manifest = File.OpenRead(source.Manifest);
                await foreach (var (name, stored) in InputManifest.Read(manifest, cancel))
                {
                    if (!lacking.TryGetValue(stored, out var path)) continue;
                    Directory.CreateDirectory(Path.GetDirectoryName(path)!);
                    if (Native.Link(Path.Combine(source.Path, name), path)) lacking.Remove(stored);
                }
            }
            catch (Exception unusable) when (unusable is FileNotFoundException or InvalidDataException)
            {
                // The source was evicted meanwhile, or its manifest is damaged.
            }
        }
    }
}
