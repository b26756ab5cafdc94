using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using Lepton.Agent.Keeping;
using Lepton.Agent.Processes;
using Lepton.Links;

namespace Lepton.Agent.Sessions;

/// <summary>The running command of a session, its streams, and the script that kills all that it has started.</summary>
internal sealed class SessionProcess : IDisposable
{
    private static readonly string s_sweep = ReadScript();

    private readonly List<IDisposable> _owned = [];
    private Socket? _lifeline;

    /// <summary>Takes the command's stdin. With a terminal it is the same as <see cref="Output"/>.</summary>
    public Socket Input { get; private set; } = null!;

    public Socket Output { get; private set; } = null!;

    /// <summary>Is null with a terminal.</summary>
    public Socket? Errors { get; private set; }

    public Task<int> ExitCode { get; private set; } = null!;

    /// <summary>Completes when the command has ended and what it left behind has been killed.</summary>
    public Task Gone { get; private set; } = null!;

    /// <param name="task">The process of the task's own command.</param>
    /// <exception cref="SessionRefusedException">The machine could not start the command.</exception>
    public static SessionProcess Start(SessionLaunch launch, ExecRequest asked, int task, ExitWatch exits)
    {
        var started = new SessionProcess();
        try
        {
            var swept = started.StartSweeper(launch.Mark, task, exits);
            var pid = started.StartCommand(launch, asked);
            started._lifeline!.Send(Encoding.ASCII.GetBytes($"{pid}\n"));
            started.ExitCode = CodeOf(pid, exits);
            started.Gone = started.Clear(pid, swept);
            return started;
        }
        catch (Exception failure) when (failure is IOException or SocketException)
        {
            started.Dispose();
            throw new SessionRefusedException($"The node could not start the command: {failure.Message.TrimEnd('.')}.");
        }
    }

    /// <summary>Kills the command and all that it has started. What they have printed can still be read.</summary>
    public void Kill() => _lifeline?.Dispose();

    public void Dispose()
    {
        Kill();
        foreach (var stream in _owned) stream.Dispose();
    }

    private async Task Clear(int pid, Task swept)
    {
        await Task.WhenAny(ExitCode, swept);
        Kill();
        await swept;
        Native.Kill(-pid, Native.SigKill);      // The task may have killed the sweeper.
        await ExitCode;
        // Until now the zombie has kept the number of the session from being given to another process.
        NativeProcesses.Reap(pid);
    }

    private Task StartSweeper(string mark, int task, ExitWatch exits)
    {
        (_lifeline, var end) = SessionCalls.Pipe(isToCommand: true, null);
        using var nowhere = File.OpenHandle("/dev/null", FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        using (end)
        {
            var path = new Dictionary<string, string>
            {
                ["PATH"] = $"{Environment.GetEnvironmentVariable("PATH")}:/usr/bin:/bin",
            };
            string[] command = ["/bin/sh", "-c", s_sweep, "lepton-session", mark, $"{task}"];
            var pid = Run(command, path, "/", null, end, nowhere, nowhere);
            return CodeOf(pid, exits).ContinueWith(_ => NativeProcesses.Reap(pid), TaskScheduler.Default);
        }
    }

    private int StartCommand(SessionLaunch launch, ExecRequest asked)
    {
        if (asked.Terminal is { } size)
        {
            var (master, slave, path) = SessionCalls.Terminal(size, launch.User);
            _owned.Add(Input = Output = master);
            using (slave) return Run(launch.Command, launch.Environment, launch.Folder, path, slave, slave, slave);
        }

        using var input = Pipe(isToCommand: true, own => Input = own);
        using var output = Pipe(isToCommand: false, own => Output = own);
        using var errors = Pipe(isToCommand: false, own => Errors = own);
        return Run(launch.Command, launch.Environment, launch.Folder, null, input, output, errors);

        SafeHandle Pipe(bool isToCommand, Action<Socket> keep)
        {
            var (own, other) = SessionCalls.Pipe(isToCommand, launch.User);
            _owned.Add(own);
            keep(own);
            return other;
        }
    }

    private static int Run(
        IReadOnlyList<string> command,
        IReadOnlyDictionary<string, string> variables,
        string folder,
        string? terminal,
        params SafeHandle[] streams)
    {
        string[] environment = [.. variables.Select(variable => $"{variable.Key}={variable.Value}")];
        var own = new Spawn.Streams([.. streams.Select(stream => (int)stream.DangerousGetHandle())], terminal);
        var error = Spawn.Start(command[0], command, environment, folder, "", -1, out var pid, streams: own);
        return error == 0 ? pid
            : Directory.Exists(folder) ? throw new IOException(Marshal.GetPInvokeErrorMessage(error))
            : throw new IOException($"the working folder '{folder}' is gone");
    }

    private static async Task<int> CodeOf(int pid, ExitWatch exits)
    {
        var identity = new ProcessIdentity(ProcessIdentity.ThisBoot, pid, ProcStat.Read(pid)?.StartTicks ?? 0);
        await exits.Watch(identity, Native.OpenPidfd(pid));
        return NativeProcesses.WaitFor(pid, reap: false);
    }

    private static string ReadScript()
    {
        using var reader = new StreamReader(typeof(SessionProcess).Assembly.GetManifestResourceStream("sweep.sh")!);
        return reader.ReadToEnd();
    }
}
