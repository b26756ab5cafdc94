using System.Runtime.InteropServices;
using System.Text;

namespace Lepton.Agent.Keeping;

/// <summary>What became of the start of a command.</summary>
/// <param name="Pid">Its process; 0: there is none.</param>
/// <param name="Code">Without a process: 127 or 126 when the command itself is the reason, null when the machine is.</param>
/// <param name="Why">Without a process: the reason, beginning with what it is about.</param>
internal readonly record struct CommandStart(int Pid, int? Code, string Why);

/// <summary>
/// Starts a command as a shell would: programs are looked for in the command's own PATH, scripts without a first line for the kernel are
/// run by <c>/bin/sh</c>, and who is not found or not executable has the exit codes 127 and 126.
/// </summary>
internal static class Command
{
    private const string Shell = "/bin/sh";
    private const string PathVariable = "PATH=";

    /// <summary>Where shells look when a task has no PATH at all.</summary>
    private const string UsualPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    /// <summary>Errors that the command itself is the reason of; all others are the machine's.</summary>
    private static readonly int[] s_commandsOwn =
        [NativeProcesses.NoAccess, NativeProcesses.TooLong, NativeProcesses.NotExecutable, 21 /* a folder */, 22 /* broken */, 26 /* being written */, 36 /* name too long */, 40 /* links in a ring */, 80 /* broken library */];

    public static CommandStart Start(
        IReadOnlyList<string> command,
        IReadOnlyList<string> environment,
        string folder,
        string log,
        int? pipe = null,
        Spawn.Streams? streams = null)
    {
        var name = command[0];
        if (name.Length == 0) return new CommandStart(0, 127, "'': not found");
        if (name.Contains('/', StringComparison.Ordinal)) return Try(Path.Combine(folder, name), command, folder, Run);
        CommandStart? refused = null;
        foreach (var place in PathOf(environment).Split(':'))
        {
            var file = Path.Combine(folder, place, name);
            if (!NativeProcesses.IsExecutable(file))
            {
                if (refused is null && File.Exists(file)) refused = new CommandStart(0, 126, $"{name}: permission denied");
                continue;
            }
            if (Directory.Exists(file)) continue;
            var start = Try(file, command, folder, Run);
            if (start.Pid > 0 || start.Code is null) return start;
            refused ??= start;
        }
        return refused ?? new CommandStart(0, 127, $"{name}: not found");

        (int, int) Run(string file, IReadOnlyList<string> arguments) =>
            (Spawn.Start(file, arguments, environment, folder, log, -1, out var pid, pipe, streams), pid);
    }

    private static string PathOf(IReadOnlyList<string> environment)
    {
        for (var i = 0; i < environment.Count; i++)
        {
            if (environment[i].StartsWith(PathVariable, StringComparison.Ordinal)) return environment[i][PathVariable.Length..];
        }
        return UsualPath;
    }

    private static CommandStart Try(
        string file, IReadOnlyList<string> command, string folder, Func<string, IReadOnlyList<string>, (int, int)> run)
    {
        var name = command[0];
        var (error, pid) = run(file, command);
        if (error == NativeProcesses.NotExecutable && IsText(file))
        {
            (error, pid) = run(Shell, [Shell, file, .. command.Skip(1)]);
        }

        if (error == 0) return new CommandStart(pid, null, "");
        if (!Directory.Exists(folder)) return new CommandStart(0, null, $"The working folder '{folder}' does not exist on this machine.");
        if (error is NativeProcesses.NoEntry or NativeProcesses.NoFolder)
        {
            return File.Exists(file)
                ? new CommandStart(0, 127, $"{name}: its interpreter {InterpreterOf(file)}")
                : new CommandStart(0, 127, $"{name}: not found");
        }
        if (error == NativeProcesses.NoAccess) return new CommandStart(0, 126, Directory.Exists(file) ? $"{name}: it is a folder" : $"{name}: permission denied");
        var why = $"{name}: {Marshal.GetPInvokeErrorMessage(error).ToLowerInvariant()}";
        return new CommandStart(0, s_commandsOwn.Contains(error) ? 126 : null, why);
    }

    /// <summary>As shells judge it: no zero byte in the beginning.</summary>
    private static bool IsText(string file)
    {
        Span<byte> start = stackalloc byte[128];
        return NativeProcesses.Read(file, start) is var length and >= 0 && !start[..length].Contains((byte)0);
    }

    /// <summary>
    /// The interpreter that a script names, and why it is not found; a program without a first line for the kernel lacks its loader.
    /// </summary>
    private static string InterpreterOf(string file)
    {
        Span<byte> start = stackalloc byte[256];
        var length = Math.Max(0, NativeProcesses.Read(file, start));
        var line = Encoding.UTF8.GetString(start[..length]).Split('\n')[0];
        if (!line.StartsWith("#!", StringComparison.Ordinal)) return "was not found";
        var interpreter = line[2..].Trim().Split(' ', '\t')[0];
        return line.EndsWith('\r') && File.Exists(interpreter)
            ? $"'{interpreter}\\r' was not found: its lines end as on Windows. "
              + $"Run `sed -i 's/\\r$//' {Path.GetFileName(file)}`."
            : $"'{interpreter}' was not found";
    }
}
