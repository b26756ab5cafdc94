using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Lepton.Client.Wire;
using Microsoft.AspNetCore.Connections;
using Orleans;
using Orleans.Connections.Security;

namespace Lepton.Client.Connecting;

/// <summary>How a program gets to the Orleans gateway of a region, and what it shows there.</summary>
/// <param name="key">Null: none.</param>
/// <param name="tls">Null: the gateway is on this machine, or a tunnel leads there.</param>
internal sealed class GatewayWay(KnownGateways gateways, string? key, GatewayTls? tls)
{
    private const string NameAuthority =
        "Name a copy of identity/authority.pem from the dataFolder of the first region.";

    public IPEndPoint Address => gateways.Current;

    public KnownGateways Gateways => gateways;

    /// <summary>The newest one.</summary>
    public string? Key { get; private set; } = key;

    /// <summary>Gives the key of now; null: it never changes.</summary>
    public Func<CancellationToken, ValueTask<string?>>? TokenProvider { get; set; }

    public GatewayTls? Tls => tls;

    /// <summary>The last answer that has named the region's API.</summary>
    public GatewayAnswer Said { get; private set; } = new(null, null);

    /// <param name="authority">File of the organisation's authority; null: no TLS, as at the end of a tunnel.</param>
    /// <exception cref="LeptonException">What was given opens no gateway on another machine.</exception>
    public static async Task<GatewayWay> To(
        string region, string gateway, string? key, string? authority, CancellationToken cancel)
    {
        List<IPEndPoint> named = [];
        foreach (var one in gateway.Split(',')) named.AddRange(await GatewayAddress.ResolveAll(one.Trim(), cancel));
        var known = new KnownGateways(named);
        if (authority is null && !await AnySpeaksTls(named, key is not null, cancel))
        {
            return new GatewayWay(known, key, null);
        }

        if (string.IsNullOrEmpty(key))
        {
            throw LeptonException.Of(
                ProblemCodes.NotSignedIn,
                $"Region {region} requires an API key at {gateway}.",
                "Create one with `lepton key create` and give it to the client.");
        }

        return authority is not null
            ? new GatewayWay(known, key, new GatewayTls(region, Read(authority)))
            : throw LeptonException.Of(
                ProblemCodes.BadParameter,
                $"The gateway at {gateway} speaks TLS, and the client has no authority to check it by.",
                NameAuthority);
    }

    public async ValueTask<string?> RenewKey(CancellationToken cancel) =>
        TokenProvider is null ? Key : Key = (await TokenProvider(cancel))?.Trim() ?? Key;

    /// <summary>Asks the gateways in turn until one answers, and learns the others from it.</summary>
    /// <exception cref="LeptonException">Only somebody else than the region answers.</exception>
    public async Task<GatewayAnswer> Ask(CancellationToken cancel)
    {
        await RenewKey(cancel);
        LeptonException? stranger = null;
        foreach (var address in gateways.All)
        {
            try
            {
                if (await Ask(address, cancel) is not { Gateways: not null } answer) continue;
                gateways.Heard(address, answer);
                if (answer.Api is not null) Said = answer;
                return answer;
            }
            catch (LeptonException other)
            {
                stranger ??= other;     // the address of a silo that is gone may be another machine's by now
            }
        }

        return stranger is null ? new GatewayAnswer(null, null) : throw stranger;
    }

    /// <summary>Whether the region has lost a silo, and others are about to take over its work.</summary>
    public async Task<bool> IsFailingOver(CancellationToken cancel)
    {
        if (gateways.HasJustShrunk) return true;
        if (gateways.Listed is not { Count: > 1 } listed) return false;
        var answers = await Task.WhenAll(listed.Select(address => Ask(address, cancel)));
        return answers.Any(answer => answer.Gateways is null) && answers.Any(answer => answer.Gateways is not null);
    }

    private static async Task<bool> AnySpeaksTls(List<IPEndPoint> named, bool needsProof, CancellationToken cancel)
    {
        foreach (var address in named)
        {
            if (address.Address.Equals(IPAddress.Loopback) || address.Address.Equals(IPAddress.IPv6Loopback)) continue;
            if (await GatewayProbe.SpeaksTls(address, needsProof, cancel)) return true;
        }

        return false;
    }

    private async Task<GatewayAnswer> Ask(IPEndPoint address, CancellationToken cancel)
    {
        try
        {
            return await GatewayPass.AskFor(address, Key, tls is null ? null : tls.Secure, null, cancel);
        }
        catch (AuthenticationException stranger)
        {
            throw LeptonException.Of(
                ProblemCodes.ServerUnreachable,
                $"What answers at {address} does not prove to be region {tls?.Region}: "
                + stranger.GetBaseException().Message,
                "Give the client the authority.pem of the first region, and the privateAddress of this one.",
                inner: stranger);
        }
    }

    /// <summary>What happens on each connection before Orleans speaks.</summary>
    public void Begin(IConnectionBuilder connection)
    {
        if (tls is not null) connection.UseClientTls(Trusting(tls));
        if (Key is null) return;
        connection.Use(next => async opened =>
        {
            var now = await RenewKey(opened.ConnectionClosed);
            await opened.Transport.Output.WriteAsync(Encoding.UTF8.GetBytes($"{GatewayPass.Show}{now}\n"));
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
