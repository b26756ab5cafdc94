using System.Diagnostics;

namespace Lepton.Tests.Shared;

/// <summary>What a program has printed, and how it has ended.</summary>
internal sealed record CommandResult(string Command, int Exit, string Output, string Error)
{
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(10);

    /// <summary>Runs a program to its end, in the folder of the repository.</summary>
    public static async Task<CommandResult> Of(IReadOnlyList<string> command, string input = "")
    {
        var start = new ProcessStartInfo(command[0], command.Skip(1))
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = RepositoryRoot.Folder,
        };
        using var process = Process.Start(start)!;
        var (output, error) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        using var limit = new CancellationTokenSource(s_patience);
        await using var hung = limit.Token.Register(() => process.Kill(entireProcessTree: true));
        await process.StandardInput.WriteAsync(input);
        process.StandardInput.Close();
        await process.WaitForExitAsync();
        return new CommandResult(string.Join(' ', command), process.ExitCode, await output, await error);
    }

    /// <summary>The output without its last line break.</summary>
    /// <exception cref="InvalidOperationException">The program has failed.</exception>
    public string OrThrow() => Exit == 0
        ? Output.TrimEnd('\n')
        : throw new InvalidOperationException($"'{Command}' ended with {Exit}:\n{Output}{Error}");
}
