using System.Net;
using System.Net.Sockets;
using Lepton.Model;

namespace Lepton.Agent.Serving;

/// <summary>Asks a replica whether it is ready, for as long as it runs.</summary>
/// <param name="ownsPort">Says whether the replica's own processes are those that listen on its port.</param>
internal sealed class ReplicaProbe(
    LocalReplica replica, ReplicaSpec spec, HttpMessageInvoker http, Func<bool> ownsPort, TimeProvider time)
{
    /// <summary>A replica that was ready has failed when it answers nothing at all for this long.</summary>
    public static readonly TimeSpan LongestSilence = TimeSpan.FromMinutes(2);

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

    /// <summary>Returns why the replica has failed. It returns nothing while the replica is well.</summary>
    public async Task<string> Run(CancellationToken cancel)
    {
        var (wellAt, answeredAt, wasReady) = (time.GetTimestamp(), time.GetTimestamp(), false);
        while (true)
        {
            var answers = replica.Answers;
            var (seen, words) = await Look(cancel);
            if (seen == Seen.Ready && !replica.IsReady && !ownsPort())
            {
                (seen, words) = (Seen.Closed, $"another program listens on its port {replica.Port}");
            }

            // A busy program may answer its callers and miss the probe.
            var isBusy = seen == Seen.Silent && replica.IsReady && replica.Answers != answers;
            if (!isBusy) replica.SetReady(seen == Seen.Ready);
            if (isBusy || seen is Seen.Ready or Seen.NotReady) answeredAt = time.GetTimestamp();
            if (isBusy || seen == Seen.Ready) (wellAt, wasReady) = (time.GetTimestamp(), true);
            var unwell = time.GetElapsedTime(wellAt);
            if (unwell >= spec.ReadyWithin && (!wasReady || seen == Seen.NotReady) && !replica.IsReady)
            {
                return FormattableString.Invariant($"not ready within {spec.ReadyWithin.TotalSeconds} s: {words}");
            }

            if (wasReady && time.GetElapsedTime(answeredAt) >= LongestSilence)
            {
                return FormattableString.Invariant($"no answer for {LongestSilence.TotalSeconds} s: {words}");
            }

            // A program that starts quickly is found ready quickly, and one that loads for minutes is left in peace.
            var pause = TimeSpan.FromTicks(Math.Clamp(unwell.Ticks / 20, s_soonest.Ticks, s_latest.Ticks));
            await Task.Delay(replica.IsReady ? s_whileReady : pause, time, cancel);
        }
    }

    private async Task<(Seen Seen, string Words)> Look(CancellationToken cancel)
    {
        using var limit = new CancellationTokenSource(s_answerWithin, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, limit.Token);
        try
        {
            if (spec.ReadyPath is not { } path)
            {
                using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
                await socket.ConnectAsync(IPAddress.Loopback, replica.Port, either.Token);
                return (Seen.Ready, "");
            }

            using var request = new HttpRequestMessage(HttpMethod.Get, replica.Address + path);
            using var answer = await http.SendAsync(request, either.Token);
            return answer.IsSuccessStatusCode
                ? (Seen.Ready, "")
                : (Seen.NotReady, $"GET {path} answers {(int)answer.StatusCode}");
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
