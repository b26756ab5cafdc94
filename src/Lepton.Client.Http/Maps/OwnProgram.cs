using System.Collections.Concurrent;
using System.Formats.Tar;
using System.IO.Pipelines;
using System.Reflection;
using System.Runtime.InteropServices;

namespace Lepton.Client;

/// <summary>The running program as the worker of a map: its command and its folder.</summary>
internal static class OwnProgram
{
    /// <summary>The command line has the same limits for a folder.</summary>
    private const int BytesAtMost = 1 << 30, FilesAtMost = 100_000;

    private const string Otherwise = "Name the workers' program in MapOptions.Spec.Run.";

    private static readonly ConcurrentDictionary<string, bool> s_offered = new();

    /// <summary>Notes that this program would serve the function if it were started as a worker.</summary>
    public static void Offer(string function) => s_offered[function] = true;

    /// <summary>Refuses a program that would not serve: as a worker it would hang, or start maps itself.</summary>
    public static string[] CommandFor(string function)
    {
        if (!s_offered.ContainsKey(function))
        {
            throw new InvalidOperationException(
                $"This program is no worker for '{function}'. Register a handler with AddMapHandler, and call "
                + "RunMapWorkerAsync before MapAsync. Or name another program in MapOptions.Spec.Run.");
        }

        var (folder, entry) = (AppContext.BaseDirectory, $"{Assembly.GetEntryAssembly()?.GetName().Name}.dll");
        var hasOwnRuntime = RuntimeEnvironment.GetRuntimeDirectory() == folder;
        if (!hasOwnRuntime && File.Exists(Path.Combine(folder, entry))) return ["dotnet", entry];
        return OperatingSystem.IsLinux() && Path.GetFileName(Environment.ProcessPath) is { } file
            && File.Exists(Path.Combine(folder, file))
            ? [$"./{file}"]
            : throw new NotSupportedException($"{folder} holds no program that runs on Linux. {Otherwise}");
    }

    /// <summary>Writes a tar file without hidden files. The same folder gives the same bytes.</summary>
    public static async Task Pack(string folder, Stream archive, CancellationToken cancel)
    {
        var everywhere = new EnumerationOptions { RecurseSubdirectories = true, IgnoreInaccessible = false };
        var files = new DirectoryInfo(folder).EnumerateFiles("*", everywhere).Take(FilesAtMost + 1).ToList();
        if (files.Count > FilesAtMost || files.Sum(file => file.Length) > BytesAtMost)
        {
            throw new InvalidOperationException($"{folder} holds more than 1 GiB or 100,000 files. {Otherwise}");
        }

        await using var writer = new TarWriter(archive, TarEntryFormat.Gnu, leaveOpen: true);
        foreach (var file in files.OrderBy(file => file.FullName, StringComparer.Ordinal))
        {
            var name = Path.GetRelativePath(folder, file.FullName).Replace(Path.DirectorySeparatorChar, '/');
            var entry = new GnuTarEntry(TarEntryType.RegularFile, name) { ModificationTime = file.LastWriteTimeUtc };
            if (!OperatingSystem.IsWindows()) entry.Mode = file.UnixFileMode;
            // Sockets and named pipes have no length, and must not be opened.
            await using var content = file.Length == 0
                ? Stream.Null
                : file.Open(FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            // The writer measures a stream that cannot seek after it is copied, so a file may grow meanwhile.
            await using var once = entry.DataStream = PipeReader.Create(content).AsStream();
            await writer.WriteEntryAsync(entry, cancel);
        }
    }
}
