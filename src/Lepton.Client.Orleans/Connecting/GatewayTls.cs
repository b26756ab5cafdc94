using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Lepton.Client.Connecting;

/// <summary>How a program on another machine knows that it speaks to its region, before it shows its key.</summary>
/// <param name="authorities">Who signs regions.</param>
internal sealed class GatewayTls(string region, X509Certificate2Collection authorities)
{
    public string Region => region;

    /// <summary>The name that only the certificate of this region has.</summary>
    public string HostName => $"{region}.region.lepton";

    /// <summary>A new one for each connection.</summary>
    public X509ChainPolicy Policy()
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.AddRange(authorities);
        return policy;
    }

    /// <summary>A region chooses the host of its address, which must not make it another region.</summary>
    public bool Accepts(X509Certificate? shown, SslPolicyErrors errors) =>
        errors == SslPolicyErrors.None
        && shown is X509Certificate2 certificate
        && certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().SelectMany(e => e.EnumerateDnsNames())
            .Where(name => name.EndsWith(".lepton", StringComparison.OrdinalIgnoreCase)).SequenceEqual([HostName]);

    public async Task<Stream> Secure(Stream plain, CancellationToken cancel)
    {
        var secured = new SslStream(plain);
        var options = new SslClientAuthenticationOptions { TargetHost = HostName, CertificateChainPolicy = Policy() };
        options.RemoteCertificateValidationCallback = (_, shown, chain, errors) => Accepts(shown, errors)
            ? true
            : throw new AuthenticationException(
                $"It shows the certificate of '{shown?.Subject}' "
                + $"({string.Join(", ", [$"{errors}", .. chain?.ChainStatus.Select(s => $"{s.Status}") ?? []])}).");
        await secured.AuthenticateAsClientAsync(options, cancel);
        return secured;
    }
}
