using Lepton.Client.Wire;

namespace Lepton.Client.Http;

/// <summary>Sends a call to a region that answers, if that is safe, and outlasts the takeover of a lost one.</summary>
internal sealed class AnyRegion(Retrying wire, Failover failover, TimeProvider time)
{
    /// <summary>A takeover needs less than half of this.</summary>
    public static readonly TimeSpan Takeover = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    /// <inheritdoc cref="Retrying.Send"/>
    public async Task<HttpResponseMessage> Send(
        Func<HttpRequestMessage> request, bool isStream, CancellationToken cancel)
    {
        ApiCall call;
        using (var sample = request()) call = new ApiCall(sample);
        if (!call.MayGoElsewhere) return await ToGiven(request, cancel);

        var began = time.GetTimestamp();
        for (var moves = 0; ;)
        {
            var away = failover.Away;
            var server = away?.Server ?? failover.Given;
            try
            {
                if (away is not null && call.BringsSpec && failover.BeforeSpec is { } bring) await bring(away, cancel);
                return await wire.SendTo(server, request, one => Guarded(server, one, isStream, cancel), cancel);
            }
            catch (LeptonException e) when (e.Code is ProblemCodes.ServerUnreachable or ProblemCodes.UnexpectedAnswer)
            {
                // A proxy in front of a lost region gives an unexpected answer.
                if (moves++ > failover.Others.Length || !await failover.Leave(server, cancel)) throw;
            }
            catch (LeptonException e) when (
                e.Code is ProblemCodes.RegionUnreachable or ProblemCodes.UnknownWhetherAccepted
                && call.AwaitsTakeover(away is not null) && time.GetElapsedTime(began) < Takeover)
            {
                await Task.Delay(s_pause, time, cancel);
            }
        }
    }

    private async Task<HttpResponseMessage> ToGiven(Func<HttpRequestMessage> request, CancellationToken cancel)
    {
        try
        {
            var answer = await wire.Send(request, cancel);
            failover.Learn(failover.Given, answer);
            return answer;
        }
        catch (LeptonException e) when (e.Code == ProblemCodes.ServerUnreachable && failover.Others is [var other, ..])
        {
            var hint = $"{e.Problem.Hint} This call goes to no other region by itself; "
                + $"{other.Region} is at {other.Server}";
            throw new LeptonException(e.Problem with { Hint = hint }, e.InnerException);
        }
    }

    private async Task<HttpResponseMessage> Guarded(
        Uri server, HttpRequestMessage message, bool isStream, CancellationToken cancel)
    {
        // A server may also fall silent between the headers and the body.
        var until = isStream || failover.Others.IsEmpty
            ? HttpCompletionOption.ResponseHeadersRead
            : HttpCompletionOption.ResponseContentRead;
        message.RequestUri = new Uri(server, message.RequestUri!);
        var answer = await failover.Guard(
            server, Failover.Slow, stop => wire.Http.SendAsync(message, until, stop), cancel);
        failover.Learn(server, answer);
        return answer;
    }
}
