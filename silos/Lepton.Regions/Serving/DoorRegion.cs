using Lepton.Contracts;
using Lepton.Door;
using Lepton.Identity;
using Lepton.Links;
using Lepton.Model;
using Microsoft.AspNetCore.Http;
using Orleans;

namespace Lepton.Regions.Serving;

/// <summary>Joins the proxy of services to the grains and the fleet of its region.</summary>
internal sealed class DoorRegion(
    string? domain,
    RegionDirectory directory,
    IGrainFactory grains,
    IRegionGateway gateway,
    MachineHttp? machines,
    Registrar? registrar) : IDoorRegion
{
    public RegionId Self => directory.Self;

    public string? Domain => domain;

    public HttpMessageInvoker Peers { get; } = new(machines?.Over(Plain()) ?? Plain());

    public Uri? AddressOf(RegionId region) => directory.Regions.FirstOrDefault(known => known.Region == region)?.Http;

    public bool IsRegion(HttpContext context)
    {
        try
        {
            return context.Connection.ClientCertificate is { } shown
                && registrar?.Judge(shown, toRenew: false).Role == MachineRole.Region;
        }
        catch (IdentityRefusedException)
        {
            return false;
        }
    }

    public async Task<IReadOnlyList<ServiceId>> ListServices(CancellationToken cancel)
    {
        var names = await grains.GetGrain<IServiceListGrain>(0).List().WaitAsync(cancel);
        return [.. names.Select(name => ServiceId.TryParse(name, out var id) ? id : default)];
    }

    public async Task<Reply> Report(ServiceId service, ReportLoad load, CancellationToken cancel) =>
        await gateway.Ask(service.In(Self), load, cancel);

    public async Task<Reply> AskLedger(Message message, CancellationToken cancel) =>
        await gateway.Ask(Address.Usage(Self), message, cancel);

    private static SocketsHttpHandler Plain() => ProxyConnection.Configure(RegionHttp.NewHandler());
}
