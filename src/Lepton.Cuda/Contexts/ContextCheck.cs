using System.ComponentModel;
using System.Diagnostics;
using System.Text;
using Lepton.Model;

namespace Lepton.Cuda.Contexts;

/// <summary>Opens a context on one device in a child process: a context costs memory, shows as a GPU process, and can hang for ever. The agent never opens one.</summary>
/// <param name="program">The child: a program, and arguments before the verb. <see cref="Beside"/> is the one of this library.</param>
/// <param name="library">Path of libcuda.so.1, or its bare name.</param>
public sealed class ContextCheck(string program, IReadOnlyList<string> arguments, string library = ContextCheck.Library)
{
    public const string Library = "libcuda.so.1";

    /// <summary>The child program that is built with this library and lies beside it.</summary>
    public static ContextCheck Beside(string library = Library)
    {
        var host = Path.Combine(AppContext.BaseDirectory, "Lepton.Cuda");
        return File.Exists(host) ? new(host, [], library) : new("dotnet", [host + ".dll"], library);
    }

    /// <summary>Always ends within the timeout, with whatever was found; the child does not outlive the call.</summary>
    public async Task<ContextVerdict> RunAsync(string uuid, TimeSpan timeout, CancellationToken cancel)
    {
        try
        {
            var (exit, said, errors) = await RunChild(ContextChild.Verb, uuid, timeout, cancel);
            return exit switch
            {
                null => new(uuid, ContextOutcome.TimedOut, $"No context within {timeout.TotalSeconds:0.###} s."),
                ContextChild.Ok => new(uuid, ContextOutcome.Ok, said),
                ContextChild.Failed => new(uuid, ContextOutcome.Failed, said),
                ContextChild.NoLibrary => new(uuid, ContextOutcome.NotChecked, said),
                _ => new(uuid, ContextOutcome.Crashed, $"The child ended with {exit}. {errors}".TrimEnd()),
            };
        }
        catch (Win32Exception e)
        {
            return new(uuid, ContextOutcome.NotChecked, $"'{program}' does not start: {e.Message}");
        }
    }

    /// <summary>Runs the compute check, for which the child must be this library's own program.</summary>
    /// <param name="computes">False: only the driver is checked, and the GPU is left alone.</param>
    internal async Task<ChildVerdict> Check(string uuid, bool computes, TimeSpan timeout, CancellationToken cancel)
    {
        try
        {
            var verb = computes ? ContextChild.ComputeVerb : ContextChild.DriverVerb;
            var (exit, said, _) = await RunChild(verb, uuid, timeout, cancel);

            // SIGINT, SIGKILL and SIGTERM come from outside, as when the machine lacks memory.
            return exit is not (130 or 137 or 143) && ChildVerdict.LastIn(said) is { } verdict
                ? verdict
                : new(ComputeOutcome.NotChecked, 0, $"'{program}' has given no verdict (exit code {exit ?? 137}).");
        }
        catch (Win32Exception e)
        {
            return new(ComputeOutcome.NotChecked, 0, $"'{program}' does not start: {e.Message}");
        }
    }

    /// <summary>The exit code is null if the child has not ended in time.</summary>
    private async Task<(int? Exit, string Said, string Errors)> RunChild(
        string verb, string uuid, TimeSpan timeout, CancellationToken cancel)
    {
        var start = new ProcessStartInfo(program, [.. arguments, verb, library]);
        start.Environment["CUDA_VISIBLE_DEVICES"] = uuid;
        start.Environment["CUDA_DEVICE_ORDER"] = "PCI_BUS_ID";
        start.Environment["CUDA_CACHE_DISABLE"] = "1";
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(timeout);
        var said = new StringBuilder();
        try
        {
            return await ChildProcess.Follow(start, async child =>
            {
                var errors = child.StandardError.ReadToEndAsync(limit.Token);
                while (await child.StandardOutput.ReadLineAsync(limit.Token) is { } line) said.AppendLine(line);
                await child.WaitForExitAsync(limit.Token);
                return (child.ExitCode, said.ToString().Trim(), (await errors).Trim());
            });
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return (null, said.ToString(), "");
        }
    }
}
