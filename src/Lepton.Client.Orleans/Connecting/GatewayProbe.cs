using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;

namespace Lepton.Client.Connecting;

/// <summary>Asks how a gateway speaks, so that a forgotten authority sends no key in the clear.</summary>
internal static class GatewayProbe
{
    private const byte TlsAlert = 21;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);

    /// <param name="needsProof">False: no key is at stake, so silence counts as plain.</param>
    public static async Task<bool> SpeaksTls(IPEndPoint address, bool needsProof, CancellationToken cancel)
    {
        while (true)
        {
            if (await Says(address, ShowsCertificate, cancel)) return true;
            if (!needsProof || await Says(address, AnswersPlainly, cancel)) return false;
            await Task.Delay(s_pause, cancel);      // it is starting or stopping
        }
    }

    private static async Task<bool> Says(
        IPEndPoint address, Func<Stream, CancellationToken, Task<bool>> ask, CancellationToken cancel)
    {
        using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(address, cancel);
            await using var stream = new NetworkStream(socket);
            return await ask(stream, cancel);
        }
        catch (Exception silent) when (silent is SocketException or IOException)
        {
            return false;
        }
    }

    private static async Task<bool> ShowsCertificate(Stream plain, CancellationToken cancel)
    {
        var isShown = false;
        await using var secured = new SslStream(plain, true, (_, _, _, _) => !(isShown = true));
        try
        {
            await secured.AuthenticateAsClientAsync(new SslClientAuthenticationOptions(), cancel);
        }
        catch (AuthenticationException)
        {
            // No certificate is trusted here.
        }

        return isShown;
    }

    private static async Task<bool> AnswersPlainly(Stream plain, CancellationToken cancel)
    {
        await plain.WriteAsync(Encoding.UTF8.GetBytes($"{GatewayPass.Ask}\n"), cancel);
        var first = new byte[1];
        return await plain.ReadAsync(first, cancel) == 1 && first[0] != TlsAlert;
    }
}
