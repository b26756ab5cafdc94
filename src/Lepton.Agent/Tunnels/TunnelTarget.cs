using System.Net.Sockets;
using Lepton.Contracts;
using Lepton.Identity;
using Lepton.Links;

namespace Lepton.Agent.Tunnels;

/// <summary>Where the agent dials its tunnels, and with which credentials.</summary>
/// <param name="Address">Leads to any silo of the region.</param>
/// <param name="SignIn">Adds the node's certificate or the region's key to a connection.</param>
/// <param name="Papers">Holds the certificate. It is null for an agent on the machine of its silo.</param>
internal sealed record TunnelTarget(
    Uri Address, Func<SocketsHttpHandler, HttpMessageHandler> SignIn, PapersFile? Papers = null)
{
    /// <summary>Each dial needs a connection of its own, so that it may reach another silo.</summary>
    public HttpMessageInvoker NewClient()
    {
        var plain = RegionHttp.NewHandler();
        var connect = plain.ConnectCallback!;
        plain.ActivityHeadersPropagator = null;
        plain.AllowAutoRedirect = false;
        plain.ConnectCallback = async (context, cancel) =>
        {
            var stream = await connect(context, cancel);
            if (stream is NetworkStream network) TunnelProtocol.KeepAlive(network.Socket);
            return stream;
        };
        return new HttpMessageInvoker(SignIn(plain));
    }

    /// <summary>Returns null for a silo that this agent cannot reach.</summary>
    public Uri? AddressOf(TunnelSilo silo) => Papers is not null ? Address
        : silo.LocalPort is { } port ? new Uri($"http://127.0.0.1:{port}")
        : null;
}
