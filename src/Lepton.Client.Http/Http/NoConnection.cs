using Lepton.Client.Wire;

namespace Lepton.Client.Http;

/// <summary>Why no answer came, for whoever has typed the address.</summary>
internal static class NoConnection
{
    /// <summary>The variable that names a file with the authorities to trust.</summary>
    public const string Authorities = TrustedAuthorities.Variable;

    /// <param name="server">The address that was asked.</param>
    /// <param name="e">What happened.</param>
    /// <param name="authorities">Value of <see cref="Authorities"/>; null: it is not set.</param>
    public static LeptonException To(Uri? server, Exception e, string? authorities)
    {
        var why = e.GetBaseException().Message.TrimEnd('.');
        var (what, hint) = (e as HttpRequestException)?.HttpRequestError switch
        {
            HttpRequestError.SecureConnectionError =>
                ("There is no secure connection to", OfSecure(server, why, authorities)),
            HttpRequestError.ResponseEnded when server?.Scheme == Uri.UriSchemeHttp => (
                "No server answers at",
                $"It may have just stopped. If it uses https, write {With(server, Uri.UriSchemeHttps)}"),
            _ => (
                "No server answers at",
                "It may not be running. If it listens elsewhere, set --server or LEPTON_SERVER."),
        };
        return LeptonException.Of(ProblemCodes.ServerUnreachable, $"{what} {server}: {why}.", hint, inner: e);
    }

    private static string OfSecure(Uri? server, string why, string? authorities)
    {
        // What a server without TLS answers is no frame of TLS. .NET has no code for that.
        if (server is not null && why.Contains("frame", StringComparison.Ordinal))
        {
            return $"It may use plain http. If so, write {With(server, Uri.UriSchemeHttp)}";
        }

        return authorities is { Length: > 0 } && !File.Exists(authorities)
            ? $"{Authorities} names '{authorities}', and there is no such file. "
                + "Name the file of the authority that signed the server's certificate."
            : "This machine may not know the authority that signed its certificate: "
                + $"name the authority's file in {Authorities}.";
    }

    private static string With(Uri server, string scheme) => $"{scheme}://{server.Authority}";
}
