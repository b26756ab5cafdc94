using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Microsoft.AspNetCore.Connections;
using Orleans;
using Orleans.Connections.Security;

namespace Lepton.Client.Cluster;

/// <summary>How a program gets to the Orleans gateway of a region, and what it shows there.</summary>
/// <param name="key">Null: none.</param>
/// <param name="tls">Null: the gateway is on this machine, or a tunnel leads there.</param>
internal sealed class GatewayWay(IPEndPoint address, string? key, GatewayTls? tls)
{
    private const string NameAuthority =
        "Name a copy of identity/authority.pem from the dataFolder of the first region.";

    public IPEndPoint Address => address;

    public string? Key => key;

    public GatewayTls? Tls => tls;

    /// <param name="authority">File of the organisation's authority; null: no TLS, as at the end of a tunnel.</param>
    /// <exception cref="LeptonException">What was given opens no gateway on another machine.</exception>
    public static async Task<GatewayWay> To(
        RegionId region, string gateway, string? key, string? authority, CancellationToken cancel)
    {
        var address = await GatewayAddress.Resolve(gateway, cancel);
        var isLocalhost = address.Address.Equals(IPAddress.Loopback) || address.Address.Equals(IPAddress.IPv6Loopback);
        if (authority is null && (isLocalhost || !await GatewayProbe.SpeaksTls(address, key is not null, cancel)))
        {
            return new GatewayWay(address, key, null);
        }

        if (string.IsNullOrEmpty(key))
        {
            throw LeptonException.Of(
                ProblemCodes.NotSignedIn,
                $"Region {region} requires an API key at {gateway}.",
                "Create one with `lepton key create` and give it to the client.");
        }

        return authority is not null
            ? new GatewayWay(address, key, new GatewayTls(region, Read(authority)))
            : throw LeptonException.Of(
                ProblemCodes.BadParameter,
                $"The gateway at {gateway} speaks TLS, and the client has no authority to check it by.",
                NameAuthority);
    }

    /// <exception cref="LeptonException">Somebody else than the region answers.</exception>
    public async Task<GatewayAnswer> Ask(CancellationToken cancel)
    {
        try
        {
            return await GatewayPass.AskFor(address, key, tls, cancel);
        }
        catch (AuthenticationException stranger)
        {
            throw LeptonException.Of(
                ProblemCodes.ServerUnreachable,
                $"What answers at {address} does not prove to be region {tls?.Region}: {stranger.Message}",
                "Give the client the authority.pem of the first region, and the privateAddress of this one.",
                inner: stranger);
        }
    }

    /// <summary>What happens on each connection before Orleans speaks.</summary>
    public void Begin(IConnectionBuilder connection)
    {
        if (tls is not null) connection.UseClientTls(Trusting(tls));
        if (key is null) return;
        connection.Use(next => async opened =>
        {
            await opened.Transport.Output.WriteAsync(Encoding.UTF8.GetBytes($"{GatewayPass.Show}{key}\n"));
            await next(opened);
        });
    }

    private static TlsOptions Trusting(GatewayTls tls) => new()
    {
        ClientCertificateMode = RemoteCertificateMode.NoCertificate,
        RemoteCertificateValidation = (shown, _, errors) => tls.Accepts(shown, errors),
        OnAuthenticateAsClient = (_, client) =>
        {
            var options = (SslClientAuthenticationOptions)client.SslClientAuthenticationOptions;
            (options.TargetHost, options.CertificateChainPolicy) = (tls.HostName, tls.Policy());
        },
    };

    private static X509Certificate2Collection Read(string file)
    {
        var (authorities, why) = (new X509Certificate2Collection(), "it holds no certificate");
        try
        {
            authorities.ImportFromPemFile(file);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or CryptographicException)
        {
            why = failure.Message.TrimEnd('.');
        }

        return authorities.Count > 0 ? authorities : throw LeptonException.Of(
            ProblemCodes.BadParameter,
            $"The authority '{file}' cannot be read: {why}.",
            NameAuthority);
    }
}
