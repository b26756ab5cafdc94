using Lepton.Agent.Attempts;
using Lepton.Agent.Keeping;
using Lepton.Agent.Processes;
using Lepton.Model;
using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Containers;

/// <summary>The container of one attempt, by name, and the program it was made with: kept in the attempt's folder, so that any later agent can end it.</summary>
internal sealed record AttemptContainer(EngineKind Kind, string Program, string Name)
{
    private const string FileName = "container.json";

    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(2);

    /// <summary>The attempt's mark in the container's processes; null: it belongs to no attempt.</summary>
    public string? Mark { get; init; }

    /// <summary>The daemon that ran when it was made; null: none is followed.</summary>
    public EngineDaemon? Daemon { get; init; }

    /// <summary>As the engine names it; unlike the names of all other attempts.</summary>
    public static string NameOf(AttemptId attempt) =>
        "lepton-" + string.Concat(attempt.ToString().Select(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' ? c : '_'));

    /// <summary>The container that an attempt was prepared with; null: it runs in none.</summary>
    public static AttemptContainer? Of(AttemptFolder folder)
    {
        var path = Path.Combine(folder.Path, FileName);
        return File.Exists(path) ? AgentJson.Read<AttemptContainer>(File.ReadAllText(path)) : null;
    }

    /// <summary>Notes it before it is made, and lays out what the shim ends it with when the lease runs out.</summary>
    public void Note(AttemptFolder folder)
    {
        var signal = Path.Combine(folder.Path, SignalScript.Name);
        var remove = string.Join(' ', RemoveCommand().Prepend(Program).Select(Quoted));
        WholeFile.Write(signal, SignalScript.Of(Quoted(Mark!)));
        WholeFile.Write(
            folder.KillScript, $"exec </dev/null >/dev/null 2>&1\n/bin/sh {Quoted(signal)} KILL\nexec {remove}\n");
        WholeFile.Write(Path.Combine(folder.Path, PauseMark.ScriptName), PauseScript.Of(Quoted(Program), Quoted(Name)));
        WholeFile.Write(Path.Combine(folder.Path, FileName), AgentJson.Write(this));
    }

    /// <summary>Null when there is none, or the engine does not say.</summary>
    public async Task<ContainerState?> Inspect() =>
        await AskState() is { Ok: true } said ? ContainerState.Parse(said.Output) : null;

    /// <summary>Waits for the engine to tell how the container ended, unless its daemon has ended too.</summary>
    /// <param name="whileSilent">Is called after each question that the engine has not answered.</param>
    public async Task<ContainerState?> LastState(Action whileSilent)
    {
        while (true)
        {
            var said = await AskState();
            if (said.Ok) return ContainerState.Parse(said.Output);
            if (IsMissing(said.Error)) return null;
            whileSilent();
            if (HasLostDaemon()) return null;
            await Task.Delay(s_pause);
        }
    }

    public bool HasLostDaemon() => Daemon?.HasEnded() == true;

    /// <summary>Asks the command to stop, by the engine: a client that gets the signal while it is still attaching may lose it. False: nothing runs in the container yet.</summary>
    public async Task<bool> AskedToStop(string signal = "TERM") =>
        (await EngineCall.Run(Program, ["kill", "--signal", signal, Name], s_limit, CancellationToken.None)).Ok;

    /// <summary>Pauses the container by its <see cref="PauseScript"/>.</summary>
    /// <param name="client">The process group of the engine's client.</param>
    public static async Task Pause(AttemptFolder folder, int client)
    {
        var script = Path.Combine(folder.Path, PauseMark.ScriptName);
        await EngineCall.Run("/bin/sh", [script, Keeping.Frame.Text(client)], s_limit, CancellationToken.None);
    }

    /// <summary>Returns false when the container may still be paused.</summary>
    public async Task<bool> Resume(AttemptFolder folder)
    {
        // SIGCONT comes first. After a slow answer it could undo the pause of a later lease.
        string[] signal = [Path.Combine(folder.Path, SignalScript.Name), "CONT"];
        await EngineCall.Run("/bin/sh", signal, s_limit, CancellationToken.None);
        return (await EngineCall.Run(Program, ["unpause", Name], s_limit, CancellationToken.None)).Ok
            || await Inspect() is { Status: not "paused" };
    }

    /// <summary>
    /// Completes when the engine can start nothing in the container: it is removed, or its daemon has ended. An engine
    /// that does not answer is asked again until it does.
    /// </summary>
    public async Task Removed(ILogger log)
    {
        InputPin.Remove(Name);
        for (var told = false; ; told = true)
        {
            var said = await EngineCall.Run(Program, RemoveCommand(), s_limit, CancellationToken.None);
            if (said.Ok || IsMissing(said.Error)) return;
            if (HasLostDaemon()) break;
            if (!told) AttemptEvents.ContainerStays(log, Name, said.Why);
            await Task.Delay(s_pause);
        }

        BackgroundTask.Observe((this with { Daemon = null }).Removed(log));
    }

    /// <summary>Podman would wait for the end of the command first.</summary>
    public IReadOnlyList<string> RemoveCommand() => Kind == EngineKind.Podman ? ["rm", "--force", "--volumes", "--time", "0", Name] : ["rm", "--force", "--volumes", Name];

    private Task<EngineCall> AskState() => EngineCall.Run(
        Program, ["inspect", "--type", "container", "--format", ContainerState.Format, Name], s_limit, default);

    private static bool IsMissing(string error) =>
        error.Contains("no such container", StringComparison.OrdinalIgnoreCase) || error.Contains("no container with", StringComparison.OrdinalIgnoreCase);

    private static string Quoted(string text) => $"'{text.Replace("'", "'\\''", StringComparison.Ordinal)}'";
}
