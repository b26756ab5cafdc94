using System.Net;
using Lepton.Api.Errors;
using Lepton.Client;
using Lepton.Client.Wire;
using Microsoft.AspNetCore.Http;

namespace Lepton.Api.Guarding;

/// <summary>
/// A server without authentication serves this machine only, and no web page that happens to be open on it: no other network address, no
/// foreign Host (a name that an attacker's DNS points at 127.0.0.1), no foreign Origin, no cross-site fetch, and no write that a page could
/// send as a plain form.
/// </summary>
internal sealed class LoopbackGuard(RequestDelegate next)
{
    private static readonly string[] Hosts = ["127.0.0.1", "localhost", "[::1]"];

    public Task InvokeAsync(HttpContext context) =>
        Refusal(context) is { } refusal ? ProblemWriter.Write(context, refusal) : next(context);

    private static LeptonException? Refusal(HttpContext context)
    {
        if (context.Features.Get<LocalCaller>() == LocalCaller.AtGateway) return null;
        var request = context.Request;
        var connection = context.Connection;
        if (!IsLoopback(connection.LocalIpAddress) || !IsLoopback(connection.RemoteIpAddress))
        {
            return LeptonException.Of(
                ProblemCodes.NotLoopback,
                $"This server has no authentication and serves its own machine only; {connection.RemoteIpAddress} came in on {connection.LocalIpAddress}.",
                "Ask from the machine itself (127.0.0.1), for example through an SSH tunnel.");
        }

        var hasLink = context.Features.Get<LocalCaller>() == LocalCaller.WithLink;
        var port = hasLink ? request.Host.Port ?? 80 : connection.LocalPort;
        return LocalCaller.Refusal(context)
            ?? PageGuard.Refusal(request, [.. Hosts.Select(host => new Site("http", host, port))]);
    }

    private static bool IsLoopback(IPAddress? address) => address is not null && IPAddress.IsLoopback(address);
}
