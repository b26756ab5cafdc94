using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Lepton.Linux;
using Microsoft.Win32.SafeHandles;

namespace Lepton.Folders.Packing;

/// <summary>Walks by the calls of Linux, which also reach names that are not UTF-8 and files that are locked.</summary>
[SupportedOSPlatform("linux")]
internal sealed class LinuxDisk : IDisk
{
    public List<byte[]>? Names(byte[] folder, out string why)
    {
        var names = FileCalls.Names(folder);
        why = names is null ? Marshal.GetPInvokeErrorMessage(Marshal.GetLastPInvokeError()) : "";
        return names?.ConvertAll(entry => entry.Name);
    }

    public IHeldFile? Hold(byte[] path, bool follow)
    {
        var handle = follow ? FileCalls.Hold(path) : FileCalls.HoldItself(path);
        if (!handle.IsInvalid) return new Held(handle);
        handle.Dispose();
        return null;
    }

    private sealed class Held(SafeFileHandle handle) : IHeldFile
    {
        public FileState? State => FileCalls.StateOf(handle);

        public string Path => FileCalls.PathOf(handle);

        public string Place => FileCalls.PlaceOf(handle);

        public string Target => RawName.ToText(FileCalls.TargetOf(handle) ?? []);

        public Stream Open() => FileCalls.ReadUnlocked(Path);

        public void Dispose() => handle.Dispose();
    }
}
