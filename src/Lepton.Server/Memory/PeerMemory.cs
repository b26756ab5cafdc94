using System.Collections.Concurrent;
using System.Text.Json;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>The newest work of the other regions: what is still to be seen when one of them is lost.</summary>
/// <param name="file">Keeps it over a restart; null: nothing does.</param>
internal sealed class PeerMemory(string? file)
{
    /// <summary>Jobs, and tasks, of one region.</summary>
    public const int Most = ListLimits.Longest;

    private readonly ConcurrentDictionary<string, PeerPicture> _pictures = Load(file);

    public PeerPicture? Of(RegionId region) => _pictures.GetValueOrDefault(region.Value);

    public void Remember(IEnumerable<PeerPicture> heard)
    {
        foreach (var picture in heard) _pictures[picture.Region] = picture;
        if (file is null) return;
        try
        {
            var json = JsonSerializer.SerializeToUtf8Bytes([.. _pictures.Values], PeerJson.Default.PeerPictureArray);
            AtomicFile.Write(file, json, AtomicFile.Options.NoSync);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A disk that takes nothing is told by the region's store.
        }
    }

    private static ConcurrentDictionary<string, PeerPicture> Load(string? file)
    {
        PeerPicture[] known = [];
        try
        {
            if (File.Exists(file)) known = JsonSerializer.Deserialize(File.ReadAllBytes(file), PeerJson.Default.PeerPictureArray) ?? [];
        }
        catch (Exception e) when (e is JsonException or IOException or UnauthorizedAccessException)
        {
            // Others have what it says: it is made anew within a minute.
        }

        return new ConcurrentDictionary<string, PeerPicture>(known.DistinctBy(p => p.Region).ToDictionary(p => p.Region), StringComparer.Ordinal);
    }
}
