using System.Runtime.InteropServices;
using Lepton.Agent.Processes;
using Lepton.Linux;

namespace Lepton.Agent.Devices.Isolation;

/// <summary>Gives commands a /dev/shm that is freed with their attempt.</summary>
/// <remarks>
/// Each is a tmpfs of its own, as NCCL compares the file systems to learn who shares memory. It is mounted below
/// <paramref name="folder"/> too, so a session finds it without entering a namespace that the task controls.
/// </remarks>
internal sealed class SharedMemory(string folder)
{
    private const string SystemPath = "/usr/bin:/bin";
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private static readonly string s_unshare = Programs.Find("unshare", SystemPath) ?? "unshare";

    /// <summary>The task's variables must not choose the libraries of <c>mount</c>.</summary>
    private static readonly string s_enter = $"""
        LD_PRELOAD= LD_LIBRARY_PATH= PATH={SystemPath} mount -n --bind "$0" /dev/shm || exit 125
        exec "$@"
        """;

    public IEnumerable<string> Names => new DirectoryInfo(folder).GetDirectories().Select(found => found.Name);

    /// <summary>Returns why this machine cannot do it, or null if it can.</summary>
    public async Task<string?> Probe()
    {
        const string Name = "probe";
        try
        {
            if (OperatingSystem.IsLinux()) Directory.CreateDirectory(folder, Private);
            Make(Name, 1);
            var command = Wrap(Name, ["true"]);
            var limit = TimeSpan.FromSeconds(30);
            var call = await EngineCall.Run(command[0], command.Skip(1), limit, CancellationToken.None);
            Remove(Name);
            return call.Ok ? null : call.Why;
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            return refused.Message;
        }
    }

    /// <summary>Mounts the file system, unless it is there.</summary>
    /// <exception cref="IOException">The kernel refuses it.</exception>
    public void Make(string name, long bytes)
    {
        var path = Path.Combine(folder, name);
        if (Directory.Exists(path)) return;
        Directory.CreateDirectory(path);
        if (MountCalls.MountTmpfs("shm", path, $"mode=1777,size={bytes}")) return;
        var why = Marshal.GetLastPInvokeErrorMessage();
        Directory.Delete(path);
        throw new IOException($"no tmpfs can be mounted at {path}: {why}");
    }

    /// <summary>The command still sees what the machine mounts later, as an automounter does.</summary>
    public IReadOnlyList<string> Wrap(string name, IReadOnlyList<string> command) =>
        Path.Combine(folder, name) is var path && Directory.Exists(path)
            ? [s_unshare, "--mount", "--propagation", "slave", "/bin/sh", "-c", s_enter, path, .. command]
            : command;

    public void Remove(string name)
    {
        var path = Path.Combine(folder, name);
        MountCalls.Remove(path);
        try
        {
            new ConfinedFolder(path).Delete();
        }
        catch (IOException)
        {
            // The next agent tries again, and the attempt's result does not depend on it.
        }
    }
}
