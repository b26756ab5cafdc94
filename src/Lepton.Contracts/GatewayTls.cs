using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Lepton.Model;

namespace Lepton.Contracts;

/// <summary>How a program on another machine knows that it speaks to its region, before it shows its key.</summary>
/// <param name="authorities">Who signs regions; null: whoever the system trusts.</param>
public sealed class GatewayTls(RegionId region, X509Certificate2Collection? authorities)
{
    /// <summary>The name that only the certificate of this region has.</summary>
    public string HostName => $"{region}.region.lepton";

    /// <summary>A new one for each connection; null: that of the system.</summary>
    public X509ChainPolicy? Policy()
    {
        if (authorities is null) return null;
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.AddRange(authorities);
        return policy;
    }

    internal async Task<Stream> Secure(Stream plain, CancellationToken cancel)
    {
        var secured = new SslStream(plain);
        var options = new SslClientAuthenticationOptions { TargetHost = HostName, CertificateChainPolicy = Policy() };
        await secured.AuthenticateAsClientAsync(options, cancel);
        return secured;
    }
}
