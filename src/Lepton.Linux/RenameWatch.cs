using static Lepton.Linux.FileEvents;

namespace Lepton.Linux;

/// <summary>Lists the renames within a folder, also of names that existed only for a moment.</summary>
/// <remarks>It misses those in folders beyond its limits and the system's.</remarks>
internal sealed class RenameWatch(ConfinedFolder top) : IDisposable
{
    private const int DepthAtMost = 4;

    private readonly FileEvents _events = new();
    private readonly Dictionary<int, string> _folders = [];
    private (int Cookie, string Name) _moving;
    private int _watchesAtMost = 1000;

    /// <summary>Returns the renames since the last call. The first call begins the watch.</summary>
    public List<(string From, string To, bool IsFolder)> Read()
    {
        var renames = new List<(string, string, bool)>();
        Watch("");
        foreach (var (watch, mask, cookie, last) in _watchesAtMost > 0 ? _events.Take() : [])
        {
            if ((mask & Ignored) != 0) _folders.Remove(watch);
            if (!_folders.TryGetValue(watch, out var folder)) continue;
            var (name, isFolder) = (Path.Join(folder, last), (mask & OfFolder) != 0);
            if ((mask & MovedFrom) != 0) _moving = (cookie, name);
            else if (isFolder) Watch(name);
            if ((mask & MovedTo) != 0 && cookie == _moving.Cookie) renames.Add((_moving.Name, name, isFolder));
        }

        return renames;
    }

    public void Dispose()
    {
        _watchesAtMost = 0;
        _events.Dispose();
    }

    private void Watch(string name)
    {
        if (_folders.Count >= _watchesAtMost || name.AsSpan().Count('/') >= DepthAtMost) return;
        try
        {
            using var held = top.Hold(name, out _);
            var watch = held is null ? -1 : _events.Watch(held, MovedFrom | MovedTo | Created);
            if (watch < 0 || _folders.GetValueOrDefault(watch) == name) return;
            _folders[watch] = name;
        }
        catch (IOException)
        {
            _watchesAtMost = _folders.Count;
        }

        foreach (var inner in top.Entries(name, depth: 0).Where(one => one.Kind == FileKind.Folder)) Watch(inner.Name);
    }
}
