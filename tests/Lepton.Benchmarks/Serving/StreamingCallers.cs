using System.Collections.Concurrent;
using System.Diagnostics;

namespace Lepton.Benchmarks.Serving;

/// <summary>Callers that each read one stream after another, and repeat none.</summary>
internal sealed class StreamingCallers
{
    private readonly ConcurrentQueue<(long BeganAt, string? Failure)> _calls = new();
    private readonly BenchService _service;
    private readonly Task _all;
    private volatile bool _isOver;

    /// <param name="session">All calls carry this session, which the balancer keeps in one region.</param>
    public StreamingCallers(BenchService service, Uri address, int count, string? session = null)
    {
        _service = service;
        _all = Task.WhenAll(Enumerable.Range(0, count).Select(async _ =>
        {
            while (!_isOver)
            {
                var (began, failure) = (Stopwatch.GetTimestamp(), await Call(address, session));
                _calls.Enqueue((began, failure));
                if (failure is not null) await Task.Delay(100, service.Cancel);
            }
        }));
    }

    /// <summary>Waits for the open calls. Returns the outcome of each call since a timestamp; null: success.</summary>
    public async Task<List<string?>> End(long since = 0)
    {
        _isOver = true;
        await _all;
        return [.. _calls.Where(call => call.BeganAt >= since).Select(call => call.Failure)];
    }

    private async Task<string?> Call(Uri address, string? session)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, address) { Content = new StringContent("{}") };
        if (session is not null) request.Headers.Add("X-Session-Id", session);
        try
        {
            using var answer = await _service.Http.SendAsync(request, _service.Cancel);
            var text = await answer.Content.ReadAsStringAsync(_service.Cancel);
            return text.EndsWith(BenchReplica.Last, StringComparison.Ordinal) ? null : $"{(int)answer.StatusCode}";
        }
        catch (Exception lost) when (lost is HttpRequestException or TaskCanceledException)
        {
            _service.Cancel.ThrowIfCancellationRequested();
            return "broken";
        }
    }
}
