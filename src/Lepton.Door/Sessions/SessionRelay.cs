using System.Net;
using Lepton.Links;
using Lepton.Model;
using Microsoft.AspNetCore.Http;
using Yarp.ReverseProxy.Forwarder;

namespace Lepton.Door;

/// <summary>Passes the WebSocket of a session on, unread. The caller has authorised it.</summary>
internal sealed class SessionRelay(IHttpForwarder forwarder)
{
    private static readonly ForwarderRequestConfig s_toNode = Config(HttpVersion.Version20);
    private static readonly ForwarderRequestConfig s_toRegion = Config(HttpVersion.Version11);

    /// <summary>Returns when the session is over: null if the node has answered, and otherwise the reason.</summary>
    /// <param name="path">The agent's route, without the query.</param>
    public Task<string?> ToNode(
        HttpContext context, NodeTunnel tunnel, AttemptId attempt, string path, CancellationToken cancel)
    {
        var request = new Rewrite(path, [(SessionSocket.AttemptHeader, attempt.ToString())]);
        return Pass(context, NodeTunnel.Address, tunnel.Client, s_toNode, request, cancel);
    }

    /// <summary>Asks the same route of another region, with these headers in the place of the caller's.</summary>
    public Task<string?> ToRegion(
        HttpContext context,
        Uri region,
        HttpMessageInvoker client,
        IReadOnlyList<(string Name, string Value)> headers,
        CancellationToken cancel) =>
        Pass(context, region.AbsoluteUri, client, s_toRegion, new Rewrite(context.Request.Path, headers), cancel);

    private static ForwarderRequestConfig Config(Version version) => new()
    {
        Version = version,
        VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        ActivityTimeout = TimeSpan.FromMinutes(15),
    };

    private async Task<string?> Pass(
        HttpContext context,
        string address,
        HttpMessageInvoker client,
        ForwarderRequestConfig config,
        Rewrite request,
        CancellationToken cancel)
    {
        var error = await forwarder.SendAsync(context, address, client, config, request, cancel);
        return error == ForwarderError.None || context.Response.HasStarted
            ? null
            : context.GetForwarderErrorFeature()?.Exception?.GetBaseException().Message ?? error.ToString();
    }

    /// <summary>Only the handshake of the WebSocket passes. The caller's key and cookies stay behind.</summary>
    private sealed class Rewrite(PathString path, IReadOnlyList<(string Name, string Value)> headers) : HttpTransformer
    {
        public override ValueTask TransformRequestAsync(
            HttpContext context, HttpRequestMessage request, string prefix, CancellationToken cancel)
        {
            request.RequestUri = RequestUtilities.MakeDestinationAddress(prefix, path, context.Request.QueryString);
            foreach (var name in (ReadOnlySpan<string>)["Sec-WebSocket-Key", "Sec-WebSocket-Version"])
            {
                request.Headers.TryAddWithoutValidation(name, context.Request.Headers[name].ToString());
            }

            foreach (var (name, value) in headers) request.Headers.TryAddWithoutValidation(name, value);
            return default;
        }
    }
}
