using System.Collections.Immutable;
using System.Net.Http.Json;
using System.Text.Json;
using Lepton.Client;
using Lepton.Contracts;
using Lepton.Hosting;
using Lepton.Identity;
using Lepton.Model;
using Lepton.Server;
using Lepton.Tests.Shared;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Silo.Tests.Inputs;

/// <summary>A region with certificates, an Azure container that takes any key, and a cache store on MinIO.</summary>
public sealed class StoreRegion : IAsyncLifetime
{
    private static readonly RegionId s_east = new("us-east");

    private readonly Dictionary<string, HttpClient> _machines = [];
    private HttpsDoor? _door;

    internal TestBucket Azure { get; private set; } = null!;

    internal TestBucket Minio { get; private set; } = null!;

    internal LocalHub Hub { get; } = new();

    internal HttpsDoor Door => _door ?? throw Xunit.Sdk.SkipException.ForSkip(Missing!);

    private static string? Missing =>
        TestBucket.Missing(BucketServer.Minio) ?? TestBucket.Missing(BucketServer.Azurite);

    public async ValueTask InitializeAsync()
    {
        if (Missing is not null) return;
        (Azure, Minio) = (await TestBucket.Start(BucketServer.Azurite), await TestBucket.Start(BucketServer.Minio));
        await Hub.Start();
        _door = await HttpsDoor.Start(
            hasSignIn: false,
            new StoreEntry { Prefix = "hf://", Endpoint = Hub.Endpoint },
            Azure.Entry("open/"),
            Azure.Entry("open/mixed/vision/") with { Teams = ["vision"] },
            Azure.Entry("far/") with { Region = "eu-west" },
            Minio.Entry(),
            Minio.Entry("cache/") with { Cache = true });
        _machines["n01"] = Door.As(await Door.Join(MachineRole.Node, "n01"));
        _machines["n02"] = Door.As(await Door.Join(MachineRole.Node, "n02"));
        _machines["eu-west"] = Door.As(await Door.Join(MachineRole.Region, "eu-west"));
    }

    public async ValueTask DisposeAsync()
    {
        if (_door is null) return;
        foreach (var http in _machines.Values) http.Dispose();
        await _door.DisposeAsync();
        await Hub.DisposeAsync();
        await Azure.DisposeAsync();
        await Minio.DisposeAsync();
    }

    internal T Get<T>()
        where T : notnull => Door.Services.GetRequiredService<T>();

    /// <summary>Submits a task of the team default.</summary>
    internal async Task<JobSpec> Submit(string fields, string? key = null)
    {
        Assert.True(JobId.TryParse((await Accepted(fields, key)).Job, out var job));
        var told = await Get<IRegionGateway>().Ask(Address.Of(job), new DescribeJob(job), CancellationToken.None);
        return Assert.IsType<JobDescription>(told).Spec;
    }

    internal Task<Client.Wire.SubmitAccepted> Accepted(string fields, string? key) => Get<ILepton>().SubmitAsync(
        $"apiVersion: lepton.dev/v1\nkind: Task\nname: t\nrun: {{command: [a]}}\n{fields}", new SubmitOptions(key));

    /// <summary>The record of an attempt that runs on a node, as its machine would have written it.</summary>
    internal async Task<AttemptId> Running(JobSpec job, string node, string team = "default")
    {
        var task = new TaskId(new JobId(s_east, ApiToken.NewId().ToUpperInvariant().PadLeft(26, '0')), 0);
        var (now, grid) = (DateTimeOffset.UtcNow, ImmutableSortedDictionary<string, string>.Empty);
        var row = new TaskRow
        {
            Task = task,
            Tenant = new TenantId(team),
            Name = "t",
            Phase = TaskPhase.Running,
            Attempt = 1,
            SubmittedAt = now,
            Attempts = [new AttemptRecord(1, s_east, new NodeId(s_east, node), now, null)],
            Run = new RunSpec(task, "t", new TenantId(team), job.Groups[0].Template, 0, null, grid, [], 50, now),
        };
        await Get<IRegionStore>().Write([new RowWrite(row.Key, 0, new StoredMachine(row, []))], CancellationToken.None);
        return new AttemptId(task, 1);
    }

    internal static string PathOf(AttemptId attempt) => $"data/inputs/{attempt.Task.Job}/0/{attempt.Number}";

    /// <summary>Asks with the certificate of a node or a region.</summary>
    internal async Task<(int Status, string Body)> Post(string machine, string path, object body)
    {
        using var answer = await _machines[machine].PostAsJsonAsync(path, body);
        return ((int)answer.StatusCode, await answer.Content.ReadAsStringAsync());
    }

    internal async Task<T> Ask<T>(string machine, string path, object body)
    {
        var (status, answer) = await Post(machine, path, body);
        Assert.True(status == 200, answer);
        return JsonSerializer.Deserialize<T>(answer, JsonSerializerOptions.Web)!;
    }

    internal async Task<SignedInput> Sign(string node, AttemptId attempt, StoredObject stored) =>
        Assert.Single(await Ask<SignedInput[]>(node, PathOf(attempt), new[] { stored }));
}
