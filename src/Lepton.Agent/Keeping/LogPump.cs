using System.Collections.Concurrent;
using Lepton.Agent.Processes;

namespace Lepton.Agent.Keeping;

/// <summary>One thread that copies from all <see cref="LogPipe"/>s of this process, a chunk of each in turn.</summary>
internal sealed class LogPump
{
    private static readonly Lazy<LogPump> s_shared = new(() => new LogPump());

    private readonly ConcurrentDictionary<int, LogPipe> _pipes = [];
    private readonly Epoll _epoll = new();

    private LogPump() => new Thread(Run, maxStackSize: 256 * 1024) { IsBackground = true, Name = "logs" }.Start();

    public static LogPump Shared => s_shared.Value;

    /// <summary>Null: it cannot be followed, and is closed.</summary>
    public LogPipe? Follow(LogPipe? pipe)
    {
        if (pipe is null) return null;
        _pipes[pipe.Descriptor] = pipe;
        if (_epoll.Add(pipe.Descriptor, once: false)) return pipe;
        Finish(pipe);
        return null;
    }

    /// <summary>Copies the rest and closes the pipe.</summary>
    public void Finish(LogPipe? pipe)
    {
        if (pipe is null) return;
        _epoll.Remove(pipe.Descriptor);
        _pipes.TryRemove(pipe.Descriptor, out _);
        pipe.Close();
    }

    private void Run()
    {
        Span<int> room = stackalloc int[64];
        while (true)
        {
            foreach (var ready in _epoll.Wait(room, Timeout.Infinite)) _pipes.GetValueOrDefault(ready)?.Copy();
        }
    }
}
