using System.Collections.Concurrent;
using System.Security.Cryptography;
using Lepton.Agent.Data;
using Lepton.Agent.Tests.Kit;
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

namespace Lepton.Agent.Tests.Data;

/// <summary>A large file goes from a node of one region to a node of another, through real data endpoints.</summary>
[IntegrationTier]
public sealed class RangedTransferTests : IAsyncDisposable
{
    private const int Range = (int)RangeRoutes.RangeBytes;

    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-ranges-").FullName;
    private readonly RegionEndpoint _source = Endpoint("us-east"), _target = Endpoint("eu-west");
    private readonly Dictionary<RegionEndpoint, WebApplication> _silos = [];
    private readonly ConcurrentBag<string> _ranges = [];
    private Func<HttpContext, Task> _atSource = _ => Task.CompletedTask;
    private FetchProgress? _progress;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        foreach (var silo in _silos.Values) await silo.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task Ranges_reach_the_node_while_one_is_missing_and_a_restarted_silo_asks_only_for_that()
    {
        await Start(_source);
        await Start(_target);
        var file = await Put(4 * Range);
        var slow = $"bytes={Range}-{(2 * Range) - 1}";
        _atSource = http => Task.Delay(http.Request.Headers.Range == slow ? Timeout.Infinite : 0, http.RequestAborted);

        var fetch = Fetch(file);
        await Within.So(() => _progress?.Bytes == 3 * Range, "the other ranges");
        await _silos[_target].DisposeAsync();
        _atSource = _ => Task.CompletedTask;
        _ranges.Clear();
        await Start(_target);

        Assert.NotNull((await fetch).RemoteMegabitPerSecond);
        Assert.Equal([slow], _ranges.Distinct());
    }

    [Fact]
    public async Task A_broken_upload_continues_with_what_is_missing()
    {
        await Start(_source);
        var breaks = 1;
        _atSource = http => http.Request.Query["offset"] == $"{8 * Range}" && breaks-- > 0
            ? throw new IOException("The connection broke.")
            : Task.CompletedTask;

        var file = await Put(9 * Range);

        Assert.Equal((-1, file.SizeBytes), (breaks, ArtifactsOf(_source).MovedBytes));
    }

    [Fact]
    public async Task Ranges_that_compress_arrive_as_they_were()
    {
        await Start(_source);
        await Start(_target);

        await Fetch(await Put((8 * Range) + 5, isRandom: false));

        Assert.Equal(9, _ranges.Distinct().Count());
    }

    [Fact]
    public async Task A_damaged_file_is_kept_by_neither_silo_nor_node()
    {
        await Start(_source);
        await Start(_target);
        var file = await Put(3 * Range);
        var stored = Directory.GetFiles(_folder, $"*{file.Sha256[8..]}", SearchOption.AllDirectories).Single();
        await File.WriteAllBytesAsync(stored, new byte[file.SizeBytes], Cancel);

        await Assert.ThrowsAsync<WrongContentException>(() => Fetch(file));

        Assert.Equal(0, ArtifactsOf(_target).TotalBytes);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Between_buckets_no_silo_carries_a_byte_unless_the_link_is_capped(bool isCapped)
    {
        if (TestBucket.Missing(BucketServer.Minio) is { } reason) Assert.Skip(reason);
        await using var bucket = await TestBucket.Start(BucketServer.Minio);
        await Start(_source, bucket.Entry("east/"), isCapped ? new() { ["eu-west"] = 10_000 } : []);
        await Start(_target, bucket.Entry("west/"));

        await Fetch(await Put(3 * Range));

        Assert.Equal(isCapped, ArtifactsOf(_source).MovedBytes + ArtifactsOf(_target).MovedBytes > 0);
    }

    [Fact]
    public void A_cap_counts_the_bytes_of_all_connections()
    {
        var limit = new LinkLimit(megabitPerSecond: 8, new StoppedClock());

        Assert.Equal([1, 2, 3], Enumerable.Range(0, 3).Select(_ => limit.Take(1_000_000).TotalSeconds));
    }

    private static RegionEndpoint Endpoint(string name) =>
        new(new(name), "", new Uri($"http://127.0.0.1:{ReservedPorts.Next()}/"));

    private RegionArtifacts ArtifactsOf(RegionEndpoint region) =>
        _silos[region].Services.GetRequiredService<RegionArtifacts>();

    private async Task<ArtifactRef> Put(int size, bool isRandom = true)
    {
        var path = Path.Combine(_folder, "saved");
        await File.WriteAllBytesAsync(path, isRandom ? RandomNumberGenerator.GetBytes(size) : new byte[size], Cancel);
        using var node = new RegionData(_source.Region, _source.Http);
        return await node.Put("weights", path, null, Cancel);
    }

    private async Task<TransferMeter> Fetch(ArtifactRef file)
    {
        var path = Path.Combine(_folder, "restored");
        using var node = new RegionData(_target.Region, _target.Http);
        var meter = new TransferMeter(TransferKind.CheckpointDownload, TimeProvider.System, now => _progress = now);
        await meter.Run(
            [file], _ => file.SizeBytes, (_, one, c) => node.For(one).Fetch(file.Sha256, file.Region, path, c), Cancel);
        var saved = await File.ReadAllBytesAsync(Path.Combine(_folder, "saved"), Cancel);
        Assert.True((await File.ReadAllBytesAsync(path, Cancel)).SequenceEqual(saved));
        return meter;
    }

    private async Task Start(RegionEndpoint region, StoreEntry? bucket = null, Dictionary<string, double>? caps = null)
    {
        var (root, builder) = (Path.Combine(_folder, region.Region.Value), WebApplication.CreateSlimBuilder());
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls($"{region.Http}");
        builder.Services.AddSingleton(new RegionDirectory(region.Region, [_source, _target]))
            .AddSingleton(_ => new StoreSet([], region.Region.Value, TimeProvider.System))
            .AddLeptonRegionStore(new MemoryRegionStore())
            .AddLeptonArtifacts(new ArtifactOptions { Root = root, LinkLimits = caps ?? [] })
            .AddLeptonLogs(new LogOptions { Root = root })
            .AddLeptonBuckets(bucket);
        var silo = _silos[region] = builder.Build();
        silo.Use(async (http, next) =>
        {
            if (region == _source && http.Request.Headers.Range is [{ } range]) _ranges.Add(range);
            if (region == _source) await _atSource(http);
            await next();
        });
        silo.MapLeptonData();
        await silo.StartAsync(Cancel);
        await Task.WhenAll(silo.Services.GetRequiredService<RegionBuckets>().All.Select(store => store.Check()));
    }

    private sealed class StoppedClock : TimeProvider
    {
        public override long GetTimestamp() => 0;
    }
}
