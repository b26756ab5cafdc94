using System.Text;
using Lepton.Linux;

namespace Lepton.Agent.Checkpoints;

/// <summary>Sees which restored files are read before they are changed.</summary>
/// <remarks>
/// A mapped file causes no read event, so opening it counts. Kernels before 6.10 also report the agent's own O_PATH
/// descriptors as opened or closed. There the access time shows a mapping.
/// </remarks>
/// <param name="draft">A free path beyond the reach of the job.</param>
internal sealed class FileReads(ConfinedFolder checkpoint, ConfinedFolder restore, string draft) : IDisposable
{
    private const int Opens = FileEvents.Opened | FileEvents.Closed;

    private const int WritesKept = 4096;

    private readonly FileEvents _events = new();
    private readonly Dictionary<int, Watched> _unchanged = [];
    private readonly HashSet<int> _opened = [], _restoreFolders = [];
    private readonly Dictionary<int, string> _folders = [];
    private readonly List<string> _written = [];

    /// <summary>For each file that was read or opened, how many files had been written by then.</summary>
    private readonly Dictionary<string, int> _readAfter = [];

    /// <summary>The names of the files that were read.</summary>
    public HashSet<string> Read { get; } = [];

    /// <summary>The files that were opened and not written to. They may be mapped.</summary>
    public IEnumerable<string> Open => _opened.Where(_unchanged.ContainsKey).Select(watch => _unchanged[watch].Name);

    public bool MayHaveMissed { get; private set; }

    public bool UsesAccessTimes { get; set; }

    /// <summary>The files that were created or changed beside the restored ones before this one was read.</summary>
    public IEnumerable<string> WrittenBefore(string name) => _written.Take(_readAfter.GetValueOrDefault(name));

    /// <exception cref="IOException">A limit of inotify is reached.</exception>
    public void Watch(IEnumerable<string> names)
    {
        var withAccessTimes = Probe(draft);
        var mask = FileEvents.Accessed | FileEvents.Modified | FileEvents.Renamed | (UsesAccessTimes ? 0 : Opens);
        foreach (var name in names)
        {
            using var copy = restore.Hold(name, out _);
            if (copy is not null) _unchanged[_events.Watch(copy, mask)] = new(name, IsInFolder: false);

            using var file = checkpoint.Hold(name, out _);
            var state = file is null ? null : FileCalls.StateOf(file);
            MayHaveMissed |= file is null || (UsesAccessTimes && state?.Device != withAccessTimes);
            if (file is null) continue;
            _unchanged[_events.Watch(file, mask)] = UsesAccessTimes && state?.Device == withAccessTimes
                ? new(name, state, File.GetLastAccessTimeUtc(file))
                : new(name);
        }

        // One queue has the events of files and folders in their true order.
        foreach (var name in _unchanged.Values.Select(one => Path.GetDirectoryName(one.Name)!).Append("").Distinct())
        {
            using var parent = checkpoint.Hold(name, out _);
            if (parent is not null) _folders[_events.Watch(parent, FileEvents.Created)] = name;
        }

        // A container mounts RESTORE_FROM read-only, which leaves access times as they are.
        foreach (var name in UsesAccessTimes ? _unchanged.Values.Select(one => one.Name) : [])
        {
            using var parent = restore.Hold(Path.GetDirectoryName(name)!, out _);
            if (parent is not null) _restoreFolders.Add(_events.Watch(parent, FileEvents.Opened));
        }

        _events.Take();
    }

    public void Update()
    {
        var before = _written.Count;
        foreach (var (watch, mask, _, child) in _events.Take())
        {
            if (mask == FileEvents.Created && _folders.TryGetValue(watch, out var at)) Wrote(Path.Join(at, child));
            MayHaveMissed |= mask == FileEvents.Overflow
                || (mask == FileEvents.Opened && _restoreFolders.Contains(watch));
            if (!_unchanged.TryGetValue(watch, out var file)) continue;

            // A copy opens its source, creates its target, and only then reads.
            if (mask is FileEvents.Opened or FileEvents.Accessed && !Read.Contains(file.Name))
            {
                _readAfter[file.Name] = _written.Count;
            }

            if ((mask & (FileEvents.Accessed | FileEvents.Closed)) != 0) Read.Add(file.Name);
            if (mask == FileEvents.Modified && file.IsInFolder) Wrote(file.Name);
            if (mask == FileEvents.Opened) _opened.Add(watch);

            // The agent itself reads a file that has a new name.
            MayHaveMissed |= mask == FileEvents.Renamed;
            if (mask is FileEvents.Modified or FileEvents.Renamed or FileEvents.Ignored) _unchanged.Remove(watch);
        }

        foreach (var (name, state, accessedAt, _) in _unchanged.Values.Where(file => file.State is not null))
        {
            using var file = checkpoint.Hold(name, out _);
            var wasAccessed = file is not null && File.GetLastAccessTimeUtc(file) != accessedAt;
            if (wasAccessed && FileCalls.StateOf(file!) == state && Read.Add(name)) _readAfter[name] = before;
        }
    }

    /// <summary>Stops watching files that the agent itself will read.</summary>
    /// <param name="areChanged">They no longer hold what was restored, so no later read of them counts.</param>
    public void Forget(IReadOnlySet<string> names, bool areChanged)
    {
        foreach (var watch in _unchanged.Where(one => one.Value.IsInFolder && names.Contains(one.Value.Name)).ToList())
        {
            _unchanged.Remove(watch.Key);
            if (areChanged) Wrote(watch.Value.Name);
            else MayHaveMissed = true;
        }
    }

    public void Dispose() => _events.Dispose();

    private void Wrote(string name)
    {
        if (_written.Count < WritesKept) _written.Add(name);
    }

    /// <summary>Tries the kernel on a file of the agent. Returns its device if that records access times.</summary>
    private ulong? Probe(string path)
    {
        File.WriteAllText(path, "probe");
        File.SetLastAccessTimeUtc(path, DateTime.UnixEpoch);
        using (var held = FileCalls.Hold(Encoding.UTF8.GetBytes(path))) _events.Watch(held, Opens);
        FileCalls.Hold(Encoding.UTF8.GetBytes(path)).Dispose();
        UsesAccessTimes |= _events.Take().Count > 0;
        File.ReadAllText(path);
        var device = File.GetLastAccessTimeUtc(path) > DateTime.UnixEpoch ? FileCalls.StateOf(path)?.Device : null;
        File.Delete(path);
        return device;
    }

    private sealed record Watched(
        string Name, FileState? State = null, DateTime AccessedAt = default, bool IsInFolder = true);
}
