using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>Admits working files to the store only while ample space stays free for outputs.</summary>
/// <param name="disk">Reads the store's disk. One without a size takes everything.</param>
internal sealed class WorkingFileSpace(Func<(long Free, long Total)> disk, TimeProvider time)
{
    /// <summary>So long, a node's upload counts as written, because many nodes ask at once.</summary>
    private static readonly TimeSpan s_promisedFor = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, (long Bytes, long At)> _promised = new(StringComparer.Ordinal);

    /// <summary>The bytes that must stay free on a disk of a size.</summary>
    public Func<long, long> Kept { get; init; } = DiskReserve.KeptFromWorkingFiles;

    public static WorkingFileSpace Of(IBlobStore blobs, TimeProvider time) => new(
        () => blobs.Folder is { } at && new DriveInfo(at.Root) is var disk
            ? (disk.AvailableFreeSpace, disk.TotalSize)
            : default,
        time);

    /// <summary>Says why the store does not take them now; null: it does.</summary>
    public string? Refusal(string node, HeldUpload upload, bool hasBucket)
    {
        var (bytes, (free, total)) = (upload.Bytes - (hasBucket ? upload.LargeBytes : 0), disk());
        var kept = upload.IsWithEnd ? Kept(total) / 2 : Kept(total);
        if (total == 0 || bytes <= 0) return null;
        lock (_gate)
        {
            foreach (var (name, promise) in _promised)
            {
                if (time.GetElapsedTime(promise.At) > s_promisedFor) _promised.Remove(name);
            }

            if (!upload.IsWithEnd) _promised.Remove(node);
            if (bytes > free - kept - _promised.Values.Sum(promise => promise.Bytes))
            {
                return $"the silo's disk has {Readable.Size(free)} free, and keeps {Readable.Size(kept)} for outputs";
            }

            if (!upload.IsWithEnd) _promised[node] = (bytes, time.GetTimestamp());
            return null;
        }
    }
}
