using System.Globalization;
using System.Text.Json;
using Lepton.Client.Http;
using Lepton.Client.Wire;

namespace Lepton.Client;

public abstract partial class LeptonClient
{
    private const string Services = "api/v1/services";

    public Task<ServiceDetail> ApplyServiceAsync(string specJson, CancellationToken cancel = default) =>
        Read(() => Post(Services, specJson, null), LeptonJson.Default.ServiceDetail, cancel);

    public Task<Page<ServiceDetail>> ListServicesAsync(string? team = null, CancellationToken cancel = default) =>
        Get(new Query(Services).With("team", team).ToString(), LeptonJson.Default.PageServiceDetail, cancel);

    public Task<ServiceDetail> GetServiceAsync(string name, string? team = null, CancellationToken cancel = default) =>
        Get(Service(name, "", team).ToString(), LeptonJson.Default.ServiceDetail, cancel);

    public Task<ServiceDetail> ScaleServiceAsync(
        string name, ServiceScale scale, string? team = null, CancellationToken cancel = default) =>
        Change(Service(name, ":scale", team), JsonSerializer.Serialize(scale, LeptonJson.Default.ServiceScale), cancel);

    public Task<ServiceDetail> PromoteServiceAsync(
        string name, string? team = null, CancellationToken cancel = default) =>
        Change(Service(name, ":promote", team), "{}", cancel);

    public Task<ServiceDetail> StopServiceAsync(
        string name, string? team = null, CancellationToken cancel = default) =>
        Change(Service(name, ":stop", team), "{}", cancel);

    public Task<ServiceDetail> StartServiceAsync(
        string name, string? team = null, CancellationToken cancel = default) =>
        Change(Service(name, ":start", team), "{}", cancel);

    public Task<ServiceDetail> RestartServiceAsync(
        string name, string? team = null, CancellationToken cancel = default) =>
        Change(Service(name, ":restart", team), "{}", cancel);

    public async Task<ServiceDetail> RollBackServiceAsync(
        string name, int? revision = null, string? team = null, CancellationToken cancel = default)
    {
        // A request that is repeated must not go back twice.
        revision ??= (await GetServiceAsync(name, team, cancel)).PreviousRevision;
        var number = revision?.ToString(CultureInfo.InvariantCulture);
        return await Change(Service(name, ":rollback", team).With("revision", number), "{}", cancel);
    }

    public Task<ServiceDetail> RemoveServiceAsync(string name, string? team = null, CancellationToken cancel = default)
    {
        var path = Service(name, "", team).ToString();
        return Read(() => new HttpRequestMessage(HttpMethod.Delete, path), LeptonJson.Default.ServiceDetail, cancel);
    }

    private static Query Service(string name, string verb, string? team) =>
        new Query($"{Services}/{Uri.EscapeDataString(name)}{verb}").With("team", team);

    private Task<ServiceDetail> Change(Query path, string body, CancellationToken cancel) =>
        Read(() => Post(path.ToString(), body, null), LeptonJson.Default.ServiceDetail, cancel);
}
