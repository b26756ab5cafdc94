using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Lepton.Contracts;
using Lepton.Model;
using Microsoft.Extensions.Logging;

namespace Lepton.Hosting.Webhooks;

/// <summary>Posts the events of jobs and services, signed as the Standard Webhooks specification says.</summary>
internal sealed partial class WebhookCaller(
    IReadOnlyList<WebhookEntry> listed, TimeProvider time, ILogger<WebhookCaller> log) : IWebhookCaller, IDisposable
{
    private static readonly TimeSpan s_giveUpAfter = TimeSpan.FromHours(24);
    private static readonly TimeSpan s_shortestPause = TimeSpan.FromSeconds(1), s_longestPause = TimeSpan.FromHours(1);

    // A redirect could lead to an address that the region file does not list.
    private readonly HttpClient _http = new(
        new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseCookies = false,
            MaxConnectionsPerServer = 8,
            PooledConnectionLifetime = TimeSpan.FromMinutes(5),
        })
    {
        Timeout = TimeSpan.FromSeconds(15),
    };

    private readonly ConcurrentDictionary<string, Lazy<Task<Failure?>>> _calls = [];

    public Task<Reply> Deliver(string webhook, JobRow ended) => Deliver(new CallWebhook(webhook), ended);

    public Task<Reply> Deliver(CallWebhook order, JobRow job) => Deliver(WebhookPayload.Of(order, job));

    public Task<Reply> Deliver(CallServiceWebhook order) => Deliver(WebhookPayload.Of(order));

    public Task<Reply> Deliver(CallWarningWebhook order) => Deliver(WebhookPayload.Of(order));

    public void Dispose() => _http.Dispose();

    private async Task<Reply> Deliver(WebhookPayload payload)
    {
        if (listed.FirstOrDefault(entry => entry.Name == payload.Webhook) is not { } hook
            || !hook.ToSettings().Takes(payload.Team))
        {
            return new Refused(RefusalCode.NotFound, "The region that serves the job does not list it for this team.");
        }

        // A grain waits only seconds for an answer, so a slow call continues between its questions.
        var call = _calls.GetOrAdd(payload.Id, _ => new(() => Post(hook, payload))).Value;
        if (!await TaskWait.EndsWithin(call, s_shortestPause, time)) return new Busy(s_shortestPause);
        _calls.TryRemove(payload.Id, out _);
        if (await call is not { } failure) return Ack.Done;
        LogFailed(payload.Webhook, payload.Subject, failure.Why);
        var since = time.GetUtcNow() - payload.At;
        var pause = Math.Max(since.Ticks / 2, failure.RetryAfter?.Ticks ?? 0);
        return failure.MayPass && since < s_giveUpAfter
            ? new Busy(TimeSpan.FromTicks(Math.Clamp(pause, s_shortestPause.Ticks, s_longestPause.Ticks)))
            : new Refused(RefusalCode.Invalid, failure.Why);
    }

    private async Task<Failure?> Post(WebhookEntry hook, WebhookPayload payload)
    {
        var (id, body) = (payload.Id.Replace('.', '_').Replace('/', '_'), payload.Body);
        var at = time.GetUtcNow().ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture);
        var signature = HMACSHA256.HashData(hook.Key()!, Encoding.UTF8.GetBytes($"{id}.{at}.{body}"));
        using var request = new HttpRequestMessage(HttpMethod.Post, hook.Url.Reveal());
        request.Content = new StringContent(body, Encoding.UTF8, "application/json");
        request.Headers.Add("User-Agent", "Lepton-Webhook");      // Web firewalls block requests without one.
        request.Headers.Add("webhook-id", id);
        request.Headers.Add("webhook-timestamp", at);
        request.Headers.Add("webhook-signature", $"v1,{Convert.ToBase64String(signature)}");
        try
        {
            using var answer = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
            var wait = answer.Headers.RetryAfter is { } after ? after.Delta ?? after.Date - time.GetUtcNow() : null;
            return (int)answer.StatusCode switch
            {
                >= 200 and < 300 => null,
                >= 300 and < 400 and var code => new($"It answered {code}, and redirects are not followed.", false),
                var code => new($"It answered {code}.", answer.StatusCode != HttpStatusCode.Gone, wait),
            };
        }
        catch (HttpRequestException failure)
        {
            return new($"It could not be reached ({failure.HttpRequestError}).", true);
        }
        catch (SocketException failure)
        {
            return new($"It could not be reached ({failure.SocketErrorCode}).", true);
        }
        catch (OperationCanceledException)
        {
            return new($"It gave no answer within {_http.Timeout.TotalSeconds:0} s.", true);
        }
    }

    /// <summary>Why a call failed, in words that name no address, and whether another try may succeed.</summary>
    private sealed record Failure(string Why, bool MayPass, TimeSpan? RetryAfter = null);

    [LoggerMessage(LogLevel.Warning, "The webhook {Webhook} of {Subject} was not delivered. {Why}")]
    private partial void LogFailed(string webhook, string subject, string why);
}
