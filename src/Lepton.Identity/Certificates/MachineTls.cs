using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Lepton.Identity;

/// <summary>
/// TLS between machines. Whoever calls a region by its <see cref="MachineName.HostName"/> is asked for a certificate; whoever calls it by
/// another name or by its address is a person and never asked, as browsers would show a dialog.
/// </summary>
public static class MachineTls
{
    /// <param name="papers">Of the region.</param>
    /// <param name="nodes">The authority of the region's nodes.</param>
    /// <param name="calledBy">The name that the client has said; null: none.</param>
    /// <param name="log">Told why a machine is refused: the machine itself cannot be told.</param>
    public static SslServerAuthenticationOptions Server(Papers papers, X509Certificate2 nodes, string? calledBy, Action<string> log)
    {
        var options = new SslServerAuthenticationOptions { ServerCertificateContext = papers.Context };
        if (!string.Equals(calledBy, papers.Name.HostName, StringComparison.OrdinalIgnoreCase)) return options;
        var policy = Papers.Trusting([.. papers.Roots, nodes]);
        // A certificate that has ended is good for one thing: a new one. Each request looks at the time.
        policy.VerificationFlags = X509VerificationFlags.IgnoreNotTimeValid;
        options.ClientCertificateRequired = true;
        options.CertificateChainPolicy = policy;
        // A resumed session would bring the certificate of its beginning, after a renewal too.
        options.AllowTlsResume = false;
        options.RemoteCertificateValidationCallback = (_, shown, chain, errors) =>
        {
            var why = WhyNot(shown as X509Certificate2, chain, errors, nodes);
            if (why is not null) log($"A machine was refused that shows {(shown is null ? "no certificate" : $"'{shown.Subject}'")}: {why}.");
            return why is null;
        };
        return options;
    }

    /// <param name="papers">Asked for each connection.</param>
    /// <param name="roots">Whose regions are trusted.</param>
    /// <param name="isRemoved">Whether a region was removed that shows this; null: no list is known here.</param>
    public static SslClientAuthenticationOptions Client(Func<Papers> papers, X509Certificate2Collection roots, Func<X509Certificate2, bool>? isRemoved = null)
    {
        var options = new SslClientAuthenticationOptions
        {
            LocalCertificateSelectionCallback = (_, _, _, _, _) => papers().Certificate,
            CertificateChainPolicy = Papers.Trusting(roots),
            AllowTlsResume = false,
        };
        if (isRemoved is null) return options;
        options.RemoteCertificateValidationCallback = (_, shown, chain, errors) =>
        {
            if (errors == SslPolicyErrors.RemoteCertificateChainErrors && chain is not null)
            {
                // The statuses end the message, as they do where no callback is set.
                var statuses = string.Join(", ", chain.ChainStatus.Select(status => status.Status));
                throw new AuthenticationException($"The certificate chain has errors: {statuses}");
            }

            if (errors != SslPolicyErrors.None || shown is not X509Certificate2 certificate) return false;
            if (!isRemoved(certificate)) return true;
            var name = MachineName.Of(certificate);
            throw name is null ? new IdentityRefusedException("The region there was removed.", "Take it out of `fleet`.") : RegisterState.Removed(name);
        };
        return options;
    }

    private static string? WhyNot(X509Certificate2? shown, X509Chain? chain, SslPolicyErrors errors, X509Certificate2 nodes)
    {
        if (shown is null || errors.HasFlag(SslPolicyErrors.RemoteCertificateNotAvailable)) return "it has none";
        if (errors != SslPolicyErrors.None || chain is null || chain.ChainElements.Count == 0)
        {
            var status = chain is null ? "" : string.Join(", ", chain.ChainStatus.Select(s => s.Status));
            return $"it is not signed by an authority that is trusted here ({errors}{(status.Length == 0 ? "" : $": {status}")})";
        }

        if (MachineName.Of(shown) is not { } name) return "it names no machine";
        var ofNodes = chain.ChainElements[^1].Certificate.RawDataMemory.Span.SequenceEqual(nodes.RawDataMemory.Span);
        return ofNodes == name.IsLocal
            ? null
            : $"its authority may not sign a {name.Role.ToString().ToLowerInvariant()}";
    }
}
