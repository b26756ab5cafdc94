using Lepton.Client;
using Lepton.Conservation.Tests.Drawing;
using Lepton.Hosting;
using Lepton.Identity;
using Lepton.Regions;
using Lepton.Tests.Shared;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Lepton.Conservation.Tests.Fleets;

/// <summary>A region in this process, with a disk, a clock and a network cable of its own.</summary>
internal sealed class SmallSilo : IAsyncDisposable
{
    private readonly int _ports = ReservedPorts.Block(5);
    private readonly RegionConfiguration _file;
    private readonly TcpBalancer _cable;
    private TaskCompletionSource? _stall;
    private RegionHost? _host;

    /// <param name="settings">Further lines of its region file.</param>
    public SmallSilo(string region, SmallDisk disk, string settings, Invitation? invitation)
    {
        (Region, Disk) = (region, disk);
        _cable = new TcpBalancer(_ports + 4, () => [_ports + 3]) { Hold = () => _stall?.Task ?? Task.CompletedTask };
        var file = $$"""
            region: {{region}}
            dataFolder: {{disk.Folder}}/data
            siloPort: {{_ports}}
            fleet:
              - region: {{region}}
                gateway: "127.0.0.1:{{_ports + 1}}"
                http: "{{Address}}"
                https: "https://127.0.0.1:{{_ports + 4}}/"
            https: {listen: "127.0.0.1:{{_ports + 3}}", certificateLife: 3650d}
            times: {nodeLease: 6s, leaseMargin: 1s, delegationLease: 10s, outageLease: 10s}
            planning: {minimumRun: 0s}
            {{settings}}
            """;
        _file = RegionConfigurationFile.Parse(file, region) with { Invitation = invitation };
        _file.Retention.FreshArtifacts = Limits.FreshArtifacts;
        Lepton = new HttpLepton(Address) { FailsOver = false };
    }

    public string Region { get; }

    public SmallDisk Disk { get; }

    public ShiftedClock Clock { get; } = new();

    public Uri Address => new($"http://127.0.0.1:{_ports + 2}/");

    public HttpLepton Lepton { get; }

    public IServiceProvider Services => _host!.Services;

    public async Task Start() => _host = await RegionHost.Start(_file, Replace, CancellationToken.None);

    public async Task Stop()
    {
        if (Interlocked.Exchange(ref _host, null) is { } host) await host.DisposeAsync();
    }

    /// <summary>Its nodes and the other region get no byte to it or from it, and no error either.</summary>
    public void Stall() => _stall = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Continue() => Interlocked.Exchange(ref _stall, null)?.SetResult();

    /// <summary>Runs a whole sweep of retention now.</summary>
    public Task Sweep() =>
        Services.GetServices<IHostedService>().OfType<RetentionService>().Single().Sweep(CancellationToken.None);

    public async ValueTask DisposeAsync()
    {
        Continue();
        await Stop();
        await _cable.DisposeAsync();
        await Disk.DisposeAsync();
    }

    private void Replace(IServiceCollection services)
    {
        services.AddSingleton<TimeProvider>(Clock);

        // Orleans dates a silo, and TLS checks certificates, by the machine's clock.
        services.AddKeyedSingleton(TimeProviderNames.Membership, TimeProvider.System);
        services.AddSingleton(made => new Registrar(made.GetRequiredService<RegionIdentity>(), TimeProvider.System));
    }
}
