using System.Collections.Concurrent;
using System.Net.Sockets;
using Lepton.Agent.Processes;

namespace Lepton.Agent.Keeping;

/// <summary>The agent's end of its talk with one keeper.</summary>
internal sealed class KeeperLink : IDisposable
{
    private readonly Socket _socket;
    private readonly IExitWatch _watch;
    private readonly Lock _sending = new();
    private readonly ConcurrentDictionary<string, KeptProcess> _processes = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, TaskCompletionSource<KeptProcess>> _starting = new(StringComparer.Ordinal);
    private readonly TaskCompletionSource _all = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _isClosed;
    private volatile bool _hasSpoken;
    private bool _isAsked;

    private KeeperLink(Socket socket, IExitWatch watch)
    {
        (_socket, _watch) = (socket, watch);
        new Thread(Listen) { IsBackground = true, Name = "keeper" }.Start();
    }

    /// <summary>The keeper has ended, or does not talk any more.</summary>
    public bool IsLost { get; private set; }

    /// <summary>Its process; 0 before it has answered.</summary>
    public int Pid { get; private set; }

    /// <summary>Does it hold nothing that runs?</summary>
    public bool IsIdle => _starting.IsEmpty && _processes.Values.All(p => p.Exited.IsCompleted);

    /// <summary>A link that knows how things stand; null when nobody listens there.</summary>
    /// <param name="socketPath">Where it listens.</param>
    /// <param name="watch">For tasks whose keeper is gone.</param>
    /// <param name="process">The keeper's, for one that does not answer: also who is stopped or hangs can be connected to.</param>
    /// <param name="lookAfter">Silence after which it is looked at.</param>
    public static async Task<KeeperLink?> Open(string socketPath, IExitWatch watch, Func<int?> process, TimeSpan lookAfter)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            socket.Connect(new UnixDomainSocketEndPoint(socketPath));
        }
        catch (SocketException)
        {
            socket.Dispose();
            return null;
        }
        var link = new KeeperLink(socket, watch);
        link.Send(new Frame("hello", [("protocol", Frame.Text(KeeperProgram.Protocol))]));
        if (!await link.Answers(lookAfter) && process() is { } silent)
        {
            SilentKeeper.Wake(silent);
            if (!await link.Answers(SilentKeeper.EndAfter)) SilentKeeper.End(silent);
        }

        if (link._all.Task.IsCompleted && !link.IsLost) return link;
        link.Dispose();
        return null;
    }

    private Task<bool> Answers(TimeSpan within) => TaskWait.EndsWithin(_all.Task, within);

    /// <exception cref="KeeperLostException">The keeper ended meanwhile: whether the command was started is not known.</exception>
    /// <exception cref="InvalidOperationException">This machine cannot start it.</exception>
    public Task<KeptProcess> Start(Launch launch)
    {
        var id = launch.Attempt.ToString();
        var started = _starting.GetOrAdd(id, _ => new TaskCompletionSource<KeptProcess>(TaskCreationOptions.RunContinuationsAsynchronously));
        var environment = new List<string>(launch.Environment.Count + 1);
        foreach (var (name, value) in launch.Environment) environment.Add($"{name}={value}");
        if (!launch.Environment.ContainsKey("PWD")) environment.Add($"PWD={launch.WorkFolder}");
        Send(new Frame("start", [
            ("id", id), ("folder", launch.Folder), ("work", launch.WorkFolder), ("grace", Frame.Text((long)launch.Grace.TotalMilliseconds)), ("client", launch.IsClient ? "1" : ""),
            ("secrets", string.Join('\0', launch.Secrets)),
            ("then", Frame.Text((int)launch.Disconnect.Then)),
            ("for", Frame.Text((long)launch.Disconnect.For.TotalMilliseconds)),
        ]) { Command = launch.Command, Environment = environment });
        if (IsLost) started.TrySetException(new KeeperLostException());
        return started.Task;
    }

    public KeptProcess? Find(string id) => _processes.GetValueOrDefault(id);

    public void Forget(IEnumerable<string> ids)
    {
        var frames = new List<byte>();
        foreach (var id in ids)
        {
            if (_processes.TryRemove(id, out _)) frames.AddRange(new Frame("forget", [("id", id)]).ToBytes());
        }

        if (frames.Count > 0) Send([.. frames]);
    }

    public void Send(Frame frame) => Send(frame.ToBytes());

    private void Send(byte[] bytes)
    {
        lock (_sending)
        {
            if (IsLost) return;
            try
            {
                for (var rest = bytes.AsSpan(); !rest.IsEmpty;) rest = rest[_socket.Send(rest)..];
            }
            catch (Exception gone) when (gone is SocketException or ObjectDisposedException)
            {
                // The thread that listens sees it too, and does what is to be done.
            }
        }
    }

    /// <summary>Asks for a sign of life. True: there was one since the last time.</summary>
    public bool Ask()
    {
        var hasSpoken = _hasSpoken;
        (_hasSpoken, _isAsked) = (false, _isAsked && !hasSpoken);
        // One question at a time, and none that waits: who does not read any more has a full socket some day.
        if (_isAsked || IsLost || !_sending.TryEnter()) return hasSpoken;
        try
        {
            if (_socket.Poll(0, SelectMode.SelectWrite)) _isAsked = _socket.Send(new Frame("ping", []).ToBytes()) > 0;
        }
        catch (Exception gone) when (gone is SocketException or ObjectDisposedException)
        {
            // The thread that listens sees it too.
        }
        finally
        {
            _sending.Exit();
        }

        return hasSpoken;
    }

    /// <summary>Ends a keeper that does not answer. Its tasks are asked to end, as always when one is lost.</summary>
    public void End()
    {
        if (Pid > 0) SilentKeeper.End(Pid);
        try
        {
            _socket.Shutdown(SocketShutdown.Both);
        }
        catch (SocketException)
        {
            // It is gone already.
        }
    }

    public void Dispose()
    {
        _isClosed = true;
        _socket.Dispose();
    }

    private void Listen()
    {
        try
        {
            var reader = new FrameReader(_socket);
            while (reader.Next() is { } frame)
            {
                _hasSpoken = true;
                Hear(frame);
            }
        }
        catch (Exception broken) when (broken is InvalidDataException or SocketException or ObjectDisposedException)
        {
            // As good as an end.
        }
        IsLost = true;
        _all.TrySetResult();
        foreach (var waiting in _starting.Values) waiting.TrySetException(new KeeperLostException());
        if (_isClosed) return;      // by this agent: the keeper keeps what runs
        foreach (var process in _processes.Values) BackgroundTask.Observe(process.LoseKeeper(_watch));
    }

    private void Hear(Frame frame)
    {
        switch (frame.Verb)
        {
            case "hello":
                Pid = (int)(frame.Number("pid") ?? 0);
                break;
            case "all":
                _all.TrySetResult();
                break;
            case "runs":
                Started(frame);
                break;
            case "ended":
                Started(frame).Ended(new RecordedEnd((int?)frame.Number("code"), frame["lapsed"] == "1")
                {
                    OthersEndedInOrder = frame["orderly"] == "1",
                });
                break;
            case "failed" when _starting.TryRemove(frame["id"], out var waiting):
                waiting.TrySetException(new StartFailedException(frame["why"]));
                break;
        }
    }

    private KeptProcess Started(Frame frame)
    {
        var id = frame["id"];
        var identity = new ProcessIdentity(ProcessIdentity.ThisBoot, (int)(frame.Number("pid") ?? Kept.NoPid), frame.Number("ticks") ?? 0);
        var grace = TimeSpan.FromMilliseconds(frame.Number("grace") ?? 0);
        var folder = frame["folder"] is { Length: > 0 } told ? told : null;
        var process = _processes.GetOrAdd(id, _ => new KeptProcess(this, id, identity, grace) { Folder = folder });
        if (_starting.TryRemove(id, out var waiting)) waiting.TrySetResult(process);
        return process;
    }
}

/// <summary>The keeper could not start a command, and the command is not the reason.</summary>
internal sealed class StartFailedException(string why) : InvalidOperationException(why);

/// <summary>The keeper ended while it was asked for something.</summary>
internal sealed class KeeperLostException() : Exception("the keeper of this machine's tasks has ended");
