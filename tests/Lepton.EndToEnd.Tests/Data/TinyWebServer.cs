using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Lepton.EndToEnd.Tests.Data;

/// <summary>An HTTPS server on loopback that knows no ranges. A path that ends in "moved" redirects.</summary>
internal sealed class TinyWebServer : IDisposable
{
    public const string Text = "from the web";

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly X509Certificate2 _certificate;

    public TinyWebServer()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=test", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        _certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        _listener.Start();
        _ = Serve();
    }

    public string Address => $"https://{_listener.LocalEndpoint}";

    public string CertificatePem => _certificate.ExportCertificatePem();

    public ConcurrentQueue<string> Asked { get; } = [];

    public void Dispose()
    {
        _listener.Dispose();
        _certificate.Dispose();
    }

    private async Task Serve()
    {
        while (true)
        {
            using var client = await _listener.AcceptTcpClientAsync();
            await using var stream = new SslStream(client.GetStream());
            try
            {
                await stream.AuthenticateAsServerAsync(_certificate);
                await Answer(stream);
            }
            catch (Exception gone) when (gone is IOException or AuthenticationException)
            {
                Asked.Enqueue(gone.Message);
            }
        }
    }

    private async Task Answer(Stream stream)
    {
        using var reader = new StreamReader(stream, leaveOpen: true);
        if ((await reader.ReadLineAsync())?.Split(' ') is not [_, var path, _]) return;
        Asked.Enqueue(path);
        while (await reader.ReadLineAsync() is { Length: > 0 }) continue;
        var status = path.EndsWith("moved", StringComparison.Ordinal) ? "302 Found\r\nLocation: /closed" : "200 OK";
        await stream.WriteAsync(Encoding.ASCII.GetBytes(
            $"HTTP/1.1 {status}\r\nETag: \"1\"\r\nContent-Length: {Text.Length}\r\nConnection: close\r\n\r\n{Text}"));
    }
}
