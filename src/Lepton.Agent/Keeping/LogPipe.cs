using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;

namespace Lepton.Agent.Keeping;

/// <summary>Returns what a log gets of a piece of output.</summary>
internal delegate ReadOnlySpan<byte> LogFilter(ReadOnlySpan<byte> output, bool isLast);

/// <summary>
/// The named pipe that an attempt prints to; what comes out of it is added to the log. A task that held the log itself
/// would empty it with <c>echo > /dev/stderr</c>.
/// </summary>
/// <remarks>
/// Tasks hold the pipe open for reading too. So they get no SIGPIPE when their keeper dies, and what they print waits
/// for the agent or the guard, whoever takes the pipe over first.
/// </remarks>
internal sealed unsafe partial class LogPipe
{
    /// <summary>In the folder of the attempt. The guard knows these names too.</summary>
    public const string Name = "pipe", TakenName = "pipe.taken", SecretsName = "pipe.secrets";

    public const string LogName = "log";

    public const string LeftOut =
        $"\n[lepton: the rest {LogMarks.Gap} is left out, as secrets cannot be hidden in it]\n";

    public const string Nowhere = "/dev/null";

    private const int CloseOnExec = 0x80000, BothWays = 2, DoNotWait = 0x800, CreateAndAppend = 1 | 0x40 | 0x400;
    private const int ForOwner = 0x180, ForAll = 0x1b6, SetFlags = 4;
    private const int ChunkBytes = 64 * 1024;

    /// <summary>A pipe holds 1 MiB at most. More comes only from a process that outlived the attempt.</summary>
    private const int LastChunks = 17;

    private readonly Lock _gate = new();
    private readonly string _log;
    private bool _isClosed;
    private bool _wasUsed;
    private long _lostBytes;
    private int _lostBy;

    private LogPipe(string path, int descriptor, string log) => (Path, Descriptor, _log) = (path, descriptor, log);

    public string Path { get; }

    /// <summary>What is read from.</summary>
    public int Descriptor { get; }

    /// <summary>What the task gets for its output and its errors.</summary>
    public int TaskEnd { get; private init; }

    private SecretMask? Mask { get; init; }

    private LogFilter? Filter { get; init; }

    /// <summary>
    /// Only the keeper knows the secrets of an attempt. Whoever takes its pipe over finds this mark, adds the mark's
    /// words to the log, and keeps nothing more.
    /// </summary>
    public static void MarkSecrets(string folder) =>
        File.WriteAllText(System.IO.Path.Combine(folder, SecretsName), LeftOut);

    /// <summary>Makes the pipe ahead of the keeper, so that it can get another owner. Returns its path.</summary>
    public static string MakeNode(string folder)
    {
        var path = System.IO.Path.Combine(folder, Name);
        _ = MakeCall(path, ForOwner);
        return path;
    }

    public static bool MakeNamedPipe(string path) => MakeCall(path, ForOwner) == 0;

    /// <summary>For an attempt that is about to start. Null: the file system makes no pipe.</summary>
    public static LogPipe? Make(string folder, SecretMask? mask = null, LogFilter? filter = null)
    {
        var path = System.IO.Path.Combine(folder, Name);
        var log = System.IO.Path.Combine(folder, LogName);
        return Open(path, log, mask, filter) ?? (MakeCall(path, ForOwner) == 0 ? Open(path, log, mask, filter) : null);
    }

    /// <summary>For an attempt whose keeper is gone. Null: it has no pipe, or the guard was faster.</summary>
    public static LogPipe? TakeOver(string folder, LogFilter? filter = null)
    {
        var taken = System.IO.Path.Combine(folder, TakenName);
        if (RenameCall(System.IO.Path.Combine(folder, Name), taken) != 0) return null;
        var log = System.IO.Path.Combine(folder, LogName);
        var hasSecrets = File.Exists(System.IO.Path.Combine(folder, SecretsName));
        if (hasSecrets) Native.Append(log, LeftOut);
        return Open(taken, hasSecrets ? Nowhere : log, null, filter);
    }

    /// <summary>Adds one chunk of what waits to the log. False: nothing waited.</summary>
    public bool Copy()
    {
        lock (_gate)
        {
            if (_isClosed) return false;
            var buffer = ArrayPool<byte>.Shared.Rent(ChunkBytes);
            int read;
            fixed (byte* at = buffer) read = (int)ReadCall(Descriptor, at, ChunkBytes);
            if (read > 0)
            {
                // Node.js and ssh make their output non-blocking, for all who share it. Those fail on a full pipe.
                _ = ControlCall(TaskEnd, SetFlags, 0);
                _wasUsed = true;
                Keep(Mask is null ? buffer.AsSpan(0, read) : Mask.Take(buffer.AsSpan(0, read)));
            }

            ArrayPool<byte>.Shared.Return(buffer);
            return read > 0;
        }
    }

    /// <summary>The log is whole after this. A pipe to which nothing was printed stays for the next attempt.</summary>
    public void Close()
    {
        lock (_gate)
        {
            var chunks = 0;
            while (chunks < LastChunks && Copy()) chunks++;
            Keep(Mask is null ? [] : Mask.Take([], isLast: true), isLast: true);
            TellLoss();
            _isClosed = true;
            Native.Close(Descriptor);
            Native.Close(TaskEnd);
            if (_wasUsed) _ = UnlinkCall(Path);
        }
    }

    private static LogPipe? Open(string path, string log, SecretMask? mask, LogFilter? filter)
    {
        var descriptor = OpenCall(path, BothWays | DoNotWait | CloseOnExec, 0);
        if (descriptor < 0) return null;
        if (OpenCall(path, BothWays | CloseOnExec, 0) is not (>= 0 and var taskEnd))
        {
            Native.Close(descriptor);
            return null;
        }

        var pipe = new LogPipe(path, descriptor, log) { TaskEnd = taskEnd, Mask = mask, Filter = filter };
        pipe.Append([]);        // the agent adds its remarks only to a log that is there
        return pipe;
    }

    private void Keep(ReadOnlySpan<byte> bytes, bool isLast = false)
    {
        if (Filter is not null) bytes = Filter(bytes, isLast);
        if (bytes.IsEmpty) return;
        var written = TellLoss() ? Append(bytes) : 0;
        _lostBytes += bytes.Length - written;
    }

    /// <summary>On a full disk the task goes on, and its log says later what is missing. False: not yet.</summary>
    private bool TellLoss()
    {
        if (_lostBytes == 0) return true;
        var why = Marshal.GetPInvokeErrorMessage(_lostBy).ToLowerInvariant();
        var note = Encoding.UTF8.GetBytes(
            $"\n[lepton: {Frame.Text(_lostBytes)} bytes {LogMarks.Gap} are lost here: {why}]\n");
        if (Append(note) == note.Length) _lostBytes = 0;
        return _lostBytes == 0;
    }

    /// <returns>How many bytes the log took.</returns>
    private int Append(ReadOnlySpan<byte> bytes)
    {
        var log = OpenCall(_log, CreateAndAppend | CloseOnExec, ForAll);
        var written = 0;
        fixed (byte* at = bytes)
        {
            while (log >= 0 && written < bytes.Length)
            {
                if (WriteCall(log, at + written, (nuint)(bytes.Length - written)) is not (> 0 and var more)) break;
                written += (int)more;
            }
        }

        if (written < bytes.Length) _lostBy = Marshal.GetLastPInvokeError();
        if (log >= 0) Native.Close(log);
        return written;
    }

    [LibraryImport("libc", EntryPoint = "mkfifo", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int MakeCall(string path, int mode);

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    private static partial int OpenCall(string path, int flags, int mode);

    [LibraryImport("libc", EntryPoint = "rename", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int RenameCall(string from, string to);

    [LibraryImport("libc", EntryPoint = "unlink", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int UnlinkCall(string path);

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int ControlCall(int fd, int command, int flags);

    [LibraryImport("libc", EntryPoint = "read")]
    private static partial nint ReadCall(int fd, byte* buffer, nuint count);

    [LibraryImport("libc", EntryPoint = "write", SetLastError = true)]
    private static partial nint WriteCall(int fd, byte* bytes, nuint count);
}
