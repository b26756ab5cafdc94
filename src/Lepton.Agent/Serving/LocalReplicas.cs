using System.Collections.Concurrent;
using Lepton.Links;
using Lepton.Model;
using Microsoft.AspNetCore.Http;

namespace Lepton.Agent.Serving;

/// <summary>
/// The replicas that run on this machine. Silos hear at once when one becomes ready or stops being so.
/// </summary>
internal sealed class LocalReplicas
{
    private readonly ConcurrentDictionary<string, LocalReplica> _replicas = new(StringComparer.Ordinal);
    private readonly Lazy<HttpMessageInvoker> _pooled, _unpooled;
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public LocalReplicas() =>
        (_pooled, _unpooled) = (new(() => NewClient(Timeout.InfiniteTimeSpan)), new(() => NewClient(TimeSpan.Zero)));

    /// <summary>Returns the client that carries callers' requests to a program.</summary>
    public HttpMessageInvoker ClientOf(LocalReplica replica) => (replica.KeepsConnections ? _pooled : _unpooled).Value;

    public LocalReplica? Find(string attempt) => _replicas.GetValueOrDefault(attempt);

    /// <param name="changed">Is told whether the replica is ready, whenever that changes.</param>
    public LocalReplica Add(AttemptId attempt, int port, Action<bool> changed) =>
        _replicas[attempt.ToString()] = new LocalReplica(port, isReady =>
        {
            Interlocked.Exchange(ref _changed, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
            changed(isReady);
        });

    public void Remove(AttemptId attempt)
    {
        if (_replicas.TryRemove(attempt.ToString(), out var replica)) BackgroundTask.Observe(replica.Close());
    }

    /// <summary>Answers <see cref="ReplicaProtocol.ReadyPath"/> until the silo leaves.</summary>
    public async Task TellReady(HttpContext context)
    {
        while (!context.RequestAborted.IsCancellationRequested)
        {
            var changed = Volatile.Read(ref _changed).Task;
            var ready = _replicas.Where(replica => replica.Value.IsReady).Select(replica => replica.Key);
            await context.Response.WriteAsync(string.Join(' ', ready) + '\n');
            await changed.WaitAsync(context.RequestAborted).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private HttpMessageInvoker NewClient(TimeSpan lifetime) => new(ProxyConnection.Configure(
        new SocketsHttpHandler
        {
            UseProxy = false,
            PooledConnectionLifetime = lifetime,
            // Gunicorn closes an idle connection after 2 s, and a request that meets the close is lost.
            PooledConnectionIdleTimeout = TimeSpan.FromMilliseconds(500),
        },
        port => _replicas.Values.FirstOrDefault(one => one.Port == port) is { } replica ? replica.Answered : null));
}
