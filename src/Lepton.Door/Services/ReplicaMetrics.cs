using System.Text.Json.Nodes;
using Lepton.Links;
using Lepton.Model;
using Microsoft.AspNetCore.Http;

namespace Lepton.Door;

/// <summary>
/// Lists the ready replicas of a service for Prometheus, and fetches the metrics of one. A scrape is neither counted
/// nor limited, so it reaches only the path that the spec names.
/// </summary>
internal static class ReplicaMetrics
{
    private const string Path = "/.lepton/metrics";

    private static readonly TimeSpan s_longestScrape = TimeSpan.FromMinutes(1);
    private static readonly string[] s_passed = ["Accept", "Accept-Encoding", "Host"];

    public static bool Takes(PathString path) => path.StartsWithSegments(Path, StringComparison.Ordinal);

    /// <summary>Metrics and node names stay within the team, even if anybody may call the service.</summary>
    public static ServiceDefinition Restrict(ServiceDefinition service) => service.Rules.Access == ServiceAccess.Anybody
        ? service with { Rules = service.Rules with { Access = ServiceAccess.Team } }
        : service;

    /// <exception cref="DoorRefusal">There is no such replica, or it does not answer.</exception>
    public static async ValueTask Serve(
        HttpContext context, ServiceAddress address, ServiceRoute route, TimeProvider time)
    {
        if (!HttpMethods.IsGet(context.Request.Method))
        {
            throw new DoorRefusal(400, "BadParameter", $"{Path} takes only GET.");
        }

        context.Response.Headers.CacheControl = "no-store";
        var ready = route.Replicas.Where(replica => replica.Tunnel is not null);
        var job = address.Path.Value![Path.Length..].Trim('/');
        if (job == "")
        {
            context.Response.ContentType = "application/json";
            var targets = new JsonArray([.. ready.Select(replica => TargetOf(replica, context.Request, address))]);
            await context.Response.WriteAsync(targets.ToJsonString());
            return;
        }

        if (ready.FirstOrDefault(replica => JobOf(replica) == job) is not { Tunnel: { } tunnel } found)
        {
            var detail = $"Service {address.Service} has no ready replica {job} in this region.";
            throw new DoorRefusal(404, "NotFound", detail, $"{Path} lists them.");
        }

        using var limit = new CancellationTokenSource(s_longestScrape, time);
        await using var link = context.RequestAborted.Register(limit.Cancel);
        using var request = RequestTo(found, route.Definition.Rules, context.Request.Headers);
        try
        {
            using var answer = await tunnel.SendAsync(request, limit.Token);
            await Copy(answer, context.Response, limit.Token);
        }
        catch (Exception broken) when (broken is HttpRequestException or IOException or OperationCanceledException)
        {
            if (context.Response.HasStarted) context.Abort();
            else throw new DoorRefusal(502, "ReplicaFailed", $"Replica {job} did not answer.");
        }
    }

    private static HttpRequestMessage RequestTo(ReplicaDestination replica, ServiceRules rules, IHeaderDictionary asked)
    {
        var request = NodeTunnel.Request(HttpMethod.Get, rules.Callers?.MetricsPath ?? "/metrics");
        foreach (var name in s_passed)
        {
            if (asked.TryGetValue(name, out var value)) request.Headers.TryAddWithoutValidation(name, value.ToString());
        }

        if (rules.Host is { } host) request.Headers.Host = host;
        request.Headers.Add(ReplicaProtocol.ReplicaHeader, replica.Name);
        request.Headers.Add(ReplicaProtocol.LimitHeader, $"{ReplicaProtocol.ScrapeLimit}");
        return request;
    }

    /// <summary>No redirect passes, as Prometheus would follow it with its key.</summary>
    private static Task Copy(HttpResponseMessage answer, HttpResponse response, CancellationToken cancel)
    {
        response.StatusCode = (int)answer.StatusCode;
        response.ContentType = answer.Content.Headers.ContentType?.ToString();
        response.Headers.ContentEncoding = answer.Content.Headers.ContentEncoding.ToArray();
        (response.Headers.ContentSecurityPolicy, response.Headers.XContentTypeOptions) = ("sandbox", "nosniff");
        return answer.Content.CopyToAsync(response.Body, cancel);
    }

    private static JsonObject TargetOf(ReplicaDestination replica, HttpRequest request, ServiceAddress address)
    {
        var prefix = address.Kind == AddressKind.Path ? address.PathPrefix : "";
        var labels = new JsonObject
        {
            ["__metrics_path__"] = $"{prefix}{Path}/{JobOf(replica)}",
            ["instance"] = JobOf(replica),
            ["team"] = address.Service.Team.Value,
            ["service"] = address.Service.Name,
            ["region"] = replica.Node.Region.Value,
            ["node"] = replica.Node.Name,
        };
        // Behind a reverse proxy that ends TLS, the scheme of the scrape job counts.
        if (request.IsHttps) labels["__scheme__"] = "https";
        return new JsonObject { ["targets"] = new JsonArray(request.Host.Value), ["labels"] = labels };
    }

    private static string JobOf(ReplicaDestination replica) => replica.Attempt.Task.Job.ToString();
}
