using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Lepton;

/// <summary>
/// What a program says at the Orleans gateway of a region, before Orleans speaks. Whoever is let in there may speak to
/// every grain, so the gateway judges the connection and sends everybody else to the HTTP address.
/// </summary>
internal static class GatewayPass
{
    /// <summary>
    /// Both words begin with these letters. Orleans begins with a length, and read as one they are more than it takes.
    /// </summary>
    public static ReadOnlySpan<byte> Mark => "lepton-"u8;

    /// <summary>Shows a key. Orleans goes on behind the end of the line.</summary>
    public const string Show = "lepton-key ";

    /// <summary>Asks what stands against the key. A <see cref="GatewayAnswer"/> follows, and then the end.</summary>
    public const string Ask = "lepton-may ";

    /// <summary>Issuers of an organisation make long keys.</summary>
    public const int LongestLine = 16 * 1024;

    private static readonly TimeSpan s_answerWithin = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_answerFromAfarWithin = TimeSpan.FromSeconds(10);

    /// <summary>What a gateway says of a key. One that is not there says nothing.</summary>
    /// <param name="key">Null: none.</param>
    /// <param name="secure">Begins TLS with a gateway on another machine; null: it is on this one.</param>
    /// <param name="within">A gateway that takes longer says nothing.</param>
    /// <exception cref="System.Security.Authentication.AuthenticationException">It is not the region's.</exception>
    public static async Task<GatewayAnswer> AskFor(
        IPEndPoint gateway,
        string? key,
        Func<Stream, CancellationToken, Task<Stream>>? secure,
        TimeSpan? within,
        CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(within ?? (secure is null ? s_answerWithin : s_answerFromAfarWithin));
        using var socket = new Socket(gateway.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(gateway, limit.Token);
            using var plain = new NetworkStream(socket);
            using var stream = secure is null ? plain : await secure(plain, limit.Token);
            await stream.WriteAsync(Encoding.UTF8.GetBytes($"{Ask}{key}\n"), limit.Token);
            using var reader = new StreamReader(stream, Encoding.UTF8);
            if (await reader.ReadLineAsync(limit.Token) is not { } why) return new GatewayAnswer(null, null);
            socket.Shutdown(SocketShutdown.Send);       // ends an answer that has one line only
            return new GatewayAnswer(why is "" ? null : why, SafeFor(secure is not null, await Line()))
            {
                OffersGrain = await Line() == GatewayAnswer.Grain,
                Gateways = await Line() ?? "",
                OwnerKey = await Line(),
            };

            async Task<string?> Line() => await reader.ReadLineAsync(limit.Token) is [_, ..] line ? line : null;
        }
        catch (Exception silent) when (
            !cancel.IsCancellationRequested && silent is SocketException or IOException or OperationCanceledException)
        {
            return new GatewayAnswer(null, null);
        }
    }

    /// <summary>A key is shown to this machine only, or by TLS where a region that has proved itself says.</summary>
    private static Uri? SafeFor(bool isSecure, string? line) =>
        Uri.TryCreate(line, UriKind.Absolute, out var api)
        && (isSecure ? api.Scheme == Uri.UriSchemeHttps : api is { Scheme: "http", IsLoopback: true })
            ? api
            : null;
}

/// <summary>What a gateway says of a key.</summary>
/// <param name="Refusal">Why it lets nobody in with it, in words; null: it does, or it does not say.</param>
/// <param name="Api">Where the REST API of the region takes the key; null: nowhere, or it does not say.</param>
internal sealed record GatewayAnswer(string? Refusal, Uri? Api)
{
    public const string Grain = "api";

    /// <summary>The program may connect, and send its requests to the grain of the API.</summary>
    public bool OffersGrain { get; init; }

    /// <summary>The gateways of its region, separated by commas. Null: it has not answered.</summary>
    public string? Gateways { get; init; }

    /// <summary>A key for a program of the region's owner that has none. It is new at each start.</summary>
    public string? OwnerKey { get; init; }

    /// <summary>As a gateway sends it.</summary>
    public string Lines() => $"{Refusal}\n{Api}\n{(OffersGrain ? Grain : "")}\n{Gateways}\n{OwnerKey}\n";
}
