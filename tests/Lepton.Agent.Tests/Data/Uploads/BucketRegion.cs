using System.Security.Claims;
using System.Security.Cryptography;
using Lepton.Agent.Data;
using Lepton.Contracts;
using Lepton.Hosting;
using Lepton.Hosting.ObjectStores;
using Lepton.Model;
using Lepton.Tests.Shared;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Tests.Data.Uploads;

/// <summary>Real servers, each started once for a class of tests.</summary>
public sealed class BucketServers : IAsyncDisposable
{
    private readonly Dictionary<BucketServer, TestBucket> _started = [];

    public async ValueTask DisposeAsync()
    {
        foreach (var bucket in _started.Values) await bucket.DisposeAsync();
    }

    internal async Task<BucketRegion> Region(BucketServer kind = BucketServer.Minio)
    {
        if (TestBucket.Missing(kind) is { } reason) Assert.Skip(reason);
        if (!_started.ContainsKey(kind)) _started[kind] = await TestBucket.Start(kind, cachesFolders: true);
        return await BucketRegion.Start(_started[kind]);
    }
}

/// <summary>The data endpoints of a region with its artifacts in a bucket, and one task that publishes.</summary>
internal sealed class BucketRegion : IAsyncDisposable
{
    public static readonly RegionId East = new("us-east");
    public static readonly TenantId Nlp = new("nlp"), Vision = new("vision");
    public static readonly TaskId Main = new(new JobId(East, "job"), 0);

    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-uploads-").FullName;
    private readonly string _path = $"{Guid.NewGuid():N}/";
    private readonly MemoryRegionStore _rows = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly Uri _address = new($"http://127.0.0.1:{ReservedPorts.Next()}/");
    private readonly RegionData _agent;
    private WebApplication _app;

    private BucketRegion(TestBucket bucket)
    {
        (Bucket, _agent) = (bucket, new RegionData(East, _address));
        _app = NewSilo(bucket);
    }

    /// <summary>Sees each request to the silo, whose connection is cut if this returns false.</summary>
    public Func<HttpRequest, bool> Answers { get; set; } = _ => true;

    /// <summary>Replaces the silo by one that knows only what is stored.</summary>
    public async Task Restart()
    {
        await _app.StopAsync(Cancel);
        await _app.DisposeAsync();
        await (_app = NewSilo(Bucket)).StartAsync(Cancel);
    }

    private WebApplication NewSilo(TestBucket bucket)
    {
        StoreEntry[] stores =
        [
            bucket.Entry($"{_path}results/") with { Writable = true },
            bucket.Entry($"{_path}results/vision/") with { Writable = true, Teams = ["vision"] },
        ];
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls($"{_address}");
        builder.Services.AddSingleton(new RegionDirectory(East, []))
            .AddSingleton(_ => new StoreSet(stores, East.Value, TimeProvider.System))
            .AddSingleton<IRegionGateway>(new Gateway(this))
            .AddLeptonRegionStore(_rows)
            .AddLeptonArtifacts(new ArtifactOptions { Root = _folder })
            .AddLeptonLogs(new LogOptions { Root = _folder })
            .AddLeptonBuckets(bucket.Entry($"{_path}own/"));
        var app = builder.Build();
        app.Use((context, next) =>
        {
            if (!Answers(context.Request))
            {
                context.Abort();
                return Task.CompletedTask;
            }

            context.User = new ClaimsPrincipal(new ClaimsIdentity([new(ClaimTypes.Role, "machine")], "key"));
            return next();
        });
        app.MapLeptonData();
        return app;
    }

    public TestBucket Bucket { get; }

    public string Results => $"{Bucket.Prefix}{_path}results/";

    public RegionArtifacts Artifacts => Get<RegionArtifacts>();

    public IWritableStore Store => Get<RegionBuckets>().Own!.Store;

    public TaskRow Row { get; private set; } = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public static async Task<BucketRegion> Start(TestBucket bucket)
    {
        var region = new BucketRegion(bucket);
        await region._app.StartAsync(Cancel);
        await Task.WhenAll(region.Get<RegionBuckets>().All.Select(store => store.Check()));
        return region;
    }

    public T Get<T>()
        where T : notnull => _app.Services.GetRequiredService<T>();

    public IRegionData Agent(TenantId? team = null) => _agent.For(team ?? Nlp);

    public UploadClient Uploads(TenantId? team = null) => new(new(_http, _address) { Team = team ?? Nlp });

    public string NewFile(int size = (1 << 20) + 77)
    {
        var path = NewPath();
        File.WriteAllBytes(path, RandomNumberGenerator.GetBytes(size));
        return path;
    }

    public async Task<byte[]> Fetch(string sha256)
    {
        var path = NewPath();
        await _agent.Fetch(sha256, East, path, Cancel);
        return await File.ReadAllBytesAsync(path, Cancel);
    }

    /// <summary>The keys below a folder of this region's part of the bucket.</summary>
    public async Task<List<string>> Keys(string folder)
    {
        var prefix = Bucket.Entry(_path + folder).Root;
        return await Store.List(prefix, Cancel).Select(found => found.Uri[$"{prefix}".Length..]).ToListAsync(Cancel);
    }

    public async Task<byte[]> Read(string key)
    {
        await using var content = await Bucket.Open(_path + key);
        using var bytes = new MemoryStream();
        await content.CopyToAsync(bytes, Cancel);
        return bytes.ToArray();
    }

    /// <summary>Lets the task run in this attempt, which fences all before it.</summary>
    public async Task<AttemptId> Run(int attempt, string below = "run/")
    {
        var template = new TaskTemplate
        {
            Group = "main", Command = ["true"], Demand = new(new Capacity(1, 1)), OutputsTo = Results + below,
        };
        await Write(new TaskRow
        {
            Task = Main,
            Tenant = Nlp,
            Name = "main-0",
            Phase = TaskPhase.Leased,
            Attempt = attempt,
            Attempts = [new AttemptRecord(attempt, East, null, default, null)],
            SubmittedAt = default,
            Run = new RunSpec(Main, "job", Nlp, template, 0, null, template.Env, [], 0, default),
        });
        return new AttemptId(Main, attempt);
    }

    /// <summary>Ends the task, and does what its grain does when the job asks for its outputs.</summary>
    public async Task<Publication> Publish(params ArtifactRef[] outputs)
    {
        var (prefix, now) = (Row.Run!.Template.OutputsTo!, DateTimeOffset.UtcNow);
        var end = AttemptEnd.Bare(AttemptEndCause.Completed, "", now) with { Artifacts = [.. outputs] };
        var last = Row.Current! with { End = end };
        await Write(Row with { Phase = TaskPhase.Succeeded, EndedAt = now, Attempts = [last] });
        for (var left = 60; ; left--)
        {
            var reply = await Get<IOutputPublisher>().Publish(Row, prefix);
            if (reply is Busy && left > 0) continue;
            await Write(Row with { Publication = Assert.IsType<Publication>(reply) });
            return Row.Publication!;
        }
    }

    public Task Sweep(TimeSpan later = default) => Get<UploadSweep>().Run(DateTimeOffset.UtcNow + later, Cancel);

    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();
        _agent.Dispose();
        _http.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private string NewPath() => Path.Combine(_folder, $"{Guid.NewGuid():N}");

    private async Task Write(TaskRow row)
    {
        var before = await _rows.Read(row.Key, Cancel);
        await _rows.Write([new RowWrite(row.Key, before?.ETag ?? 0, new StoredMachine(Row = row, []))], Cancel);
    }

    private sealed class Gateway(BucketRegion region) : IRegionGateway
    {
        public Task<Reply> Ask(Address to, Message message, CancellationToken cancel) =>
            Task.FromResult<Reply>(new TaskDescription(region.Row));
    }
}
