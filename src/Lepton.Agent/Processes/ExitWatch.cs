using System.Collections.Concurrent;

namespace Lepton.Agent.Processes;

/// <summary>
/// Tells when processes end, own children or not: one thread that waits on their pidfds. Where the kernel has none, or takes no more of
/// them, the same thread looks at their start times a few times a second.
/// </summary>
internal sealed class ExitWatch : IExitWatch, IDisposable
{
    private const int LookEveryMs = 100;

    private readonly ConcurrentDictionary<int, TaskCompletionSource> _byPidfd = [];
    private readonly ConcurrentDictionary<ProcessIdentity, TaskCompletionSource> _withoutPidfd = [];
    private readonly Epoll _epoll = new();
    private volatile bool _stop;

    public ExitWatch() => new Thread(Loop) { IsBackground = true, Name = "exit-watch" }.Start();

    /// <summary>Completes when the process has ended. Keeps the pidfd open until then, so that a signal by it hits nobody else.</summary>
    public Task Watch(ProcessIdentity process, int? pidfd)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        if (pidfd is { } fd)
        {
            _byPidfd[fd] = done;
            if (_epoll.Add(fd, once: true)) return done.Task;
            _byPidfd.TryRemove(fd, out _);      // too many are watched: this one is looked at instead
            Native.Close(fd);
        }
        if (_withoutPidfd.TryAdd(process, done)) return done.Task;
        return _withoutPidfd.TryGetValue(process, out var other) ? other.Task : Task.CompletedTask;
    }

    public void Dispose() => _stop = true;      // the thread sees it within a second and closes what is open

    private void Loop()
    {
        Span<int> room = stackalloc int[64];
        while (!_stop)
        {
            foreach (var ready in _epoll.Wait(room, _withoutPidfd.IsEmpty ? 1000 : LookEveryMs)) Ended(ready);
            foreach (var (process, done) in _withoutPidfd)
            {
                if (MayLive(process)) continue;
                _withoutPidfd.TryRemove(process, out _);
                done.TrySetResult();
            }
        }
        foreach (var fd in _byPidfd.Keys) Native.Close(fd);
        _epoll.Close();
    }

    /// <summary>Who cannot be looked at for lack of descriptors is not taken for ended.</summary>
    private static bool MayLive(ProcessIdentity process)
    {
        try
        {
            return ProcStat.Read(process.Pid, sure: true) is { IsLiving: true } stat && stat.StartTicks == process.StartTicks;
        }
        catch (IOException)
        {
            return true;
        }
    }

    private void Ended(int fd)
    {
        if (!_byPidfd.TryRemove(fd, out var done)) return;
        Native.Close(fd);
        done.TrySetResult();
    }
}
