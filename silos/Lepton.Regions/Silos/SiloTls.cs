using System.Net.Security;
using Lepton.Identity;
using Orleans.Configuration;
using Orleans.Connections.Security;

namespace Lepton.Regions.Silos;

/// <summary>
/// TLS between the silos of a region. Each shows the certificate of the region, and only that opens the port: whoever is
/// in may speak to every grain.
/// </summary>
internal static class SiloTls
{
    public static void UseRegionTls(this ISiloBuilder silo, RegionIdentity identity) => silo.Configure<SiloConnectionOptions>(options =>
    {
        options.ConfigureSiloInboundConnection(connection => connection.UseServerTls(Of(identity)));
        options.ConfigureSiloOutboundConnection(connection => connection.UseClientTls(Of(identity)));
    });

    /// <summary>At the gateway. Programs show a key, so the certificate of a node opens nothing there.</summary>
    public static TlsOptions ForPrograms(RegionIdentity identity) => new()
    {
        LocalCertificate = identity.Papers.Now.Certificate,
        RemoteCertificateMode = RemoteCertificateMode.NoCertificate,
        OnAuthenticateAsServer = (_, server) => Show(identity, server),
    };

    /// <remarks>The papers are asked for at each connection: they are renewed while the silo runs.</remarks>
    private static TlsOptions Of(RegionIdentity identity) => new()
    {
        LocalCertificate = identity.Papers.Now.Certificate,
        RemoteCertificateMode = RemoteCertificateMode.RequireCertificate,
        ClientCertificateMode = RemoteCertificateMode.RequireCertificate,
        RemoteCertificateValidation = (shown, _, errors) =>
            errors == SslPolicyErrors.None && MachineName.Of(shown) == identity.Options.Name,
        OnAuthenticateAsServer = (_, server) => Show(identity, server),
        OnAuthenticateAsClient = (_, client) =>
        {
            var tls = (SslClientAuthenticationOptions)client.SslClientAuthenticationOptions;
            tls.TargetHost = identity.Options.Name.HostName;
            tls.ClientCertificates = null;
            tls.ClientCertificateContext = identity.Papers.Now.Context;
            tls.CertificateChainPolicy = Papers.Trusting(identity.Papers.Now.Roots);
        },
    };

    private static void Show(RegionIdentity identity, TlsServerAuthenticationOptions server)
    {
        var tls = (SslServerAuthenticationOptions)server.SslServerAuthenticationOptions;
        // Beside a context the usual selection would end each handshake.
        (tls.ServerCertificate, tls.ServerCertificateSelectionCallback) = (null, null);
        tls.ServerCertificateContext = identity.Papers.Now.Context;
        tls.CertificateChainPolicy = Papers.Trusting(identity.Papers.Now.Roots);
    }
}
