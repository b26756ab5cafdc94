using System.Text.Json;
using Lepton.Agent.Cluster;
using Lepton.Agent.Link;
using Lepton.Contracts;
using Lepton.Identity;
using Lepton.Kubernetes.Bridge;
using Lepton.Links;
using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Bridge;

/// <summary>The certificate of a bridge: how it gets one, renews it and keeps it in a Secret.</summary>
internal sealed class BridgeIdentity(BridgeOptions options, BridgeSecret secret, ILogger log)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1), s_patience = TimeSpan.FromSeconds(30);

    private readonly Complaint _notJoined = new(log, "The bridge waits to join.", "The bridge has joined.");
    private readonly Complaint _notKept =
        new(log, "The bridge's certificate is not renewed and kept.", "The bridge's certificate is kept.");

    private volatile Papers? _papers;
    private Papers? _kept;

    /// <summary>What counts now. It is replaced as a whole.</summary>
    public Papers Now => _papers!;

    public string Cluster => Now.Name.Node!;

    /// <summary>A client that shows this certificate to the region.</summary>
    public static HttpClient ClientOf(Papers papers) =>
        new MachineHttp(() => papers, _ => new MachineName(MachineRole.Region, papers.Name.Region))
            .NewClient(RegionHttp.NewHandler(), papers.Address!, s_patience);

    /// <summary>Waits until the bridge has a certificate.</summary>
    /// <exception cref="IdentityRefusedException">It has none, and gets none.</exception>
    public async Task Open(CancellationToken cancel)
    {
        while (true)
        {
            try
            {
                _papers = await First(cancel);
                _notJoined.Is(null);
                await Maintain(cancel);
                return;
            }
            catch (IOException failure)
            {
                _notJoined.Is(failure.Message);
            }

            await Task.Delay(s_pause, cancel);
        }
    }

    /// <summary>Renews the certificate when it is due, but never before the last one is in the Secret.</summary>
    public async Task Maintain(CancellationToken cancel)
    {
        try
        {
            await Keep(cancel);
            if (TimeProvider.System.GetUtcNow() >= Now.RenewAt)
            {
                using var http = ClientOf(Now);
                _papers = await JoinClient.Renew(http, Now, cancel);
                LinkEvents.Renewed(log, Now.Certificate.NotAfter.ToUniversalTime());
                await Keep(cancel);
            }

            _notKept.Is(null);
        }
        catch (Exception failure) when (failure is IOException or IdentityRefusedException)
        {
            _notKept.Is(failure.Message);
        }
    }

    /// <summary>After a failed request: with a token, the bridge joins a region again that does not know it.</summary>
    /// <param name="isRefused">The region has refused the certificate. Else it may have been built anew.</param>
    public async Task Rejoin(bool isRefused, CancellationToken cancel)
    {
        if (options.Token is not { } token) return;
        try
        {
            var invitation = await JoinClient.InvitationBy(token.Region, token.Cluster, token.Secret, cancel);
            if (isRefused || invitation.Fingerprint != Fingerprints.Of(Now.Roots[0]))
            {
                _papers = await Join(invitation, cancel);
            }
        }
        catch (Exception failure) when (failure is IOException or IdentityRefusedException)
        {
            // The failed request is logged, and the next one leads here again.
        }
    }

    private static async Task<Papers> Join(Invitation invitation, CancellationToken cancel)
    {
        using var key = new OwnKey();
        return await JoinClient.Join(invitation, invitation.Name!, key, cancel);
    }

    private static Papers? Parse(byte[]? json)
    {
        try
        {
            var text = json is null ? null : JsonSerializer.Deserialize(json, PapersJson.Default.PapersText);
            return text is { Roots: not null, Address: not null } ? Papers.Of(text) : null;
        }
        catch (Exception damaged) when (damaged is JsonException or InvalidDataException)
        {
            return null;
        }
    }

    private async Task<Papers> First(CancellationToken cancel)
    {
        var kept = _kept = Parse(await secret.Read(cancel));
        if (options.Invitation is { } invitation)
        {
            var name = new MachineName(MachineRole.Bridge, invitation.Region, invitation.Name);
            return await Joining.PapersBy(
                invitation, name, kept, TimeProvider.System, why => LinkEvents.Waits(log, why), cancel);
        }

        if (options.Token is { } token && (kept?.Name.Node != token.Cluster || kept.Address != token.Region))
        {
            return await Join(await JoinClient.InvitationBy(token.Region, token.Cluster, token.Secret, cancel), cancel);
        }

        return kept ?? throw new IdentityRefusedException(
            $"The Secret {options.Secret} holds no certificate, so this bridge has joined no region.",
            "Give it --join and what `lepton cluster invite` has printed.");
    }

    private async Task Keep(CancellationToken cancel)
    {
        var now = Now;
        if (now == _kept) return;
        await secret.Write(JsonSerializer.SerializeToUtf8Bytes(now.Text, PapersJson.Default.PapersText), cancel);
        _kept = now;
    }
}
