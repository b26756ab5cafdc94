using System.Diagnostics;
using Lepton.Tests.Shared;

namespace Lepton.Benchmarks.Moves;

/// <summary>Copies a folder with rclone, from its own WebDAV server at the other end of the link.</summary>
internal static class RcloneCopy
{
    public static async Task<double> Seconds(
        TwoRegions fleet, LongLink link, string files, int streams, CancellationToken cancel)
    {
        var (port, folder) = (ReservedPorts.Block(2), fleet.Folder);
        var (log, copy) = ($"rclone-{port}.log", folder.PathOf("rclone-copy"));
        string[] rclone = ["rclone", "--config", "/dev/null"];
        link.Relay(port + 1, port);
        var server = folder.Start(log, [.. rclone, "serve", "webdav", files, "--addr", $"127.0.0.1:{port}"]);
        await fleet.Until("rclone", () => Task.FromResult(server.HasExited || folder.EndOf(log).Length > 0));
        var watch = Stopwatch.StartNew();
        var client = folder.Start(log,
        [
            .. rclone, "copy", ":webdav:", copy, "--webdav-url", $"http://127.0.0.1:{port + 1}",
            "--webdav-pacer-min-sleep", "0", "--transfers", $"{streams}", "--multi-thread-streams", $"{streams}",
        ]);
        await client.WaitForExitAsync(cancel);
        watch.Stop();
        server.Kill();
        if (client.ExitCode != 0) throw new UsageException($"rclone has failed.{folder.EndOf(log)}");
        Directory.Delete(copy, recursive: true);
        return watch.Elapsed.TotalSeconds;
    }
}
