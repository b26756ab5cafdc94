using System.Collections.Concurrent;
using System.Net;
using System.Text;
using System.Text.Json;
using Lepton.Client.Wire;

namespace Lepton.Client.Tests.Http;

/// <summary>Regions in memory. Each is at <c>https://NAME/</c>, and answers at once or never.</summary>
internal sealed class FakeFleet : HttpMessageHandler
{
    public enum Loss
    {
        Refuses,
        Hangs,
        BadGateway,
    }

    public List<string> Members { get; } = ["us-east", "eu-west", "ap-south"];

    public ConcurrentDictionary<string, Loss> Lost { get; } = [];

    /// <summary>The regions give this many answers of 503 before they serve again.</summary>
    public int Gap { get; set; }

    /// <summary>Gives the answer to a call in place of the usual one, or null.</summary>
    public Func<HttpRequestMessage, Task<HttpResponseMessage>?>? Instead { get; set; }

    /// <summary>All requests but probes, also those to lost regions.</summary>
    public ConcurrentQueue<(string Region, string Call, string? Key, string? Token)> Calls { get; } = [];

    public ConcurrentQueue<(string Region, string? Token)> Probes { get; } = [];

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var (region, path) = (request.RequestUri!.Host, request.RequestUri.AbsolutePath);
        var key = request.Headers.TryGetValues(LeptonHeaders.IdempotencyKey, out var keys) ? keys.Single() : null;
        var token = request.Headers.Authorization?.Parameter;
        if (path == "/healthz") Probes.Enqueue((region, token));
        else Calls.Enqueue((region, $"{request.Method} {path}", key, token));
        if (Lost.TryGetValue(region, out var loss))
        {
            if (loss == Loss.BadGateway) return new HttpResponseMessage(HttpStatusCode.BadGateway);
            if (loss == Loss.Hangs) await Task.Delay(Timeout.Infinite, cancellationToken);
            throw new HttpRequestException(HttpRequestError.ConnectionError, "refused");
        }

        var answer = path == "/healthz"
            ? Json("{}")
            : await (Instead?.Invoke(request) ?? Task.FromResult(Usual(region, path)));
        answer.RequestMessage = request;
        answer.Headers.Add(LeptonHeaders.Region, region);
        answer.Headers.Add(
            LeptonHeaders.OtherRegions, Members.Where(m => m != region).Select(m => $"{m}=https://{m}/"));
        return answer;
    }

    public static HttpResponseMessage Json(string body, HttpStatusCode status = HttpStatusCode.OK) =>
        new(status) { Content = new StringContent(body, Encoding.UTF8, "application/json") };

    private HttpResponseMessage Usual(string region, string path)
    {
        if (path == "/api/v1/version")
            return Json($$"""{"version":"1","api":"v1","region":"{{region}}","runtime":"x"}""");
        if (Gap-- > 0)
        {
            var away = LeptonException.Of(ProblemCodes.RegionUnreachable, "Away.", retryAfter: TimeSpan.FromSeconds(2));
            var problem = JsonSerializer.Serialize(away.Problem, LeptonJson.Default.Problem);
            return Json(problem, HttpStatusCode.ServiceUnavailable);
        }

        return Json(path == "/api/v1/tasks"
            ? """{"job":"us-east.9A","name":"n","tasks":1,"replayed":false}"""
            : JsonSerializer.Serialize(Fakes.FakeLepton.AJob("us-east.9A", "Succeeded"), LeptonJson.Default.JobDetail));
    }
}
