using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Lepton.Identity;
using Lepton.Regions.Silos;
using Lepton.Tests.Shared;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Runtime;

namespace Lepton.Silo.Tests;

/// <summary>Two real silos of one region with TLS between them, and who gets in at their ports.</summary>
[IntegrationTier]
public sealed class SiloTlsTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-silo-tls-").FullName;
    private readonly int _ports = ReservedPorts.Block(4);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Only_the_silos_of_the_region_get_in()
    {
        using var east = await Identity("us-east", null);
        using var west = await Identity("eu-west", "us-east");
        using var stranger = await Identity("us-east", null, "stranger");
        using var first = await Silo(0, east);
        using var second = await Silo(1, east);
        var hosts = await first.Services.GetRequiredService<IGrainFactory>().GetGrain<IManagementGrain>(0).GetHosts(onlyActive: true);
        Assert.Equal(2, hosts.Count);

        using var key = new OwnKey();
        using var node = east.Nodes.Sign(key.Request(), new MachineName(MachineRole.Node, "us-east", "n01"), [], DateTimeOffset.UtcNow, TimeSpan.FromDays(1));
        var ofNode = Papers.Of(new PapersText(node.ExportCertificatePem(), key.Export(), east.Papers.Now.Text.Roots));
        foreach (var papers in (Papers?[])[null, west.Papers.Now, stranger.Papers.Now, ofNode]) await Refused(papers);

        await second.StopAsync(Cancel);
        await first.StopAsync(Cancel);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    /// <summary>A region whose authority is its own, or that of another one.</summary>
    private Task<RegionIdentity> Identity(string region, string? authorityOf, string? folder = null)
    {
        var own = Path.Combine(_folder, folder ?? region);
        if (authorityOf is not null)
        {
            foreach (var file in (string[])["authority.pem", "authority.key"])
            {
                PrivateFile.Write(Path.Combine(own, file), PrivateFile.Read(Path.Combine(_folder, authorityOf, file))!);
            }
        }

        var options = new RegionIdentityOptions(own, new MachineName(MachineRole.Region, region), new Uri("https://127.0.0.1:1/"), TimeSpan.FromDays(1)) { IsFirst = true };
        return RegionIdentity.Open(options, TimeProvider.System, _ => { }, Cancel);
    }

    private async Task<IHost> Silo(int number, RegionIdentity identity)
    {
        var builder = Host.CreateApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.Logging.ClearProviders();
        builder.UseOrleans(silo => silo
            .UseLocalhostClustering(_ports + (2 * number), _ports + (2 * number) + 1, new IPEndPoint(IPAddress.Loopback, _ports), "lepton", "us-east")
            .UseRegionTls(identity));
        var host = builder.Build();
        await host.StartAsync(Cancel);
        return host;
    }

    /// <summary>Whoever is let in is waited for; whoever is not is cut off, in the handshake or right after it.</summary>
    private async Task Refused(Papers? papers)
    {
        using var socket = new TcpClient();
        await socket.ConnectAsync(IPAddress.Loopback, _ports, Cancel);
        await using var tls = new SslStream(socket.GetStream(), false, static (_, shown, _, _) => shown is not null);
        var options = new SslClientAuthenticationOptions { TargetHost = "us-east.region.lepton", ClientCertificateContext = papers?.Context };
        await Assert.ThrowsAnyAsync<Exception>(async () =>
        {
            await tls.AuthenticateAsClientAsync(options, Cancel);
            if (await tls.ReadAsync(new byte[1], Cancel) == 0) throw new IOException("The connection has ended.");
        });
    }
}
