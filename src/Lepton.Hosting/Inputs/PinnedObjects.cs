using Lepton.Contracts;
using Lepton.Model;
using Microsoft.Extensions.Caching.Memory;

namespace Lepton.Hosting.Inputs;

/// <summary>Tells whether an attempt has pinned an object. Manifests that are in use stay in memory.</summary>
internal sealed class PinnedObjects(IArtifactStore artifacts) : IDisposable
{
    private static readonly TimeSpan s_unused = TimeSpan.FromMinutes(5);

    /// <summary>Holds the first 128 bits of each object's key, which is a tenth of its names.</summary>
    private readonly MemoryCache _manifests = new(new MemoryCacheOptions { SizeLimit = 10 * InputCalls.ObjectsAtMost });

    /// <summary>Returns the first of the objects that the attempt has not pinned in this version, or null.</summary>
    public async Task<StoredObject?> FirstForeign(
        RunSpec run, IEnumerable<StoredObject> asked, CancellationToken cancel)
    {
        var inputs = PinnedInput.AllOf(run);
        var objects = inputs.Select(input => input.Object).OfType<StoredObject>().Select(KeyOf).ToHashSet();
        var open = asked.Where(each => !objects.Contains(KeyOf(each))).ToList();
        foreach (var input in inputs)
        {
            if (input.Manifest is not { } manifest) continue;
            if (!open.Exists(each => each.Uri.StartsWith(input.Uri, StringComparison.Ordinal))) continue;
            var listed = await Listed(manifest, cancel);
            open.RemoveAll(each => listed.Contains(KeyOf(each)));
        }

        return open.FirstOrDefault();
    }

    public void Dispose() => _manifests.Dispose();

    private static Guid KeyOf(StoredObject stored) => Guid.ParseExact(PinnedInput.KeyOf(stored).AsSpan(0, 32), "N");

    private async Task<HashSet<Guid>> Listed(ArtifactRef manifest, CancellationToken cancel)
    {
        if (_manifests.TryGetValue(manifest.Sha256, out HashSet<Guid>? known)) return known!;
        try
        {
            await using var content = await artifacts.Fetch(manifest, cancel);
            var listed = await InputManifest.Read(content, cancel).Select(line => KeyOf(line.Object))
                .ToHashSetAsync(cancellationToken: cancel);
            var entry = new MemoryCacheEntryOptions { Size = 1 + listed.Count, SlidingExpiration = s_unused };
            return _manifests.Set(manifest.Sha256, listed, entry);
        }
        catch (FileNotFoundException lost)
        {
            throw new InvalidDataException("The list of the input's objects has expired. Submit the job again.", lost);
        }
    }
}
