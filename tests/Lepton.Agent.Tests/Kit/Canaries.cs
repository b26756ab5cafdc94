using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Lepton.Agent.Tests.Kit;

/// <summary>A folder that nobody may touch. The kernel records each read, listing and change (inotify).</summary>
internal sealed partial class Canaries : IDisposable
{
    private const int NonBlockingAndCloseOnExec = 0x80800, AllButOpenAndClose = 0xFC7, MaskAt = 4, NameAt = 16;

    private readonly SafeFileHandle _events = new(Init(NonBlockingAndCloseOnExec), ownsHandle: true);

    public Canaries(string folder)
    {
        string[] folders = [folder, Path.Combine(folder, "runs")];
        foreach (var path in folders)
        {
            File.WriteAllText(Path.Combine(Directory.CreateDirectory(path).FullName, "canary"), "secret");
        }

        Assert.All(folders, path => Assert.True(Watch(_events, path, AllButOpenAndClose) >= 0));
    }

    public void AssertUntouched()
    {
        var first = new byte[4096];
        if (Read(_events, first, first.Length) <= 0) return;
        var name = Encoding.UTF8.GetString(first, NameAt, BitConverter.ToInt32(first, NameAt - 4)).TrimEnd('\0');
        Assert.Fail($"'outside/{name}' had the inotify event 0x{BitConverter.ToInt32(first, MaskAt):X}.");
    }

    public void Dispose() => _events.Dispose();

    [LibraryImport("libc", EntryPoint = "inotify_init1")]
    private static partial int Init(int flags);

    [LibraryImport("libc", EntryPoint = "inotify_add_watch", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Watch(SafeFileHandle events, string path, int mask);

    [LibraryImport("libc", EntryPoint = "read")]
    private static partial nint Read(SafeFileHandle events, [Out] byte[] into, nint length);
}
