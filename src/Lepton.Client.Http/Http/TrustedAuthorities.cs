using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Lepton.Client.Http;

// Trusts the authorities in SSL_CERT_FILE beside those of the system. .NET reads that variable only on Linux.
// This file is compiled into two projects, so it has no XML comments.
internal static class TrustedAuthorities
{
    public const string Variable = "SSL_CERT_FILE";

    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";

    public static SslClientAuthenticationOptions OfThisProcess() =>
        OperatingSystem.IsLinux() ? new() : In(Environment.GetEnvironmentVariable(Variable));

    public static SslClientAuthenticationOptions In(string? file) => Read(file) is not { Count: > 0 } roots
        ? new()
        : new()
        {
            RemoteCertificateValidationCallback = (sender, certificate, sent, errors) => errors == SslPolicyErrors.None
                || (certificate is X509Certificate2 server && HasName(sender, server, errors)
                    && IsSigned(server, sent, roots)),
        };

    // Regions often have only an IP address, and not every system looks for one among a certificate's names.
    private static bool HasName(object sender, X509Certificate2 server, SslPolicyErrors errors) =>
        !errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch)
        || (sender is SslStream { TargetHostName: var host } && IPAddress.TryParse(host, out var address)
            && server.MatchesHostname(address.ToString(), allowWildcards: false, allowCommonName: false));

    private static X509Certificate2Collection? Read(string? file)
    {
        try
        {
            if (!File.Exists(file)) return null;
            var roots = new X509Certificate2Collection();
            roots.ImportFromPem(File.ReadAllText(file));
            return roots;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or CryptographicException)
        {
            // A connection that needs the file fails, and its error names the variable.
            return null;
        }
    }

    private static bool IsSigned(X509Certificate2 server, X509Chain? sent, X509Certificate2Collection roots)
    {
        using var chain = new X509Chain();
        var policy = chain.ChainPolicy;
        (policy.TrustMode, policy.RevocationMode) = (X509ChainTrustMode.CustomRootTrust, X509RevocationMode.NoCheck);
        policy.DisableCertificateDownloads = true;
        policy.ApplicationPolicy.Add(new Oid(ServerAuthentication));
        policy.CustomTrustStore.AddRange(roots);
        if (sent is not null) policy.ExtraStore.AddRange(sent.ChainPolicy.ExtraStore);
        return chain.Build(server);
    }
}
