using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using k8s;
using Lepton.Agent.Options;
using Lepton.Agent.Pods;
using Lepton.Identity;
using Lepton.Kubernetes.Bridge;
using Lepton.Kubernetes.Nodes;

namespace Lepton.Agent.Cluster;

/// <summary>
/// An agent's requests to its bridge. The token goes only to a server with the key that the ConfigMap names.
/// </summary>
internal sealed class BridgeClient(IKubernetes api, PodOptions pods, ClusterOptions cluster)
{
    private static readonly TimeSpan s_patience = BridgeProtocol.SignOfLife * 4;
    private static readonly TimeSpan s_connectWithin = TimeSpan.FromSeconds(3);

    /// <summary>An invitation for this node; null: the key still counts.</summary>
    /// <param name="key">Fingerprint of the agent's key; null: it has none.</param>
    /// <exception cref="IOException">The bridge does not answer, or refuses.</exception>
    public async Task<Invitation?> Admission(string? key, CancellationToken cancel)
    {
        Invitation? invitation = null;
        await Ask(
            HttpMethod.Post,
            $"{BridgeProtocol.Admission}?node={Uri.EscapeDataString(pods.Node)}&key={key}",
            line => invitation = Invitation.Parse(line) ?? throw new IOException("The bridge has sent no invitation."),
            cancel);
        return invitation;
    }

    /// <summary>Passes on the facts of this node until the bridge ends the request.</summary>
    /// <exception cref="IOException">The bridge does not answer, or refuses.</exception>
    public Task Follow(Action<NodeFacts> take, CancellationToken cancel) => Ask(
        HttpMethod.Get,
        $"{BridgeProtocol.Facts}?node={Uri.EscapeDataString(pods.Node)}",
        line => take(NodeFacts.Parse(line)),
        cancel);

    private static HttpClient ClientOf(BridgeNotice bridge) => new(new SocketsHttpHandler
    {
        UseProxy = false,
        AllowAutoRedirect = false,
        ConnectTimeout = s_connectWithin,
        SslOptions =
        {
            RemoteCertificateValidationCallback = (_, shown, _, _) =>
                shown is X509Certificate2 certificate && Fingerprints.Of(certificate) == bridge.Fingerprint
                    ? true
                    : throw new AuthenticationException("it does not have the key that the ConfigMap names"),
        },
    })
    { BaseAddress = bridge.Address, Timeout = Timeout.InfiniteTimeSpan };

    private async Task Ask(HttpMethod method, string path, Action<string> takeLine, CancellationToken cancel)
    {
        var bridge = await BridgeNotice.Read(api, pods.Namespace, cluster.ConfigMap, cancel);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(s_patience);
        try
        {
            using var http = ClientOf(bridge);
            using var request = new HttpRequestMessage(method, path);
            var token = await File.ReadAllTextAsync(cluster.TokenFile, cancel);
            request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token.Trim());
            using var answer = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, limit.Token);
            if (!answer.IsSuccessStatusCode)
            {
                var verb = answer.StatusCode == HttpStatusCode.Forbidden ? "refuses" : "says";
                throw new IOException(
                    $"The bridge {verb}: {(await answer.Content.ReadAsStringAsync(limit.Token)).Trim()}");
            }

            using var lines = new StreamReader(await answer.Content.ReadAsStreamAsync(limit.Token));
            while (await lines.ReadLineAsync(limit.Token) is { } line)
            {
                limit.CancelAfter(s_patience);
                if (line.Length > 0) takeLine(line);
            }
        }
        catch (Exception failure) when (failure is HttpRequestException or OperationCanceledException or JsonException
            or SocketException)
        {
            cancel.ThrowIfCancellationRequested();
            var why = failure is OperationCanceledException
                ? "it is silent"
                : failure.GetBaseException().Message.TrimEnd('.');
            throw new IOException($"The bridge at {bridge.Address} gives no answer: {why}.", failure);
        }
        catch (Exception failure) when (failure is UnauthorizedAccessException or FormatException)
        {
            throw new IOException($"The token in '{cluster.TokenFile}' cannot be used: {failure.Message}", failure);
        }
    }
}
