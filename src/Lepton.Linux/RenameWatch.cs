using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Lepton.Linux;

/// <summary>Lists the renames within a folder by inotify, also of names that existed only for a moment.</summary>
/// <remarks>It lists nothing once the system's limits are reached.</remarks>
internal sealed partial class RenameWatch(ConfinedFolder top) : IDisposable
{
    private const int NonBlocking = 0x800, MovedFrom = 0x40, MovedTo = 0x80, Created = 0x100, Ignored = 0x8000;
    private const int OfFolder = 0x40000000, EventBytes = 16;

    private static readonly (int Depth, int Watches) s_limits = (4, 1000);

    private readonly SafeFileHandle _events = new(Open(NonBlocking | FileCalls.CloseOnExec), ownsHandle: true);
    private readonly Dictionary<int, string> _folders = [];
    private readonly byte[] _buffer = new byte[16 << 10];
    private (int Cookie, string Name) _moving;

    /// <summary>Returns the renames since the last call. The first call begins the watch.</summary>
    public List<(string From, string To, bool IsFolder)> Read()
    {
        var renames = new List<(string, string, bool)>();
        if (_events.IsInvalid || _events.IsClosed) return renames;
        Watch("");
        while ((int)Read(_events, _buffer, _buffer.Length) is > 0 and var length)
        {
            for (var rest = _buffer.AsSpan(0, length); !rest.IsEmpty;)
            {
                var head = MemoryMarshal.Cast<byte, int>(rest[..EventBytes]);
                var (watch, mask, cookie) = (head[0], head[1], head[2]);
                var last = RawName.ToText(rest.Slice(EventBytes, head[3]).TrimEnd((byte)0));
                rest = rest[(EventBytes + head[3])..];
                if ((mask & Ignored) != 0) _folders.Remove(watch);
                if (!_folders.TryGetValue(watch, out var folder)) continue;
                var (name, isFolder) = (Path.Join(folder, last), (mask & OfFolder) != 0);
                if ((mask & MovedFrom) != 0) _moving = (cookie, name);
                else if (isFolder) Watch(name);
                if ((mask & MovedTo) != 0 && cookie == _moving.Cookie) renames.Add((_moving.Name, name, isFolder));
            }
        }

        return renames;
    }

    public void Dispose() => _events.Dispose();

    private void Watch(string name)
    {
        if (_folders.Count >= s_limits.Watches || name.AsSpan().Count('/') >= s_limits.Depth) return;
        using var held = top.Hold(name, out _);
        var watch = held is null ? -1 : AddWatch(_events, FileCalls.PathOf(held), MovedFrom | MovedTo | Created);
        if (watch < 0 || _folders.GetValueOrDefault(watch) == name) return;
        _folders[watch] = name;
        foreach (var inner in top.Entries(name, depth: 0).Where(one => one.Kind == FileKind.Folder)) Watch(inner.Name);
    }

    [LibraryImport("libc", EntryPoint = "inotify_init1")]
    private static partial int Open(int flags);

    [LibraryImport("libc", EntryPoint = "inotify_add_watch", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int AddWatch(SafeFileHandle events, string path, int mask);

    [LibraryImport("libc", EntryPoint = "read")]
    private static partial nint Read(SafeFileHandle events, [Out] byte[] buffer, nint size);
}
