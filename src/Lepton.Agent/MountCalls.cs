using System.Runtime.InteropServices;

namespace Lepton.Agent;

/// <summary>Mounts and unmounts file systems. After a refusal, the last error says why.</summary>
internal static partial class MountCalls
{
    private const int NoSetuidNoDevices = 2 | 4, Bind = 0x1000, Recursive = 0x4000, Slave = 0x80000, Detach = 2;

    public static bool MountTmpfs(string name, string path, string options) =>
        Mount(name, path, "tmpfs", NoSetuidNoDevices, options) == 0;

    /// <summary>Also binds the mounts below the source. Removing the copies leaves their originals in place.</summary>
    public static bool BindTree(string source, string path) =>
        Mount(source, path, null, Bind | Recursive, null) == 0 && Mount(null, path, null, Slave | Recursive, null) == 0;

    /// <summary>Removes a mount with all below it. Whoever uses them keeps them.</summary>
    public static void Remove(string path) => _ = Unmount(path, Detach);

    [LibraryImport("libc", EntryPoint = "mount", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Mount(string? source, string target, string? type, nuint flags, string? options);

    [LibraryImport("libc", EntryPoint = "umount2", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Unmount(string target, int flags);
}
