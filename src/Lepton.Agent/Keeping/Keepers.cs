using System.Net.Sockets;
using System.Runtime.InteropServices;
using Lepton.Agent.Processes;
using Lepton.Model;

namespace Lepton.Agent.Keeping;

/// <summary>
/// The keepers of an agent: the one that starts its tasks, and those that agents of other releases have left with tasks that still run. Each build
/// has a keeper of its own, so that an upgrade interrupts nothing and changes nothing below a running task; a keeper ends with its last task.
/// </summary>
internal sealed class Keepers : IDisposable
{
    private static readonly string s_build = typeof(Keepers).Assembly.ManifestModule.ModuleVersionId.ToString("N")[..12];

    private readonly string _stateFolder;
    private readonly string _name;
    private readonly IExitWatch _watch;
    private readonly SemaphoreSlim _opening = new(1);
    private int _folder;
    private KeeperLink[] _links = [];
    private volatile KeeperLink? _own;

    /// <param name="stateFolder">Of the agent.</param>
    /// <param name="watch">For tasks whose keeper is gone.</param>
    /// <param name="build">Tells builds apart; null: this one.</param>
    /// <exception cref="IOException">The folder of the sockets cannot be made.</exception>
    public Keepers(string stateFolder, IExitWatch watch, string? build = null)
    {
        (_stateFolder, _watch, _name) = (stateFolder, watch, build ?? s_build);
        var folder = Path.Combine(stateFolder, "keeper");
        if (!OperatingSystem.IsLinux()) throw new PlatformNotSupportedException("The agent runs on Linux only.");
        // Private before anything listens in it.
        Directory.CreateDirectory(folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        _folder = NativeProcesses.OpenToRead(folder);
        if (_folder < 0) throw new IOException($"The folder '{folder}' cannot be opened.");
    }

    /// <summary>Silence after which a keeper is looked at that another agent has left.</summary>
    public TimeSpan LookAfter { get; init; } = SilentKeeper.LookAfter;

    /// <summary>The cgroup that a new keeper runs in; null: the agent's.</summary>
    public AttemptCgroup? Group { get; init; }

    /// <summary>Of all keepers that it talks to.</summary>
    public IEnumerable<int> Processes => _links.Select(l => l.Pid);

    /// <summary>All keepers that live.</summary>
    public IEnumerable<KeeperLink> Living => _links.Where(l => !l.IsLost);

    /// <summary>Joins all keepers that earlier agents of this folder have left.</summary>
    public async Task Join()
    {
        await _opening.WaitAsync();
        try
        {
            foreach (var path in Directory.EnumerateFileSystemEntries(At(""), "*" + Suffix))
            {
                var name = Path.GetFileName(path);
                if (name == _name + Suffix) await Own();
                else if (await Open(name) is { } link) _links = [.. _links, link];
                else File.Delete(At(name));
            }
        }
        finally
        {
            _opening.Release();
        }
    }

    /// <summary>Starts a command.</summary>
    /// <exception cref="KeeperLostException">The keeper ended meanwhile: whether the command was started is not known.</exception>
    /// <exception cref="InvalidOperationException">This machine cannot start it.</exception>
    public async Task<IAttemptProcess> Start(Launch launch)
    {
        var keeper = _own is { IsLost: false } open ? open : await Begin();
        return await keeper.Start(launch);
    }

    /// <summary>The keeper is there when this completes.</summary>
    public async Task<KeeperLink> Begin()
    {
        await _opening.WaitAsync();
        try
        {
            return await Own();
        }
        finally
        {
            _opening.Release();
        }
    }

    /// <summary>Ends a keeper that does not answer, and starts another.</summary>
    public async Task Replace(KeeperLink silent)
    {
        await _opening.WaitAsync();
        try
        {
            if (silent == _own) File.Delete(At(_name + Suffix));      // nobody turns to it any more
            silent.End();
            _links = [.. _links.Where(l => l != silent)];
            if (silent == _own) _own = null;
            await Own();
        }
        finally
        {
            _opening.Release();
        }
    }

    /// <summary>An attempt that any keeper knows.</summary>
    public IAttemptProcess? Find(AttemptId attempt)
    {
        foreach (var link in _links)
        {
            if (link.Find(attempt.ToString()) is { } process) return process;
        }
        return null;
    }

    public void Forget(IReadOnlyList<AttemptId> attempts)
    {
        foreach (var link in _links) link.Forget(attempts.Select(attempt => attempt.ToString()));
    }

    /// <summary>What runs goes on in the hands of the keepers.</summary>
    public void Dispose()
    {
        foreach (var link in _links) link.Dispose();
        // Once: the number of a closed descriptor is soon that of somebody else's file.
        if (Interlocked.Exchange(ref _folder, -1) is >= 0 and var folder) Native.Close(folder);
        _opening.Dispose();
    }

    private const string Suffix = ".sock";

    /// <summary>A short path, however long that of the state folder is: addresses of sockets hold hardly more than 100 bytes.</summary>
    private string At(string name) => $"/proc/self/fd/{Frame.Text(_folder)}/{name}";

    private async Task<KeeperLink> Own()
    {
        if (_own is { IsLost: false } open) return open;
        // One that ends just now, having nothing to do, is followed by another.
        for (var tries = 3; ; tries--)
        {
            if (await Open(_name + Suffix) is { } link)
            {
                _links = [.. _links.Where(l => !l.IsLost), link];
                return _own = link;
            }
            if (tries == 0)
                throw new InvalidOperationException(
                    "The keeper of tasks is not running. "
                    + $"See {Path.Combine(_stateFolder, "keeper", "log")} for the cause.");
            StartKeeper();
        }
    }

    private Task<KeeperLink?> Open(string name) =>
        KeeperLink.Open(At(name), _watch, () => SilentKeeper.Find(Path.Combine(_stateFolder, "keeper", name)), LookAfter);

    /// <summary>It inherits a socket that listens already: there is no moment at which it cannot be reached.</summary>
    private void StartKeeper()
    {
        using var door = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        // Under another name first: the runtime removes the name that it has bound when this end is closed.
        var (made, path) = (At(_name + ".new"), At(_name + Suffix));
        File.Delete(made);
        door.Bind(new UnixDomainSocketEndPoint(made));
        door.Listen(16);
        File.Move(made, path, overwrite: true);
        var folder = Path.Combine(_stateFolder, "keeper");
        var command = AgentCommand([KeeperProgram.Verb, _stateFolder, Path.Combine(folder, _name + Suffix)]);
        if (Group is { Exists: true }) command = [.. Group.Wrap(command)];
        var error = Spawn.Start(command[0], command, Variables(), "/", Path.Combine(folder, "log"), (int)door.Handle, out _);
        if (error != 0) throw new InvalidOperationException($"The keeper of tasks cannot be started: {Marshal.GetPInvokeErrorMessage(error)}.");
    }

    /// <summary>The agent's own program, whatever this process is.</summary>
    public static string[] AgentCommand(string[] arguments)
    {
        var (self, assembly) = (Environment.ProcessPath ?? "", typeof(Keepers).Assembly);
        if (Path.GetFileName(self) == assembly.GetName().Name) return [self, .. arguments];
        var dll = Path.Combine(AppContext.BaseDirectory, assembly.GetName().Name + ".dll");
        return [.. Linux.DotnetProgram.Command(dll), .. arguments];
    }

    /// <summary>A small program that has to be there at once: compiled quickly first, without threads for collecting and for diagnosis.</summary>
    private static List<string> Variables()
    {
        var variables = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["DOTNET_TC_QuickJit"] = "1", ["DOTNET_TieredPGO"] = "0", ["DOTNET_gcConcurrent"] = "0", ["DOTNET_EnableDiagnostics"] = "0", ["MALLOC_ARENA_MAX"] = "2",
        };
        foreach (System.Collections.DictionaryEntry own in Environment.GetEnvironmentVariables()) variables.TryAdd((string)own.Key, (string?)own.Value ?? "");
        return [.. variables.Select(v => $"{v.Key}={v.Value}")];
    }
}
