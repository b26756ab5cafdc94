using System.ComponentModel;
using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using Lepton.Agent.Devices.Isolation;
using Lepton.Agent.Processes;

namespace Lepton.Agent.Services;

/// <summary>The scope unit, beside the agent's service, whose cgroup systemd delegates for keeper and tasks.</summary>
/// <remarks>
/// The service's own cgroup cannot serve: once it hands controllers down, systemd before 254 can start no process in
/// it. A scope ends with its last process, so the agent holds it open by a child that ends with the agent.
/// </remarks>
internal sealed class TaskScope(string stateFolder, OwnUnit? agent) : IDisposable
{
    public const string Leaf = "keeper";

    private const int Tries = 3;

    private static readonly string[] s_holder = ["/bin/sh", "-c", "trap '' HUP INT QUIT TERM; echo; exec cat"];

    private Process? _holder;

    /// <summary>Each agent of the same state folder finds the scope under the same name.</summary>
    public string Name { get; } = "lepton-tasks-" + Convert.ToHexStringLower(
        SHA256.HashData(Encoding.UTF8.GetBytes(Path.TrimEndingDirectorySeparator(stateFolder))), 0, 4);

    private string Unit => $"{Name}.scope";

    /// <summary>Joins the scope, or starts it. Returns the folder of its cgroup.</summary>
    /// <exception cref="IOException">systemd refuses it.</exception>
    public async Task<string> Open()
    {
        // The scope of the last agent may be ending at this moment.
        for (var tried = 1; ; tried++)
        {
            var known = await Systemd.Show(Unit, "ControlGroup");
            var why = await Hold(known.Length == 0
                ? StartCommand()
                : new AttemptCgroup($"{CgroupTree.Root}{known}/{Leaf}").Wrap(s_holder));
            if (why is null && await Systemd.Show(Unit, "ControlGroup") is { Length: > 0 } group)
            {
                return CgroupTree.Root + group;
            }

            if (tried == Tries) throw new IOException($"systemd does not start {Unit}: {why ?? "it does not answer"}");
            await Task.Delay(TimeSpan.FromMilliseconds(200));
        }
    }

    /// <summary>Completes when somebody has stopped the scope, or killed the process that holds it open.</summary>
    public Task Lost(CancellationToken cancel) => _holder?.WaitForExitAsync(cancel) ?? Task.CompletedTask;

    public void Dispose()
    {
        using var holder = Interlocked.Exchange(ref _holder, null);
        holder?.StandardInput.Close();
    }

    /// <remarks>
    /// A shutdown stops the agent first, which preempts the tasks. What is left then gets no SIGTERM, as a program
    /// that saved and exited with 0 would count as finished.
    /// </remarks>
    private List<string> StartCommand()
    {
        List<string> command =
        [
            "systemd-run", "--scope", "--quiet", "--collect", $"--unit={Unit}", "--description=Lepton tasks",
            "--property=Delegate=yes", "--property=TasksMax=infinity", "--property=KillSignal=SIGKILL",
        ];
        if (agent is not null) command.Add($"--property=Before={agent.Outermost}");
        if (agent?.Slice is { } slice) command.Add($"--slice={slice}");
        return [.. command, "--", .. s_holder];
    }

    /// <summary>Starts the holder. Returns null once it runs in the scope, and else why it does not.</summary>
    private async Task<string?> Hold(IReadOnlyList<string> command)
    {
        Dispose();
        try
        {
            var holder = _holder = Process.Start(new ProcessStartInfo(command[0], command.Skip(1))
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!;
            var line = await holder.StandardOutput.ReadLineAsync().WaitAsync(Systemd.CallLimit);
            return line is null ? (await holder.StandardError.ReadToEndAsync()).Trim() : null;
        }
        catch (Exception failure) when (failure is Win32Exception or TimeoutException)
        {
            return failure.Message;
        }
    }
}
