using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Benchmarks.Serving;

/// <summary>The service of one case, a key that can call only it, and the batch work beside it.</summary>
internal sealed class BenchService(ServingFleet fleet, string name, CancellationToken cancel) : IAsyncDisposable
{
    public const string Small = "resources: {cpus: 0.5, memory: 512MiB}";
    public const string Gpu = "resources: {gpus: 1, cpus: 0.5, memory: 512MiB}";
    public const string InFirstRegion = "placement: {regions: [us-east]}";

    private string? _batch;

    public ServingFleet Fleet => fleet;

    public string Name => name;

    public CancellationToken Cancel => cancel;

    public string Key { get; private set; } = "";

    /// <summary>The client of the region that makes the changes.</summary>
    public HttpLepton Admin { get; set; } = fleet.Admins[0];

    public HttpClient Http { get; } = new(new SocketsHttpHandler { UseProxy = false });

    public Uri Address(string path = "", int region = 0) =>
        new(fleet.Server(region), $"services/default/{name}/{path}");

    /// <summary>Creates or updates the service, and returns when all its replicas are ready.</summary>
    public async Task Deploy(string[] command, params string[] fields)
    {
        await Apply(command, ["update: {steady: 1s}", .. fields]);
        await Settled();
        if (Key.Length > 0) return;
        Key = (await Admin.CreateKeyAsync(new() { Role = "viewer", Team = "default", Service = name }, cancel)).Token;
        Http.DefaultRequestHeaders.Authorization = new("Bearer", Key);
        await Answers(0);
    }

    public Task Apply(string[] command, params string[] fields) =>
        Admin.ApplyServiceAsync(Spec("Service", command, fields), cancel);

    public Task Answers(int region) => fleet.Until($"an answer of {name}", async () =>
    {
        using var answer = await Http.GetAsync(Address("health", region), cancel);
        return answer.StatusCode == HttpStatusCode.OK;
    });

    public Task Settled() => Until("to settle", service =>
        service.State is ServiceStates.Ready or ServiceStates.Idle
        && service.Regions.Where(region => region.State != ServiceStates.Forwarding).All(region =>
            region.Revision == service.Revision && region.Replicas is { } replicas && replicas.Length == region.Desired
            && replicas.All(replica => replica.State == "Ready" && replica.Revision == service.Revision)));

    public Task Until(string what, Func<ServiceDetail, bool> holds) =>
        fleet.Until($"{name} {what}", async () => holds(await Status()));

    public Task<ServiceDetail> Status() => Admin.GetServiceAsync(name, cancel: cancel);

    /// <summary>Submits tasks that outlast the case, and returns when <paramref name="run"/> of them run.</summary>
    public async Task AddBatch(string resources, int count, int run)
    {
        _batch = await Submit(count, resources, InFirstRegion);
        await fleet.Until("batch work", async () => (await Batch()).Count(task => task.State == "Running") == run);
    }

    public async Task<string> Submit(int count, params string[] fields) => (await Admin.SubmitAsync(
        Spec("TaskArray", ["sleep", "3600"], [$"array: {count}", .. fields]), new SubmitOptions(), cancel)).Job;

    public async Task<IReadOnlyList<TaskSummary>> Batch() =>
        (await Admin.ListTasksAsync(new TaskFilter { Job = _batch }, cancel)).Items;

    public void Print(string metric, double value, string unit, params (string, JsonNode?)[] fields) =>
        Figure.Print("serve", metric, Math.Round(value, 4), unit, [("case", name), .. fields]);

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        if (Key.Length == 0 || cancel.IsCancellationRequested) return;
        if (_batch is not null) await Admin.CancelJobAsync(_batch, new(), cancel);
        await Admin.RemoveServiceAsync(name, cancel: cancel);
    }

    private string Spec(string kind, string[] command, string[] fields) => string.Join('\n', [
        "apiVersion: lepton.dev/v1", $"kind: {kind}", $"name: {name}", $"run: {JsonSerializer.Serialize(command)}",
        .. fields]);
}
