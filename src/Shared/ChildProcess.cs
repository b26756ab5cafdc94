using System.Diagnostics;

namespace Lepton;

// Runs a short command. Process.RunAsync would leave the command's own children alive when it is cancelled.
internal static class ChildProcess
{
    // Returns all that the command has printed. Its input is empty.
    public static async Task<ProcessTextOutput> Run(ProcessStartInfo start, CancellationToken cancel)
    {
        using var nothing = File.OpenNullHandle();
        start.StandardInputHandle = nothing;
        return await Follow(start, async child =>
        {
            var (output, error) = await child.ReadAllTextAsync(cancel);
            return new ProcessTextOutput(await child.WaitForExitStatusAsync(cancel), output, error, child.Id);
        });
    }

    // Gives the command to a caller that reads its two outputs. If it still runs afterwards, its tree is killed.
    public static async Task<T> Follow<T>(ProcessStartInfo start, Func<Process, Task<T>> follow)
    {
        start.RedirectStandardOutput = start.RedirectStandardError = true;
        using var child = Process.Start(start)!;
        try
        {
            return await follow(child);
        }
        finally
        {
            if (!child.HasExited) child.Kill(entireProcessTree: true);
        }
    }
}
