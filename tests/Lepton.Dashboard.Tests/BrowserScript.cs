using System.Diagnostics;
using System.Text;
using Lepton.Tests.Shared;

namespace Lepton.Dashboard.Tests;

/// <summary>Runs a script of <c>Browser/*.mjs</c> against a fleet: its exit code says whether all was right.</summary>
internal static class BrowserScript
{
    /// <summary>For a script that hangs. Its waits have limits of their own, and one opens 40 pages.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(15);

    public static void SkipWithoutBrowser() => Assert.SkipWhen(Missing() is not null, Missing() ?? "");

    /// <param name="script">Its name.</param>
    /// <param name="server">Of the fleet.</param>
    /// <param name="jobs">Ids that it knows.</param>
    /// <param name="does">Does what it asks for in a line of its own; false: the line says what it found wrong.</param>
    public static async Task Run(
        string script, Uri server, IEnumerable<string> jobs, Func<string, Task<bool>>? does = null)
    {
        var folder = RepositoryRoot.PathOf("tests", "Lepton.Dashboard.Tests", "Browser");
        var start = new ProcessStartInfo("node", [Path.Combine(folder, $"{script}.mjs"), server.ToString(), .. jobs])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var process = Process.Start(start)!;
        var (output, error) = (Serve(process, does), process.StandardError.ReadToEndAsync());
        using var limit = new CancellationTokenSource(s_patience);
        try
        {
            await process.WaitForExitAsync(limit.Token);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            Assert.Fail($"{script} did not end within {s_patience}.\n{await output}{await error}");
        }

        Assert.True(process.ExitCode == 0, $"{await output}{await error}");
    }

    private static async Task<string> Serve(Process process, Func<string, Task<bool>>? does)
    {
        var said = new StringBuilder();
        while (await process.StandardOutput.ReadLineAsync() is { } line)
        {
            if (does is null || !await does(line))
            {
                said.AppendLine(line);
                continue;
            }

            await process.StandardInput.WriteLineAsync("done");
            await process.StandardInput.FlushAsync();
        }

        return said.ToString();
    }

    private static string? Missing()
    {
        var folders = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator);
        if (!folders.Any(f => File.Exists(Path.Combine(f, "node"))))
        {
            return "There is no Node on the PATH, so the pages are not built.";
        }

        if (!folders.Any(f => File.Exists(Path.Combine(f, "chromium"))))
        {
            return "There is no chromium on the PATH. Install it: apt-get install chromium.";
        }

        var packages = RepositoryRoot.PathOf("src", "Lepton.Dashboard", "web", "node_modules", "playwright-core");
        return Directory.Exists(packages) ? null : "The pages are not built: the build says why.";
    }
}
