using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Lepton.Client.Tests.Connecting;

/// <summary>The REST API of a region, for a program that was told its Orleans gateway.</summary>
public sealed class RegionApiTests
{
    [Fact]
    public async Task Is_found_again_at_another_port()
    {
        using var gone = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        gone.Bind(new IPEndPoint(IPAddress.Loopback, 0));           // nobody listens, and nobody else gets the port
        using var gateway = new TcpListener(IPAddress.Loopback, 0);
        using var api = new TcpListener(IPAddress.Loopback, 0);
        gateway.Start();
        api.Start();
        await using var lepton = new OrleansLepton("us-east", $"{gateway.LocalEndpoint}", "key");
        using var over = new CancellationTokenSource();
        var told = Answer(gateway, n => $"needs the role admin\nhttp://{(n > 1 ? api.LocalEndpoint : gone.LocalEndPoint)}/\n", over.Token);
        var requests = Answer(api, _ => "HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: close\r\n\r\n{}", over.Token);

        var schema = await lepton.GetSchemaAsync("Task", TestContext.Current.CancellationToken);
        await over.CancelAsync();

        Assert.Equal(["lepton-may key"], (await told).Distinct());
        Assert.StartsWith("GET /api/v1/", Assert.Single(await requests), StringComparison.Ordinal);
        Assert.Equal("{}", schema);
    }

    /// <summary>The first line of each who says something there. Whoever gives up may come again.</summary>
    private static async Task<List<string>> Answer(TcpListener listener, Func<int, string> answer, CancellationToken over)
    {
        var lines = new List<string>();
        while (!over.IsCancellationRequested)
        {
            try
            {
                using var client = await listener.AcceptTcpClientAsync(over);
                using var heard = new StreamReader(client.GetStream(), Encoding.ASCII);
                if (await heard.ReadLineAsync(over) is { } first) lines.Add(first);
                await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(answer(lines.Count)), over);
            }
            catch (Exception gone) when (gone is IOException or OperationCanceledException)
            {
                // The caller has given up, or the test is over.
            }
        }

        return lines;
    }
}
