using System.Globalization;
using System.Net;
using Lepton.Links;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Yarp.ReverseProxy.Forwarder;

namespace Lepton.Agent.Serving;

/// <summary>Passes a request from a tunnel to the program of a replica, or says that it has not started.</summary>
internal sealed class ReplicaForwarder(LocalReplicas replicas)
{
    private static readonly ForwarderRequestConfig s_config = new()
    {
        Version = HttpVersion.Version11,
        ActivityTimeout = ReplicaProtocol.LongestSilence,
    };

    private readonly Lazy<IHttpForwarder> _forwarder = new(() => new ServiceCollection()
        .AddSingleton(typeof(ILogger<>), typeof(NullLogger<>))
        .AddHttpForwarder()
        .BuildServiceProvider()
        .GetRequiredService<IHttpForwarder>());

    public async Task Serve(HttpContext context)
    {
        var headers = context.Request.Headers;
        var replica = replicas.Find(headers[ReplicaProtocol.ReplicaHeader].ToString());
        _ = int.TryParse(headers[ReplicaProtocol.LimitHeader], CultureInfo.InvariantCulture, out var limit);
        var isScrape = limit == ReplicaProtocol.ScrapeLimit;
        if ((replica is null ? ReplicaProtocol.Away : isScrape ? null : replica.Enter(limit)) is { } why)
        {
            NotStarted(context, why);
            return;
        }

        try
        {
            headers.Remove(ReplicaProtocol.ReplicaHeader);
            headers.Remove(ReplicaProtocol.LimitHeader);
            var client = isScrape ? ReplicaProbe.Client : replicas.ClientOf(replica!);
            var error = await _forwarder.Value.SendAsync(
                context, replica!.Address, client, s_config, new Unchanged(replica));
            if (error == ForwarderError.None || context.Response.HasStarted) return;
            if (error == ForwarderError.Request && context.GetForwarderErrorFeature()?.Exception
                is HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError })
            {
                replica.SetReady(false);
                NotStarted(context, ReplicaProtocol.Away);
            }
            else if (context.Response.StatusCode == StatusCodes.Status502BadGateway)
            {
                context.Response.Headers[ReplicaProtocol.BrokenHeader] = "1";
            }
        }
        finally
        {
            if (!isScrape) replica!.Leave();
        }
    }

    private static void NotStarted(HttpContext context, string why)
    {
        context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        context.Response.Headers[ReplicaProtocol.NotStartedHeader] = why;
    }

    /// <summary>Passes the path on as it is. A program cannot claim that a request has not started.</summary>
    private sealed class Unchanged(LocalReplica replica) : HttpTransformer
    {
        public override ValueTask TransformRequestAsync(
            HttpContext httpContext,
            HttpRequestMessage proxyRequest,
            string destinationPrefix,
            CancellationToken cancel)
        {
            var target = httpContext.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
            if (target.StartsWith('/')) proxyRequest.RequestUri = ReplicaProtocol.Join(destinationPrefix, target);
            return base.TransformRequestAsync(httpContext, proxyRequest, destinationPrefix, cancel);
        }

        public override async ValueTask<bool> TransformResponseAsync(
            HttpContext httpContext, HttpResponseMessage? proxyResponse, CancellationToken cancellationToken)
        {
            if (proxyResponse is null) return false;
            // Servers of HTTP/1.0 close a connection without saying so, and so does Uvicorn after an exception.
            replica.KeepsConnections = proxyResponse.Version.Minor > 0 && (int)proxyResponse.StatusCode != 500;
            proxyResponse.Headers.Remove(ReplicaProtocol.NotStartedHeader);
            await base.TransformResponseAsync(httpContext, proxyResponse, cancellationToken);
            if (ReplicaProtocol.IsStream(proxyResponse)) await httpContext.Response.Body.FlushAsync(cancellationToken);
            return true;
        }
    }
}
