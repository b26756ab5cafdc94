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
    public async Task Folders_that_their_owner_made_read_only_are_removed()
    {
        // The other user may be unable to enter root's own temporary folder.
        var parent = Environment.IsPrivilegedProcess ? "/tmp" : Path.GetTempPath();
        var top = Path.Combine(parent, $"lepton-read-only-{Guid.NewGuid():N}");

        await Task.Factory.StartNew(
            CreateAndDelete, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

        Assert.False(Directory.Exists(top));

        void CreateAndDelete()
        {
            _ = SetFileUser(Nobody);
            var inner = Directory.CreateDirectory(Path.Combine(top, "modules", "v1"));
            File.WriteAllText(Path.Combine(inner.FullName, "data"), "x");
            inner.UnixFileMode = UnixFileMode.None;
            inner.Parent!.UnixFileMode = UnixFileMode.UserRead | UnixFileMode.UserExecute;
            FileCalls.DeleteFolder(Encoding.UTF8.GetBytes(top));
        }
    }

    [DllImport("libc", EntryPoint = "setfsuid")]
    private static extern int SetFileUser(uint user);
}
