using System.Net;
using System.Net.WebSockets;
using System.Security.Cryptography;
using Lepton.Client.Wire;

namespace Lepton.Client.Http;

/// <summary>Opens WebSockets of the API. Unlike <see cref="ClientWebSocket"/>, it reads why one was refused.</summary>
internal sealed class WebSocketOpener(HttpClient http, string? token, TimeProvider time)
{
    /// <summary>A session may have begun when its connection breaks, so nothing is repeated.</summary>
    private readonly Retrying _wire = new(http, time) { Token = token, Tries = 1 };

    /// <summary>Sessions open at the region that other calls have found; null: at the given server.</summary>
    public Failover? Failover { get; init; }

    /// <exception cref="LeptonException">The server has refused, or cannot be reached.</exception>
    public async Task<WebSocket> Open(string path, TimeSpan keepAlive, CancellationToken cancel)
    {
        var server = Failover?.Current ?? http.BaseAddress!;
        var answer = await _wire.SendTo(
            server,
            () => Handshake(new Uri(server, path)),
            message => http.SendAsync(message, HttpCompletionOption.ResponseHeadersRead, cancel),
            cancel);
        if (answer.StatusCode == HttpStatusCode.SwitchingProtocols)
        {
            var options = new WebSocketCreationOptions { KeepAliveInterval = keepAlive };
            return WebSocket.CreateFromStream(await answer.Content.ReadAsStreamAsync(cancel), options);
        }

        answer.Dispose();
        throw LeptonException.Of(
            ProblemCodes.UnexpectedAnswer,
            $"{server} answered {(int)answer.StatusCode} and opened no WebSocket.",
            "A proxy in between may not pass WebSockets on.");
    }

    private static HttpRequestMessage Handshake(Uri address) => new(HttpMethod.Get, address)
    {
        Headers =
        {
            { "Connection", "Upgrade" },
            { "Upgrade", "websocket" },
            { "Sec-WebSocket-Version", "13" },
            { "Sec-WebSocket-Key", Convert.ToBase64String(RandomNumberGenerator.GetBytes(16)) },
        },
    };
}
