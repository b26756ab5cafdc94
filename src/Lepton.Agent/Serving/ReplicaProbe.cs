using System.Net;
using System.Net.Sockets;
using System.Text;
using Lepton.Model;

namespace Lepton.Agent.Serving;

/// <summary>Asks a replica whether it is ready, for as long as it runs.</summary>
/// <param name="ownsPort">Says whether the replica's own processes are those that listen on its port.</param>
internal sealed class ReplicaProbe(
    LocalReplica replica, ReplicaSpec spec, HttpMessageInvoker http, Func<bool> ownsPort, TimeProvider time)
{
    private static readonly TimeSpan s_failAfter = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan s_answerWithin = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_whileReady = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_soonest = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan s_latest = TimeSpan.FromMilliseconds(500);

    private enum Seen
    {
        Ready,
        NotReady,
        Closed,
        Silent,
    }

    /// <summary>Probes keep no connection open, as that would block a server with one thread.</summary>
    public static HttpMessageInvoker Client { get; } = new(new SocketsHttpHandler
    {
        UseProxy = false,
        UseCookies = false,
        AllowAutoRedirect = false,
        PooledConnectionLifetime = TimeSpan.Zero,
        RequestHeaderEncodingSelector = (_, _) => Encoding.UTF8,
    });

    /// <summary>Returns why the replica has failed. It returns nothing while the replica is well.</summary>
    /// <param name="changed">Is told why the probe fails, or null when it passes again.</param>
    public async Task<string> Run(Action<string?> changed, CancellationToken cancel)
    {
        var (wellAt, wasReady, answers, told) = (time.GetTimestamp(), false, replica.Answers, (string?)null);
        var failAfter = spec.FailAfter ?? s_failAfter;
        while (true)
        {
            var (seen, words) = await Look(cancel);
            if (seen == Seen.Ready && !replica.IsReady && !ownsPort())
            {
                (seen, words) = (Seen.Closed, $"another program listens on its port {replica.Port}");
            }

            // A busy program may answer its callers and miss the probe.
            var isAlive = answers != (answers = replica.Answers);
            if (seen != Seen.Silent || !isAlive) replica.SetReady(seen == Seen.Ready);
            if (seen == Seen.Ready || isAlive) (wellAt, wasReady) = (time.GetTimestamp(), true);
            if (words != told) changed(told = words);
            var unwell = time.GetElapsedTime(wellAt);
            if (!wasReady && unwell >= spec.ReadyWithin)
            {
                return FormattableString.Invariant($"not ready within {spec.ReadyWithin.TotalSeconds} s: {words}");
            }

            if (wasReady && !replica.IsReady && unwell >= failAfter)
            {
                var what = seen == Seen.NotReady ? "not ready" : "no answer";
                return FormattableString.Invariant($"{what} for {failAfter.TotalSeconds} s: {words}");
            }

            // A program that starts quickly is found ready quickly, and one that loads for minutes is left in peace.
            var pause = TimeSpan.FromTicks(Math.Clamp(unwell.Ticks / 20, s_soonest.Ticks, s_latest.Ticks));
            await Task.Delay(replica.IsReady ? s_whileReady : pause, time, cancel);
        }
    }

    private HttpRequestMessage Request(string path)
    {
        var request = new HttpRequestMessage(HttpMethod.Get, replica.Address + path);
        if (spec.ReadyBody is { } body)
        {
            (request.Method, request.Content) = (HttpMethod.Post, new StringContent(body, null, "application/json"));
        }

        foreach (var (name, value) in spec.ReadyHeaders?.AsEnumerable() ?? [])
        {
            if (request.Headers.TryAddWithoutValidation(name, value)) continue;
            var ofContent = (request.Content ??= new ByteArrayContent([])).Headers;
            ofContent.Remove(name);
            ofContent.TryAddWithoutValidation(name, value);
        }

        return request;
    }

    private async Task<(Seen Seen, string? Words)> Look(CancellationToken cancel)
    {
        using var limit = new CancellationTokenSource(s_answerWithin, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, limit.Token);
        try
        {
            if (spec.ReadyPath is not { } path)
            {
                using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
                await socket.ConnectAsync(IPAddress.Loopback, replica.Port, either.Token);
                return (Seen.Ready, null);
            }

            using var request = Request(path);
            using var answer = await http.SendAsync(request, either.Token);
            return answer.IsSuccessStatusCode
                ? (Seen.Ready, null)
                : (Seen.NotReady, $"{request.Method} {path} answers {(int)answer.StatusCode}");
        }
        catch (Exception closed) when (closed
            is SocketException or HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError })
        {
            return (Seen.Closed, $"nothing listens on 127.0.0.1:{replica.Port}, which is its ${{port}}");
        }
        catch (Exception silent) when (silent is HttpRequestException
            || (silent is OperationCanceledException && !cancel.IsCancellationRequested))
        {
            return (Seen.Silent, $"port {replica.Port} gives no answer");
        }
    }
}
