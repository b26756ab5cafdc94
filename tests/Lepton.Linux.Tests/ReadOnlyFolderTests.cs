using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Text;

namespace Lepton.Linux.Tests;

[SupportedOSPlatform("linux")]
public sealed class ReadOnlyFolderTests
{
    private const uint Nobody = 65534;

    /// <summary>Root may remove everything, so the thread touches files as another user.</summary>
    [Fact]
    public void Folders_that_their_owner_made_read_only_are_removed()
    {
        var top = Path.Combine(Path.GetTempPath(), $"lepton-read-only-{Guid.NewGuid():N}");
        var thread = new Thread(() =>
        {
            _ = SetFileUser(Nobody);
            var inner = Directory.CreateDirectory(Path.Combine(top, "modules", "v1"));
            File.WriteAllText(Path.Combine(inner.FullName, "data"), "x");
            inner.UnixFileMode = UnixFileMode.None;
            inner.Parent!.UnixFileMode = UnixFileMode.UserRead | UnixFileMode.UserExecute;
            FileCalls.DeleteFolder(Encoding.UTF8.GetBytes(top));
        });
        thread.Start();
        thread.Join();

        Assert.False(Directory.Exists(top));
    }

    [DllImport("libc", EntryPoint = "setfsuid")]
    private static extern int SetFileUser(uint user);
}
