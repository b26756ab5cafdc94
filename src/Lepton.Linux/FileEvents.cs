using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Lepton.Linux;

/// <summary>An inotify instance. It sees all processes of this machine, also those in containers.</summary>
internal sealed partial class FileEvents : IDisposable
{
    public const int Accessed = 0x1, Modified = 0x2, Closed = 0x18, Opened = 0x20, Renamed = 0x800, Overflow = 0x4000;
    public const int MovedFrom = 0x40, MovedTo = 0x80, Created = 0x100, Ignored = 0x8000, OfFolder = 0x40000000;

    private const int NonBlockingAndCloseOnExec = 0x80800;

    // These are the size and the offsets of struct inotify_event.
    private const int EventBytes = 16, MaskAt = 4, CookieAt = 8, NameLengthAt = 12;

    private readonly SafeFileHandle _queue = new(Create(NonBlockingAndCloseOnExec), ownsHandle: true);
    private readonly byte[] _buffer = new byte[16 << 10];

    /// <summary>Returns the number of the watch, which all names of a file share.</summary>
    /// <exception cref="IOException">The user has no instances or watches left.</exception>
    public int Watch(SafeFileHandle held, int mask) =>
        Add((int)_queue.DangerousGetHandle(), FileCalls.PathOf(held), mask) is >= 0 and var watch
            ? watch
            : throw FileCalls.Failure("inotify");

    /// <summary>Returns the events since the last call, without waiting.</summary>
    public List<(int Watch, int Mask, int Cookie, string Name)> Take()
    {
        var events = new List<(int, int, int, string)>();
        for (nint length = _buffer.Length; length > _buffer.Length / 2;)
        {
            length = Read((int)_queue.DangerousGetHandle(), _buffer, _buffer.Length);
            for (var at = 0; at < length; at += EventBytes + Number(at + NameLengthAt))
            {
                var name = _buffer.AsSpan(at + EventBytes, Number(at + NameLengthAt)).TrimEnd((byte)0);
                events.Add((Number(at), Number(at + MaskAt), Number(at + CookieAt), RawName.ToText(name)));
            }
        }

        return events;

        int Number(int at) => BitConverter.ToInt32(_buffer, at);
    }

    public void Dispose() => _queue.Dispose();

    [LibraryImport("libc", EntryPoint = "inotify_init1")]
    private static partial int Create(int flags);

    [LibraryImport(
        "libc", EntryPoint = "inotify_add_watch", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Add(int queue, string path, int mask);

    [LibraryImport("libc", EntryPoint = "read")]
    private static partial nint Read(int queue, [Out] byte[] buffer, nint size);
}
