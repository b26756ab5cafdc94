using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Lepton.Tests.Shared;

/// <summary>
/// The release of this machine's platform. <c>LEPTON_TEST_RELEASE</c> names a folder that <c>infra/pack.sh</c> has
/// filled. Without it, the last build is packed on first use.
/// </summary>
internal static class ReleaseFiles
{
    private static readonly Lazy<Task<string>> s_folder = new(Pack);

    public static string Platform => $"linux-{RuntimeInformation.ProcessArchitecture}".ToLowerInvariant();

    public static Task<string> Folder() => s_folder.Value;

    /// <summary>Unpacks the archive into a folder, and returns the path of its <c>lepton</c>.</summary>
    public static async Task<string> Unpack(string target)
    {
        var archive = Directory.GetFiles(await Folder(), $"lepton-*-{Platform}.tar.gz").Single();
        await Run("tar", "-xf", archive, "--strip-components=1", "-C", Directory.CreateDirectory(target).FullName);
        return Path.Combine(target, "lepton");
    }

    private static async Task<string> Pack()
    {
        if (Environment.GetEnvironmentVariable("LEPTON_TEST_RELEASE") is { Length: > 0 } named)
        {
            return Path.GetFullPath(named, RepositoryRoot.Folder);
        }

        var folder = Directory.CreateTempSubdirectory("lepton-release-").FullName;
        AppDomain.CurrentDomain.ProcessExit += (_, _) => Directory.Delete(folder, recursive: true);
        var script = RepositoryRoot.PathOf("infra", "pack.sh");
        await Run(
            "bash", script, folder, "--release", Platform, "--client", Platform, "--client", "win-x64", "--no-build",
            "-c", RepositoryRoot.Configuration);
        return folder;
    }

    private static async Task Run(string program, params string[] arguments)
    {
        using var process = Process.Start(
            new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true })!;
        var said = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        if (process.ExitCode != 0) throw new InvalidOperationException($"{program} failed:\n{string.Concat(said)}");
    }
}
