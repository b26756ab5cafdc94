using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Fakes;

/// <summary>The fake has no services, so each of their operations fails.</summary>
public sealed partial class FakeLepton
{
    private Exception NoService => Failure ?? LeptonException.Of(ProblemCodes.NotFound, "There is no service.");

    public Task<ServiceDetail> ApplyServiceAsync(string specJson, CancellationToken cancel) => throw NoService;

    public Task<Page<ServiceDetail>> ListServicesAsync(string? team, CancellationToken cancel) =>
        Told(new Page<ServiceDetail> { Items = [], Total = 0, Truncated = false });

    public Task<ServiceDetail> GetServiceAsync(string name, string? team, CancellationToken cancel) => throw NoService;

    public Task<ServiceDetail> ScaleServiceAsync(
        string name, ServiceScale scale, string? team, CancellationToken cancel) => throw NoService;

    public Task<ServiceDetail> PromoteServiceAsync(string name, string? team, CancellationToken cancel) =>
        throw NoService;

    public Task<ServiceDetail> StopServiceAsync(string name, string? team, CancellationToken cancel) =>
        throw NoService;

    public Task<ServiceDetail> StartServiceAsync(string name, string? team, CancellationToken cancel) =>
        throw NoService;

    public Task<ServiceDetail> RestartServiceAsync(string name, string? team, CancellationToken cancel) =>
        throw NoService;

    public Task<ServiceDetail> RollBackServiceAsync(
        string name, int? revision, string? team, CancellationToken cancel) => throw NoService;

    public Task<ServiceDetail> RemoveServiceAsync(string name, string? team, CancellationToken cancel) =>
        throw NoService;
}
