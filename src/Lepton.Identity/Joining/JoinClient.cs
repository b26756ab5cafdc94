using System.Net.Http.Json;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;

namespace Lepton.Identity;

/// <summary>How a machine gets its papers, and new ones in time.</summary>
public static class JoinClient
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(15);

    /// <summary>
    /// Joins by an invitation. The authority is checked by its fingerprint before the secret is sent, and the key never leaves this machine.
    /// </summary>
    /// <param name="invitation">Good for one machine.</param>
    /// <param name="name">Of the node, region or witness.</param>
    /// <param name="key">The same for a repeat after a lost answer.</param>
    /// <param name="cancel">Gives up.</param>
    /// <param name="entry">How a region or witness stands in the fleet.</param>
    /// <exception cref="IdentityRefusedException">The region refuses, or is not the one that has invited.</exception>
    /// <exception cref="IOException">No answer came; it may be tried again with the same key.</exception>
    public static async Task<Papers> Join(Invitation invitation, string name, OwnKey key, CancellationToken cancel, FleetEntry? entry = null)
    {
        var root = await AuthorityOf(invitation, cancel);
        using var http = Client(invitation.Address, new SslClientAuthenticationOptions { CertificateChainPolicy = Papers.Trusting([root]) });
        // Called by the host of its address, which its certificate has too: a person's door, as there are no papers to show yet.
        var request = new JoinRequest(invitation.Secret, invitation.Role, name, key.Request()) { Entry = entry };
        var signed = await Answer(
            () => http.PostAsJsonAsync(JoinRoutes.Join, request, JoinJson.Default.JoinRequest, cancel), invitation.Address, cancel);
        return Papers.Of(new PapersText(signed.Certificate, key.Export(), signed.Roots, invitation.Address, Invitation.HashOf(invitation.Secret))
        {
            Fleet = signed.Fleet,
            JoinedWithSignIn = signed.HasSignIn,
            Settings = signed.Settings,
        });
    }

    /// <summary>A new certificate for a new key, in the name of the old one.</summary>
    /// <param name="http">Shows the old certificate to the region at its base address.</param>
    /// <param name="old">What counts until now.</param>
    /// <param name="cancel">Gives up.</param>
    /// <exception cref="IdentityRefusedException">The machine does not belong to the region any more.</exception>
    /// <exception cref="IOException">No answer came.</exception>
    public static async Task<Papers> Renew(HttpClient http, Papers old, CancellationToken cancel)
    {
        using var key = new OwnKey();
        var signed = await Answer(
            () => http.PostAsJsonAsync(JoinRoutes.Renew, new RenewRequest(key.Request()), JoinJson.Default.RenewRequest, cancel), http.BaseAddress!, cancel);
        return Papers.Of(old.Text with { Certificate = signed.Certificate, Key = key.Export(), Roots = signed.Roots, Fleet = signed.Fleet ?? old.Text.Fleet });
    }

    /// <summary>
    /// The invitation that a cluster's token stands for, once the region has proved that it has the token.
    /// </summary>
    /// <exception cref="IdentityRefusedException">Whoever answers has no such token, or another one.</exception>
    /// <exception cref="IOException">No answer came.</exception>
    internal static async Task<Invitation> InvitationBy(
        Uri address, string cluster, string token, CancellationToken cancel)
    {
        using var anybody = Anybody(address);
        using var answer = await Heard(
            async () => (await anybody.GetAsync($"{JoinRoutes.Authority}?cluster={cluster}", cancel))
                .EnsureSuccessStatusCode(),
            address,
            cancel);
        var proof = answer.Headers.TryGetValues(ClusterToken.Header, out var values) ? values.First() : "";
        try
        {
            using var root = X509Certificate2.CreateFromPem(await answer.Content.ReadAsStringAsync(cancel));
            var (region, fingerprint) = (proof.Split('.')[0], Fingerprints.Of(root));
            if (ClusterToken.AreEqual(proof, ClusterToken.Proof(token, region, fingerprint)))
            {
                return new Invitation(address, region, MachineRole.Bridge, cluster, token, fingerprint);
            }
        }
        catch (CryptographicException)
        {
            // It is no region, and is refused below.
        }

        throw new IdentityRefusedException(
            $"What answers at {address} does not have this token for the cluster {cluster}. Nothing secret was sent.",
            $"Start the region with --cluster-token {cluster}=FILE and the same token.");
    }

    private static HttpClient Anybody(Uri address) => Client(
        address,
        new() { RemoteCertificateValidationCallback = static (_, shown, _, _) => shown is not null });

    /// <summary>Read from whoever answers there, and believed only by its fingerprint.</summary>
    private static async Task<X509Certificate2> AuthorityOf(Invitation invitation, CancellationToken cancel)
    {
        using var anybody = Anybody(invitation.Address);
        var pem = await Heard(() => anybody.GetStringAsync(JoinRoutes.Authority, cancel), invitation.Address, cancel);
        try
        {
            var root = X509Certificate2.CreateFromPem(pem);
            if (Fingerprints.Of(root) == invitation.Fingerprint) return root;
        }
        catch (CryptographicException)
        {
            // Told below: it is not the region that has invited.
        }

        throw new IdentityRefusedException(
            $"What answers at {invitation.Address} is not the region that has invited: its authority is another one. Nothing secret was sent.",
            "The address may lead elsewhere from this machine, or the invitation may belong to another organisation.");
    }

    private static async Task<SignedAnswer> Answer(Func<Task<HttpResponseMessage>> ask, Uri address, CancellationToken cancel)
    {
        using var answer = await Heard(ask, address, cancel);
        if (answer.IsSuccessStatusCode)
        {
            return await Heard(() => answer.Content.ReadFromJsonAsync(JoinJson.Default.SignedAnswer, cancel), address, cancel)
                ?? throw new IOException($"{address} answers with nothing.");
        }

        JoinProblem? problem = null;
        try
        {
            problem = await answer.Content.ReadFromJsonAsync(JoinJson.Default.JoinProblem, cancel);
        }
        catch (Exception e) when (e is JsonException or NotSupportedException)
        {
            // No problem document: the status alone is told.
        }

        var said = problem?.Detail ?? problem?.Title ?? $"{address} answers {(int)answer.StatusCode} {answer.ReasonPhrase}.";
        throw (int)answer.StatusCode is >= 500 or 429
            ? new IOException(said)
            : new IdentityRefusedException(said, problem?.Hint ?? "Another program may answer at this address.");
    }

    /// <summary>Every way a connection can fail as one error.</summary>
    private static async Task<T> Heard<T>(Func<Task<T>> call, Uri address, CancellationToken cancel)
    {
        try
        {
            return await call();
        }
        catch (Exception e) when (e is HttpRequestException or IOException or JsonException || (e is OperationCanceledException && !cancel.IsCancellationRequested))
        {
            var why = e.InnerException is System.Security.Authentication.AuthenticationException refused
                ? refused.GetBaseException().Message
                : e.Message;
            throw new IOException($"{address} gives no answer: {why.TrimEnd('.')}.", e);
        }
    }

    private static HttpClient Client(Uri address, SslClientAuthenticationOptions tls)
    {
        var handler = new SocketsHttpHandler
        {
            SslOptions = tls,
            ConnectTimeout = s_patience,
            AllowAutoRedirect = false,
            UseProxy = !address.IsLoopback,
        };
        return new HttpClient(handler) { BaseAddress = address, Timeout = s_patience };
    }
}
