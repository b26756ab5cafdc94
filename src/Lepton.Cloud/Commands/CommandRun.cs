using System.Diagnostics;
using System.Text;

namespace Lepton.Cloud.Commands;

/// <summary>One run of a provider's command, and what it has printed.</summary>
internal sealed record CommandRun(int ExitCode, string Output, string Errors)
{
    private const int MostOutputBytes = 4 << 20;
    private const int MostErrorBytes = 64 << 10;

    /// <summary>A child that the command leaves behind may keep the pipes open for ever.</summary>
    private static readonly TimeSpan s_waitForPipes = TimeSpan.FromSeconds(5);

    /// <summary>Runs it without a shell. When cancelled, it ends the command and its children.</summary>
    /// <exception cref="System.ComponentModel.Win32Exception">The program cannot be started.</exception>
    public static Task<CommandRun> Of(ProviderCommand command, string input, CancellationToken cancel) =>
        ChildProcess.Follow(
            new(command.Path, command.Arguments) { WorkingDirectory = command.Folder, RedirectStandardInput = true },
            process => Follow(process, input, cancel));

    private static async Task<CommandRun> Follow(Process process, string input, CancellationToken cancel)
    {
        using var reading = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        using var outputPipe = process.StandardOutput.BaseStream;
        using var errorPipe = process.StandardError.BaseStream;
        var output = Read(outputPipe, MostOutputBytes, reading.Token);
        var errors = Read(errorPipe, MostErrorBytes, reading.Token);
        try
        {
            await Write(process.StandardInput.BaseStream, input, cancel);
            await process.WaitForExitAsync(cancel);
        }
        finally
        {
            reading.CancelAfter(s_waitForPipes);
            await Task.WhenAll(output, errors);
        }

        return new(process.ExitCode, await output, await errors);
    }

    private static async Task Write(Stream pipe, string input, CancellationToken cancel)
    {
        try
        {
            await using (pipe) await pipe.WriteAsync(Encoding.UTF8.GetBytes(input), cancel);
        }
        catch (IOException)
        {
            // The command has ended without reading all of it. Its exit code and output say why.
        }
    }

    /// <summary>Reads to the end, so that the command never blocks, and keeps the beginning.</summary>
    private static async Task<string> Read(Stream pipe, int mostBytes, CancellationToken cancel)
    {
        using var kept = new MemoryStream();
        var buffer = new byte[16 << 10];
        try
        {
            while (await pipe.ReadAsync(buffer, cancel) is > 0 and var count)
            {
                kept.Write(buffer, 0, Math.Min(count, mostBytes - (int)kept.Length));
            }
        }
        catch (OperationCanceledException)
        {
            // What was read counts. An answer that is cut short is no JSON, and so no answer.
        }

        return Encoding.UTF8.GetString(kept.ToArray());
    }
}
