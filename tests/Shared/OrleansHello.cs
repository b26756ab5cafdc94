using System.Net;
using System.Net.Sockets;
using Lepton.Client;

namespace Lepton.Tests.Shared;

internal static class OrleansHello
{
    /// <summary>What an Orleans client of a region says first on a connection.</summary>
    public static async Task<byte[]> Of(string region)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        await using var client = new OrleansLepton(region, $"{listener.LocalEndpoint}");
        using var stop = new CancellationTokenSource();
        var asked = client.GetRegionAsync(region, stop.Token);
        var (bytes, count) = (new byte[4096], 0);
        while (count == 0 || bytes.AsSpan().StartsWith("lepton-"u8))        // it first asks whether it may connect
        {
            using var accepted = await listener.AcceptSocketAsync();
            count = await accepted.ReceiveAsync(bytes);
            await accepted.SendAsync("\nhttp://127.0.0.1:1/\napi\n"u8.ToArray());
        }

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<Exception>(() => asked);
        Assert.Equal(BitConverter.ToInt32(bytes), count - 4);
        return bytes[..count];
    }
}
