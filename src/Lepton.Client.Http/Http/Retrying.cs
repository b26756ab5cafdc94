using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using Lepton.Client.Wire;
using Microsoft.Extensions.Logging;

namespace Lepton.Client.Http;

/// <summary>
/// Sends requests that may safely be repeated, and repeats them: after a connection that broke in the middle, and after 429 or 503 with a
/// short Retry-After. A server that is not there is an error at once.
/// </summary>
internal sealed class Retrying(HttpClient http, TimeProvider time)
{
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan BrokenPause = TimeSpan.FromMilliseconds(200);

    /// <summary>Reads and submits wait so long in all for an overloaded silo.</summary>
    private static readonly TimeSpan s_overloadPatience = TimeSpan.FromMinutes(2);

    public int Tries { get; init; } = 4;

    /// <summary>Shown with each request; null: none.</summary>
    /// <remarks>Files that hold a key end with a new line.</remarks>
    public string? Token
    {
        private get;
        set => field = value?.Trim();
    }

    /// <summary>Is asked before each request, and counts before <see cref="Token"/>.</summary>
    public Func<CancellationToken, ValueTask<string?>>? TokenProvider { private get; set; }

    /// <summary>Whether to send a failed request again. It is told how long the call has taken so far.</summary>
    public Func<LeptonException, TimeSpan, CancellationToken, Task<bool>>? Recovers { private get; set; }

    public ILogger? Log { get; set; }

    public HttpClient Http => http;

    /// <summary>Whether a resilience handler of the app's HttpClient has timed a request out, or refused it.</summary>
    public static bool IsRejection(Exception e) =>
        e is TimeoutException || $"{e.GetType().Namespace}.".StartsWith("Polly.", StringComparison.Ordinal);

    /// <summary>The answer, with a status that means success.</summary>
    /// <exception cref="LeptonException">Refused, unreachable, or not an answer of this API.</exception>
    public Task<HttpResponseMessage> Send(Func<HttpRequestMessage> request, CancellationToken cancel) =>
        SendTo(
            http.BaseAddress,
            request,
            message => http.SendAsync(message, HttpCompletionOption.ResponseHeadersRead, cancel),
            cancel);

    /// <summary>The same for any server; <paramref name="send"/> takes each try there.</summary>
    public async Task<HttpResponseMessage> SendTo(
        Uri? server,
        Func<HttpRequestMessage> request,
        Func<HttpRequestMessage, Task<HttpResponseMessage>> send,
        CancellationToken cancel)
    {
        var began = time.GetTimestamp();
        while (true)
        {
            try
            {
                return await Repeat(server, request, send, cancel);
            }
            catch (LeptonException failure)
            {
                if (ProblemCodes.IsTransient(failure.Code)) Log?.Failed(failure.Code, failure.Message);
                if (Recovers is null || !await Recovers(failure, time.GetElapsedTime(began), cancel)) throw;
            }
        }
    }

    private async ValueTask<string?> CurrentToken(CancellationToken cancel)
    {
        var token = TokenProvider is null ? Token : (await TokenProvider(cancel))?.Trim();
        return token?.Any(c => c is < ' ' or > '~') != true ? token : throw LeptonException.Of(
            ProblemCodes.NotSignedIn,
            "The API key is not valid: it has characters that no key has.",
            "The text may have several lines, of which the key is one.");
    }

    private async Task<HttpResponseMessage> Repeat(
        Uri? server,
        Func<HttpRequestMessage> request,
        Func<HttpRequestMessage, Task<HttpResponseMessage>> send,
        CancellationToken cancel)
    {
        var waited = TimeSpan.Zero;
        for (var attempt = 1; ; attempt++)
        {
            LeptonException problem;
            var token = await CurrentToken(cancel);
            var began = time.GetTimestamp();
            try
            {
                using var message = request();
                if (token is not null) message.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
                var response = await send(message);
                var took = (long)time.GetElapsedTime(began).TotalMilliseconds;
                Log?.Answered(message.Method, message.RequestUri, (int)response.StatusCode, took);
                if (response is { IsSuccessStatusCode: true } or { StatusCode: HttpStatusCode.SwitchingProtocols })
                    return response;
                using (response) problem = await ProblemOf(response, cancel);
                var isShed = problem.Code == ProblemCodes.Busy && Tries > 1
                    && (message.Method == HttpMethod.Get || message.Headers.Contains(LeptonHeaders.IdempotencyKey));
                if (problem.Problem.Status is not (429 or 503) || problem.RetryAfter is not { } wait
                    || wait > LongestWait || (attempt >= Tries && !(isShed && waited < s_overloadPatience)))
                {
                    throw problem;
                }

                // Callers that were refused together must not return together.
                if (attempt >= Tries) wait += LongestWait * Random.Shared.NextDouble();
                waited += wait;
                await Task.Delay(wait, time, cancel);
            }
            catch (HttpRequestException e)
            {
                var hasBroken = e.HttpRequestError is HttpRequestError.ResponseEnded or HttpRequestError.Unknown;
                if (attempt >= Tries || !hasBroken) throw Unreachable(e, server);
                await Task.Delay(BrokenPause, time, cancel);
            }
            catch (TaskCanceledException e) when (!cancel.IsCancellationRequested)
            {
                throw LeptonException.Of(
                    ProblemCodes.ServerUnreachable,
                    $"{server} did not answer within {time.GetElapsedTime(began).TotalSeconds:0} s.",
                    "It may be overloaded. Try again, or ask another region with --server.",
                    inner: e);
            }
            catch (Exception e) when (IsRejection(e))
            {
                throw LeptonException.Of(
                    ProblemCodes.ServerUnreachable, $"The request to {server} was rejected: {e.Message}", inner: e);
            }
        }
    }

    public LeptonException Unreachable(Exception e, Uri? server = null) =>
        NoConnection.To(server ?? http.BaseAddress, e, Environment.GetEnvironmentVariable(NoConnection.Authorities));

    private static async Task<LeptonException> ProblemOf(HttpResponseMessage response, CancellationToken cancel)
    {
        if (response.Content.Headers.ContentType?.MediaType is "application/problem+json" or "application/json")
        {
            try
            {
                await using var body = await response.Content.ReadAsStreamAsync(cancel);
                var problem = await JsonSerializer.DeserializeAsync(body, LeptonJson.Default.Problem, cancel);
                if (problem is not null) return new LeptonException(problem with { RetryAfterSeconds = RetryAfterOf(response) ?? problem.RetryAfterSeconds });
            }
            catch (JsonException)
            {
                // Somebody else's error body: told below by its status.
            }
        }

        return LeptonException.Of(
            response.StatusCode == HttpStatusCode.NotFound ? ProblemCodes.NotFound : ProblemCodes.UnexpectedAnswer,
            $"{response.RequestMessage?.RequestUri} answered {(int)response.StatusCode} {response.ReasonPhrase} without a Lepton error body.",
            "This may not be a Lepton server. Check --server or LEPTON_SERVER.");
    }

    private static int? RetryAfterOf(HttpResponseMessage response) =>
        response.Headers.RetryAfter?.Delta is { } delta ? (int)Math.Ceiling(delta.TotalSeconds) : null;
}
