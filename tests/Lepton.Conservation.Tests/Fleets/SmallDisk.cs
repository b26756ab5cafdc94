using System.Diagnostics;

namespace Lepton.Conservation.Tests.Fleets;

/// <summary>A real file system that is small enough to be filled. It exists in the test's mount namespace.</summary>
internal sealed class SmallDisk(string folder) : IAsyncDisposable
{
    public string Folder => folder;

    private string Filler => Path.Combine(folder, "filler");

    public static void SkipWithoutMounts() => Assert.SkipWhen(
        Environment.GetEnvironmentVariable("LEPTON_SMALL_DISK") is null,
        "It mounts disks, and so needs the mount namespace of `bash infra/test.sh --all Conservation`.");

    public static async Task<SmallDisk> Mount(string folder, long bytes)
    {
        Directory.CreateDirectory(folder);
        await Run("mount", "-t", "tmpfs", "-o", $"size={bytes}", "tmpfs", folder);
        return new SmallDisk(folder);
    }

    /// <summary>Somebody else takes all but this part of the disk.</summary>
    public void Fill(int percentFree)
    {
        var disk = new DriveInfo(folder);
        using var filler = new FileStream(Filler, FileMode.Append, FileAccess.Write, FileShare.None, bufferSize: 0);
        var block = new byte[256 << 10];
        try
        {
            while (disk.AvailableFreeSpace > disk.TotalSize * percentFree / 100) filler.Write(block);
        }
        catch (IOException)
        {
            // The last block did not fit.
        }
    }

    public void Free() => File.Delete(Filler);

    public async ValueTask DisposeAsync() => await Run("umount", "--lazy", folder);

    private static async Task Run(string program, params string[] arguments)
    {
        using var process = Process.Start(program, arguments);
        await process.WaitForExitAsync();
        if (process.ExitCode != 0) throw new IOException($"{program} {string.Join(' ', arguments)} has failed.");
    }
}
