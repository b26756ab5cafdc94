using System.Diagnostics;

namespace Lepton.EndToEnd.Tests;

/// <summary><c>lepton</c> as somebody types it, with a fleet for its server.</summary>
internal static class CommandLine
{
    public static Task<(int Exit, string Output, string Error)> Run(
        Fleet fleet, string folder, params string[] arguments) => Run(fleet.Server, folder, arguments);

    public static async Task<(int Exit, string Output, string Error)> Run(
        Uri server, string folder, params string[] arguments)
    {
        string[] words = [Programs.Cli, "--server", server.ToString(), "--timeout", "3m", .. arguments];
        var start = new ProcessStartInfo("dotnet", words)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = folder,
        };
        using var process = Process.Start(start)!;
        var (output, error) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        return (process.ExitCode, await output, await error);
    }
}
