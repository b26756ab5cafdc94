using System.Collections.Concurrent;
using System.Formats.Tar;
using System.IO.Pipelines;
using System.Reflection;
using System.Runtime.InteropServices;

namespace Lepton.Client;

/// <summary>The running program as the worker of methods and maps: its command and its folder.</summary>
internal static class OwnProgram
{
    /// <summary>The command line has the same limits for a folder.</summary>
    private const int BytesAtMost = 1 << 30, FilesAtMost = 100_000;

    private const string Otherwise = "Name the worker's program in the Run of the options or of their Spec.";

    private static readonly string[] s_environment = ["DOTNET_ENVIRONMENT", "ASPNETCORE_ENVIRONMENT"];

    private static readonly ConcurrentDictionary<string, bool> s_maps = new();

    private static bool s_isWorker;
    private static string? s_environmentName;

    /// <summary>Notes that this program would run methods and these maps if it were started as a worker.</summary>
    /// <param name="environment">The name of its host's environment; null: it has no host.</param>
    public static void Offer(IEnumerable<string> maps, string? environment)
    {
        (s_isWorker, s_environmentName) = (true, environment ?? s_environmentName);
        foreach (var map in maps) s_maps[map] = true;
    }

    public static bool IsMeant(SpecRun? run) => run is null or { Command: null, Script: null, Args: null };

    /// <summary>Adds the command that starts this program, and the name of its environment.</summary>
    /// <param name="map">The function that it must serve; null: a method.</param>
    /// <param name="isSent">False if a test runs the work in this process.</param>
    /// <param name="inherited">What the job sets for all its tasks.</param>
    public static SpecRun Start(SpecRun run, string? map, bool isSent, SpecRun? inherited = null)
    {
        var variables = new Dictionary<string, string>(run.Env ?? []);
        var name = s_environmentName
            ?? s_environment.Select(Environment.GetEnvironmentVariable).FirstOrDefault(one => one is { Length: > 0 });
        var isNamed = s_environment.Any(one => variables.ContainsKey(one) || inherited?.Env?.ContainsKey(one) == true);
        foreach (var variable in name is null || isNamed ? [] : s_environment) variables[variable] = name!;
        return run with { Command = isSent ? CommandFor(map) : ["dotnet"], Env = variables };
    }

    /// <summary>Refuses a program that would not serve: as a worker it would hang, or start jobs itself.</summary>
    private static string[] CommandFor(string? map)
    {
        if (map is null ? !s_isWorker : !s_maps.ContainsKey(map))
        {
            throw new InvalidOperationException(map is null
                ? "This program is no worker. Begin it with: if (await app.Services.RunLeptonWorkerAsync()) return; "
                    + $"In a test, use the package Lepton.Client.Testing. {Otherwise}"
                : $"This program is no worker for '{map}'. Register a handler with AddMapHandler, and call "
                    + $"RunLeptonWorkerAsync or RunMapWorkerAsync before MapAsync. {Otherwise}");
        }

        if (Assembly.GetEntryAssembly() is { } main && (main.GetName().Name is "testhost" or "ReSharperTestRunner"
            || File.Exists(Path.Combine(AppContext.BaseDirectory, "Microsoft.Testing.Platform.dll"))))
        {
            throw new InvalidOperationException(
                $"A test runner cannot be a worker. Use the package Lepton.Client.Testing. {Otherwise}");
        }

        var (folder, entry) = (AppContext.BaseDirectory, $"{Assembly.GetEntryAssembly()?.GetName().Name}.dll");
        var hasOwnRuntime = RuntimeEnvironment.GetRuntimeDirectory() == folder;
        if (!hasOwnRuntime && File.Exists(Path.Combine(folder, entry))) return ["dotnet", entry];
        return OperatingSystem.IsLinux() && Path.GetFileName(Environment.ProcessPath) is { } file
            && File.Exists(Path.Combine(folder, file))
            ? [$"./{file}"]
            : throw new NotSupportedException($"{folder} holds no program that runs on Linux. {Otherwise}");
    }

    /// <summary>Writes a tar file of a program. The same folder gives the same bytes.</summary>
    /// <param name="folder">Null: the archive holds only <paramref name="more"/>.</param>
    public static async Task Pack(
        string? folder, Stream archive, (string Name, byte[] Content)? more, CancellationToken cancel)
    {
        var program = folder is null ? null : new ProgramFiles(folder);
        List<FileInfo> files = [.. program?.Find().Take(FilesAtMost + 1) ?? []];
        if (program?.Note is { } note) await Console.Error.WriteLineAsync($"lepton: {note}", cancel);
        if (files.Count > FilesAtMost || files.Sum(file => file.Length) > BytesAtMost)
        {
            throw new InvalidOperationException($"{folder} holds more than 1 GiB or 100,000 files. {Otherwise}");
        }

        await using var writer = new TarWriter(archive, TarEntryFormat.Gnu, leaveOpen: true);
        foreach (var file in files.OrderBy(file => file.FullName, StringComparer.Ordinal))
        {
            var name = Path.GetRelativePath(folder!, file.FullName).Replace(Path.DirectorySeparatorChar, '/');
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

        if (more is not { } added) return;
        var last =
            new GnuTarEntry(TarEntryType.RegularFile, added.Name) { ModificationTime = DateTimeOffset.UnixEpoch };
        last.DataStream = new MemoryStream(added.Content);
        await writer.WriteEntryAsync(last, cancel);
    }
}
