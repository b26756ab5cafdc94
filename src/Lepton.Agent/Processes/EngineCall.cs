using System.ComponentModel;
using System.Diagnostics;

namespace Lepton.Agent.Processes;

/// <summary>What a short command of a container engine said.</summary>
/// <param name="Code">Its exit code; -1: it could not be started or took too long, and <paramref name="Error"/> says so.</param>
internal sealed record EngineCall(int Code, string Output, string Error)
{
    public bool Ok => Code == 0;

    /// <summary>The last line it complained with.</summary>
    public string Why => Error.Split('\n').LastOrDefault(l => !string.IsNullOrWhiteSpace(l))?.Trim() is { } line ? line : $"exit code {Code}";

    /// <summary>Runs one command to its end, or kills it when the time is up.</summary>
    /// <exception cref="OperationCanceledException">It was cancelled, and is killed.</exception>
    public static Task<EngineCall> Run(
        string program, IEnumerable<string> arguments, TimeSpan limit, CancellationToken cancel) =>
        Run(program, arguments, ClientVariables.Make(), limit, cancel);

    /// <summary>The same with another environment.</summary>
    public static async Task<EngineCall> Run(
        string program, IEnumerable<string> arguments, IReadOnlyDictionary<string, string> variables, TimeSpan limit,
        CancellationToken cancel)
    {
        var start = new ProcessStartInfo(program, arguments);
        start.Environment.Clear();
        foreach (var (name, value) in variables) start.Environment[name] = value;
        using var limited = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limited.CancelAfter(limit);
        try
        {
            var said = await ChildProcess.Run(start, limited.Token);
            return new EngineCall(said.ExitStatus.ExitCode, said.StandardOutput, said.StandardError);
        }
        catch (Win32Exception missing)
        {
            return new EngineCall(-1, "", $"{program} cannot be started: {missing.Message}");
        }
        catch (OperationCanceledException)
        {
            cancel.ThrowIfCancellationRequested();
            return new EngineCall(-1, "", FormattableString.Invariant($"{Path.GetFileName(program)} has not answered for {limit.TotalSeconds:0} s"));
        }
    }
}
