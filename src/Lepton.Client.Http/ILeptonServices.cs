using Lepton.Client.Wire;

namespace Lepton.Client;

/// <summary>Services: replicas that answer requests, in several regions. A team of null is the caller's own.</summary>
public interface ILeptonServices
{
    /// <summary>
    /// Creates the service of a spec of <c>kind: Service</c>, or updates it. Repeating changes nothing.
    /// </summary>
    Task<ServiceDetail> ApplyServiceAsync(string specJson, CancellationToken cancel = default);

    /// <summary>Lists the services of a team. Without one, an operator gets those of all.</summary>
    Task<Page<ServiceDetail>> ListServicesAsync(string? team = null, CancellationToken cancel = default);

    /// <summary>Asks every region about a service, with its replicas and revisions.</summary>
    Task<ServiceDetail> GetServiceAsync(string name, string? team = null, CancellationToken cancel = default);

    Task<ServiceDetail> ScaleServiceAsync(
        string name, ServiceScale scale, string? team = null, CancellationToken cancel = default);

    /// <summary>Replaces all replicas by new ones of the same spec, as an update does.</summary>
    Task<ServiceDetail> RestartServiceAsync(string name, string? team = null, CancellationToken cancel = default);

    /// <summary>Goes back to a revision; by default to <see cref="ServiceDetail.PreviousRevision"/>.</summary>
    Task<ServiceDetail> RollBackServiceAsync(
        string name, int? revision = null, string? team = null, CancellationToken cancel = default);

    /// <summary>Ends the canary: its revision replaces the stable one.</summary>
    Task<ServiceDetail> PromoteServiceAsync(string name, string? team = null, CancellationToken cancel = default);

    /// <summary>Ends all replicas, and keeps the service with its revisions.</summary>
    Task<ServiceDetail> StopServiceAsync(string name, string? team = null, CancellationToken cancel = default);

    /// <summary>Lets a stopped service run replicas again.</summary>
    Task<ServiceDetail> StartServiceAsync(string name, string? team = null, CancellationToken cancel = default);

    /// <summary>Removes a service in all regions. Its replicas drain and end afterwards.</summary>
    Task<ServiceDetail> RemoveServiceAsync(string name, string? team = null, CancellationToken cancel = default);
}
