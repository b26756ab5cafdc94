using Lepton.Contracts;

namespace Lepton.Hosting;

/// <summary>Keeps the unfinished large artifacts of a silo, so that a transfer resumes after a break.</summary>
internal sealed class IncomingFiles : IDisposable
{
    private const string BootFile = "/proc/sys/kernel/random/boot_id";

    private static readonly TimeSpan s_abandonedAfter = TimeSpan.FromMinutes(30);
    private static readonly string s_boot = File.Exists(BootFile) ? File.ReadAllText(BootFile) : $"{Guid.NewGuid()}";

    private readonly Dictionary<string, IncomingFile> _open = new(StringComparer.Ordinal);
    private readonly HashSet<IncomingFile> _storing = [];
    private readonly BlobFolder _folder;
    private readonly RegionArtifacts _artifacts;
    private readonly ArtifactOptions _options;
    private readonly TimeProvider _time;
    private readonly string _suffix;
    private ITimer? _sweeps;

    public IncomingFiles(BlobFolder folder, RegionArtifacts artifacts, ArtifactOptions options, TimeProvider time)
    {
        (_folder, _artifacts, _options, _time) = (folder, artifacts, options, time);

        // Silos that share a folder must not write to the same file.
        _suffix = options.IsShared ? $"-{Guid.NewGuid():N}" : "";
        if (Directory.Exists(Root)) StartSweeps();
    }

    private string Root => Path.Combine(_folder.Root, "partial");

    /// <summary>Returns the file of this name and size, with what has arrived before.</summary>
    /// <exception cref="InvalidDataException">The region never takes a file of this size.</exception>
    /// <exception cref="StoreUnavailableException">The disk has no space for it now.</exception>
    public IncomingFile Open(string name, long sizeBytes) => _folder.Guard(() =>
    {
        if (sizeBytes > _options.MaxArtifactBytes) throw HashingWriter.TooLarge(_options.MaxArtifactBytes);
        var path = Path.Combine(Root, FormattableString.Invariant($"{name}-{sizeBytes}{_suffix}"));
        lock (_open)
        {
            if (_open.TryGetValue(path, out var known)) return known;
            Directory.CreateDirectory(Root);
            StartSweeps();
            if (File.Exists(path)) File.SetLastWriteTimeUtc(path, DateTime.UtcNow);
            return _open[path] = new(_folder, path, sizeBytes, s_boot, _artifacts.Count);
        }
    });

    /// <summary>Stores a complete file, unless it has another hash than the expected one. Returns its hash.</summary>
    public async Task<string> Store(IncomingFile file, ArtifactNotes notes, string? expected)
    {
        lock (_open)
        {
            if (_open.GetValueOrDefault(file.Path) != file || !_storing.Add(file))
            {
                throw new StoreUnavailableException("Another request is storing the file.", unknown: false);
            }
        }

        try
        {
            var hash = await file.Hash();
            if (hash != (expected ?? hash)) return hash;
            await _artifacts.Commit(hash, notes, () => file.Store(hash, _time.GetUtcNow()));
            return hash;
        }
        finally
        {
            lock (_open) Remove(file);
        }
    }

    public void Dispose()
    {
        _sweeps?.Dispose();
        lock (_open) _open.Values.ToList().ForEach(file => file.Dispose());
    }

    /// <summary>Removes the files to which nobody has written for a while.</summary>
    public void Sweep()
    {
        lock (_open)
        {
            foreach (var found in new DirectoryInfo(Root).GetFiles())
            {
                if (DateTime.UtcNow - found.LastWriteTimeUtc < s_abandonedAfter) continue;
                if (!_open.TryGetValue(found.FullName, out var file)) found.Delete();
                else if (!_storing.Contains(file)) Remove(file);
            }
        }
    }

    private void StartSweeps() => _sweeps ??= _time.CreateTimer(
        _ => BackgroundTask.Observe(Task.Run(Sweep)), null, s_abandonedAfter / 6, s_abandonedAfter / 6);

    private void Remove(IncomingFile file)
    {
        _open.Remove(file.Path);
        _storing.Remove(file);
        file.Dispose();
        file.Delete();
    }
}
