using Lepton.Links;

namespace Lepton.Agent.Serving;

/// <summary>A replica on this machine: whether it takes requests, and how many are open.</summary>
/// <param name="changed">Is told whether the replica is ready, whenever that changes.</param>
internal sealed class LocalReplica(int port, Action<bool> changed)
{
    private readonly Lock _gate = new();
    private readonly TaskCompletionSource _empty = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _open;
    private bool _isClosed;
    private long _answers;

    public int Port => port;

    public string Address { get; } = FormattableString.Invariant($"http://127.0.0.1:{port}");

    public bool IsReady { get; private set; }

    /// <summary>The program's last answer showed that it keeps a connection open for the next request.</summary>
    public bool KeepsConnections { get; set; }

    /// <summary>Counts how often the program has sent bytes to a caller. Each time is a sign of life.</summary>
    public long Answers => Interlocked.Read(ref _answers);

    public void Answered() => Interlocked.Increment(ref _answers);

    public void SetReady(bool isReady)
    {
        lock (_gate)
        {
            if (IsReady == (isReady && !_isClosed)) return;
            IsReady = !IsReady;
            changed(IsReady);
        }
    }

    /// <returns>Null if the request may begin, and must then <see cref="Leave"/>. Otherwise why it may not.</returns>
    public string? Enter(int limit)
    {
        lock (_gate)
        {
            if (!IsReady) return ReplicaProtocol.Away;
            if (_open >= limit) return ReplicaProtocol.Full;
            _open++;
            return null;
        }
    }

    public void Leave()
    {
        lock (_gate)
        {
            if (--_open == 0 && _isClosed) _empty.TrySetResult();
        }
    }

    /// <summary>Takes no more requests. The result completes when the open ones have ended.</summary>
    public Task Close()
    {
        lock (_gate)
        {
            _isClosed = true;
            SetReady(false);
            if (_open == 0) _empty.TrySetResult();
        }

        return _empty.Task;
    }
}
