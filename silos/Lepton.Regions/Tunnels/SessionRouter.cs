using Lepton.Api.Guarding;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Door;
using Lepton.Links;
using Lepton.Model;
using Lepton.Regions.SignIn;
using Lepton.Server;
using Microsoft.AspNetCore.Http;

namespace Lepton.Regions.Tunnels;

/// <summary>Leads a session to its node: through the node's tunnel, or through the node's region.</summary>
internal sealed class SessionRouter(
    RegionDirectory directory,
    NodeTunnels tunnels,
    SessionRelay relay,
    IRegionGateway gateway,
    TimeProvider time,
    MachineHttp? machines = null,
    IMachineKey? ownKey = null,
    OwnerKey? ownerKey = null)
{
    /// <summary>Names the region that has passed a session on. No session is passed on twice.</summary>
    private const string PassedBy = "Lepton-Passed-By";

    private const int MostTunnels = 3;

    /// <summary>An agent that has just started, or whose silo has, dials within this time.</summary>
    private static readonly TimeSpan s_waitForTunnel = TimeSpan.FromSeconds(10);

    /// <summary>Returns when the session is over, or when the node or its region has answered with a refusal.</summary>
    /// <exception cref="LeptonException">The node cannot be reached.</exception>
    public async Task Pass(HttpContext http, AttemptId attempt, NodeId node, string route, CancellationToken cancel)
    {
        var failure = node.Region == directory.Self
            ? await ToNode(http, attempt, node, route, cancel)
            : await ToRegion(http, attempt, node.Region, cancel);
        if (failure is null) return;
        throw LeptonException.Of(
            ProblemCodes.RegionUnreachable, $"Node {node} cannot be reached: {failure.TrimEnd('.')}.", "Try again.");
    }

    /// <summary>A tunnel may turn out to have ended only when it is used. The agent then dials the next one.</summary>
    private async Task<string?> ToNode(
        HttpContext http, AttemptId attempt, NodeId node, string route, CancellationToken cancel)
    {
        for (var tries = 1; ; tries++)
        {
            var failure = await relay.ToNode(http, await TunnelTo(node, http.RequestAborted), attempt, route, cancel);
            if (failure is null || tries == MostTunnels || !Forwarding.NeverLeft(http)) return failure;
            http.Response.Clear();
        }
    }

    /// <exception cref="LeptonException">The node dials none in time.</exception>
    public async Task<NodeTunnel> TunnelTo(NodeId node, CancellationToken cancel)
    {
        var since = time.GetTimestamp();
        Reply? asked = null;
        while (true)
        {
            if (tunnels.Find(node) is { Ended.IsCancellationRequested: false } tunnel) return tunnel;
            if (time.GetElapsedTime(since) > s_waitForTunnel) break;
            if (asked is null or Unanswered or Busy)
            {
                asked = await gateway.Ask(Address.Of(node), new DescribeNode(node) { WantsTunnel = true }, cancel);
            }

            await Task.Delay(TimeSpan.FromMilliseconds(100), time, cancel);
        }

        throw LeptonException.Of(
            ProblemCodes.RegionUnreachable,
            $"Node {node} has no tunnel to this silo. Its agent is away, or is of a release without sessions.",
            "Check the node with `lepton nodes -o wide`, and upgrade its agent if it is older than the silo.");
    }

    private async Task<string?> ToRegion(HttpContext http, AttemptId attempt, RegionId region, CancellationToken cancel)
    {
        if (http.Request.Headers.ContainsKey(PassedBy))
        {
            throw LeptonException.Of(ProblemCodes.Conflict, $"{attempt.Task} has moved to {region}.", "Try again.");
        }

        var endpoint = directory.Regions.FirstOrDefault(known => known.Region == region);
        if (endpoint is null) return $"its region is not in the fleet of {directory.Self}";
        var plain = RegionHttp.NewHandler();
        (plain.UseCookies, plain.AllowAutoRedirect, plain.ConnectTimeout) = (false, false, s_waitForTunnel);
        using var client = new HttpMessageInvoker(machines?.Over(plain) ?? plain);
        List<(string, string)> headers = [(PassedBy, directory.Self.Value)];
        if (KeyFor(http) is { } key) headers.Add(("Authorization", $"Bearer {key}"));
        return await relay.ToRegion(http, endpoint.Http, client, headers, cancel);
    }

    /// <summary>The other region judges the caller's key itself. It does not know this one's owner key.</summary>
    private string? KeyFor(HttpContext http) =>
        KeyHandler.TokenOf(http.Request) is { } key && ownerKey?.Find(key) is null ? key : ownKey?.Token;
}
