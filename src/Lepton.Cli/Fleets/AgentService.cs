using System.Diagnostics;

namespace Lepton.Cli.Fleets;

/// <summary>The agent of this machine as a service of systemd, by the unit that the manual describes.</summary>
/// <param name="root">Of the file system.</param>
/// <param name="control">Runs systemctl or journalctl; its exit code and what it said.</param>
internal sealed class AgentService(string root, Func<IReadOnlyList<string>, Task<(int Exit, string Said)>> control)
{
    public const string Name = "lepton-agent";

    private static readonly TimeSpan s_pollEvery = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_showLogAfter = TimeSpan.FromSeconds(20);

    public static AgentService OfThisMachine(Action<string> note) => new("/", Control) { Note = note };

    public string Unit => Path.Combine(root, "etc/systemd/system", $"{Name}.service");

    public TimeSpan JoinWithin { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>Is told what a person who waits should know.</summary>
    public Action<string> Note { get; init; } = _ => { };

    private string ProxyFile => Path.Combine(root, AgentUnit.ProxyFile);

    /// <summary>Writes the unit, starts the service now and with the machine, and waits until it has joined.</summary>
    /// <param name="command">What it runs.</param>
    /// <param name="environment">Of this process: the service gets its PATH, its proxies and its .NET.</param>
    /// <exception cref="UsageException">systemd does not run here, or the node does not join.</exception>
    public async Task Install(
        IReadOnlyList<string> command, Func<string, string?> environment, CancellationToken cancel = default)
    {
        const string hint = "Leave --install-service out, and start the agent with this machine's service manager.";
        if (!Directory.Exists(Path.Combine(root, "run/systemd/system"))) throw new UsageException("systemd does not run on this machine, so no service can be installed.", hint);
        await Replace(AgentUnit.Text(command, environment), AgentUnit.Proxies(environment), cancel);
    }

    /// <summary>Restarts the service with today's unit for this program. Somebody's own unit stays as it is.</summary>
    /// <exception cref="UsageException">There is no service, or the node does not join.</exception>
    public async Task Upgrade(IReadOnlyList<string> program, CancellationToken cancel = default)
    {
        var earlier = Read(Unit) ?? throw new UsageException(
            $"{Name} is not installed.", "Run: lepton node join 'INVITATION' --install-service");
        var text = AgentUnit.Upgraded(earlier, program);
        if (text is null) Note($"{Unit} was not written by lepton, so it is only restarted.");
        await Replace(text ?? earlier, "", cancel);
    }

    /// <summary>Stops the service and deletes its unit. Returns false if there is none.</summary>
    /// <exception cref="UsageException">The unit is somebody's own, or cannot be removed.</exception>
    public async Task<bool> Uninstall()
    {
        if (!File.Exists(Unit)) return false;
        try
        {
            // Opening the unit for writing proves the right to remove it, before anything is stopped.
            using (var unit = new StreamReader(File.Open(Unit, FileMode.Open, FileAccess.ReadWrite)))
            {
                if (await unit.ReadLineAsync() != AgentUnit.Heading)
                {
                    throw new UsageException(
                        $"{Unit} was not written by lepton, so it is left as it is.",
                        $"Run `systemctl disable --now {Name}`, and delete the file.");
                }
            }

            await Run([["disable", "--now", Name]]);
            File.Delete(Unit);
            if (File.Exists(ProxyFile)) File.Delete(ProxyFile);
        }
        catch (UnauthorizedAccessException denied)
        {
            throw new UsageException($"{Unit} cannot be removed: {denied.Message}", "Run the command as root.");
        }

        await Run([["daemon-reload"]]);
        return true;
    }

    private static string? Read(string file) => File.Exists(file) ? File.ReadAllText(file) : null;

    /// <summary>If the new agent fails, the earlier service comes back: its tasks would pause without one.</summary>
    private async Task Replace(string unit, string proxies, CancellationToken cancel)
    {
        string? earlier, earlierProxies;
        try
        {
            (earlier, earlierProxies) = (Read(Unit), Read(ProxyFile));
            Write(unit, proxies.Length > 0 ? proxies : earlierProxies);
        }
        catch (UnauthorizedAccessException denied)
        {
            throw new UsageException(
                $"{Unit} cannot be written: {denied.Message}",
                "Run the command as root, as in: sudo $(which lepton) node ...");
        }

        await Restart();
        if (await AwaitJoin(cancel) is not { } log) return;
        if (earlier is null) await Uninstall();
        Write(earlier, earlierProxies);
        if (earlier is not null) await Restart();
        throw new UsageException(
            $"The agent ended before the node had joined. Its log:\n{log}",
            earlier is null ? "No service is installed." : "The earlier unit is restored and started.");
    }

    private void Write(string? unit, string? proxies)
    {
        if (unit is not null) AtomicFile.Write(Unit, unit);
        if (proxies is not null)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(ProxyFile)!);
            AtomicFile.Write(ProxyFile, proxies, AtomicFile.Options.Private);
        }
        else if (File.Exists(ProxyFile))
        {
            File.Delete(ProxyFile);
        }
    }

    private async Task Restart()
    {
        await Run([["daemon-reload"], ["enable", "--no-reload", Name], ["stop", Name]]);

        // Without DelegateSubgroup, an agent without root hands the controllers of the service's own cgroup down to
        // its tasks. The kernel lets no new agent into that cgroup until they are taken back.
        var state = await Show();
        if (state["ControlGroup"].Any() && !state["DelegateSubgroup"].Any())
        {
            var group = Path.Combine(root, $"sys/fs/cgroup{state["ControlGroup"].First()}");
            string[] files = [$"{group}/lepton-attempts/cgroup.subtree_control", $"{group}/cgroup.subtree_control"];
            foreach (var file in files.Where(File.Exists)) await File.WriteAllTextAsync(file, "-cpu -memory -pids");
        }

        await Run([["start", Name]]);
    }

    /// <summary>Returns null when the node has joined, and the agent's log when that has ended instead.</summary>
    private async Task<string?> AwaitJoin(CancellationToken cancel)
    {
        var (waited, hasShownLog) = (Stopwatch.StartNew(), false);
        string? run = null;
        while (true)
        {
            var state = await Show();
            run ??= state["InvocationID"].FirstOrDefault();
            if (!state["ActiveState"].Contains("active") || !state["InvocationID"].Contains(run)) return await Log(run);
            if (state["StatusText"].FirstOrDefault() is { } status)
            {
                Note($"The node has {status}.");
                return null;
            }

            if (state["NotifyAccess"].Contains("none"))
            {
                Note("Without NotifyAccess=main the unit does not report the join. Check it with: lepton nodes");
                return null;
            }

            if (waited.Elapsed >= JoinWithin)
            {
                throw new UsageException(
                    $"The node has not joined yet. The agent's log:\n{await Log(run)}",
                    "The service keeps trying. To remove it, run: lepton node uninstall-service");
            }

            if (waited.Elapsed >= s_showLogAfter && !hasShownLog)
            {
                hasShownLog = true;
                Note($"Waiting for the node to join.\n{await Log(run)}".TrimEnd());
            }

            await Task.Delay(s_pollEvery, cancel);
        }
    }

    /// <summary>Returns those of the service's properties that have a value.</summary>
    private async Task<ILookup<string, string>> Show()
    {
        const string Wanted = "ActiveState,InvocationID,StatusText,NotifyAccess,ControlGroup,DelegateSubgroup";
        var said = await Run([["show", Name, $"--property={Wanted}"]]);
        return said.Split('\n').Select(line => line.Split('=', 2)).Where(pair => pair is [_, not ""])
            .ToLookup(pair => pair[0], pair => pair[1]);
    }

    private async Task<string> Log(string? run)
    {
        await control(["journalctl", "--sync"]);
        string[] matches = run is null ? ["-u", Name] : [$"_SYSTEMD_INVOCATION_ID={run}", "+", $"INVOCATION_ID={run}"];
        return (await control(["journalctl", "--quiet", "--output=cat", "--lines=15", .. matches])).Said.TrimEnd();
    }

    /// <summary>Runs systemctl with each list of arguments, and returns what it said last.</summary>
    private async Task<string> Run(string[][] commands)
    {
        var said = "";
        foreach (var words in commands)
        {
            (var exit, said) = await control(["systemctl", .. words]);
            if (exit == 0) continue;
            throw new UsageException(
                $"systemctl {string.Join(' ', words)} failed: {said.Trim()}",
                $"The unit is {Unit}. Look at it, and run the command again.");
        }

        return said;
    }

    private static async Task<(int Exit, string Said)> Control(IReadOnlyList<string> words)
    {
        try
        {
            var said = await ChildProcess.Run(new(words[0], words.Skip(1)), CancellationToken.None);
            return (said.ExitStatus.ExitCode, said.StandardOutput + said.StandardError);
        }
        catch (System.ComponentModel.Win32Exception absent)
        {
            throw new UsageException($"{words[0]} cannot be run: {absent.Message}", "It may not be on the PATH.");
        }
    }
}
