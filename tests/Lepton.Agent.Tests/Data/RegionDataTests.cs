using System.Net;
using System.Net.Sockets;
using System.Security.Claims;
using Lepton.Agent.Data;
using Lepton.Contracts;
using Lepton.Hosting;
using Lepton.Model;
using Lepton.Tests.Shared;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Tests.Data;

/// <summary>The agent against the real data endpoints of two regions.</summary>
public sealed class RegionDataTests : IAsyncLifetime
{
    private static readonly RegionId s_east = new("us-east");
    private static readonly RegionId s_west = new("eu-west");

    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-data-").FullName;
    private readonly List<IAsyncDisposable> _apps = [];
    private RegionDirectory _regions = null!;
    private long _receivedBytes;
    private bool _isSignedIn;
    private RegionData _east = null!;
    private RegionData _west = null!;

    public async ValueTask InitializeAsync()
    {
        RegionEndpoint[] endpoints = [new(s_east, "", new Uri($"http://127.0.0.1:{ReservedPorts.Next()}/")), new(s_west, "", new Uri($"http://127.0.0.1:{ReservedPorts.Next()}/"))];
        foreach (var endpoint in endpoints) await Host(endpoint, new RegionDirectory(endpoint.Region, endpoints));
        _regions = new RegionDirectory(s_east, endpoints);
        _east = new RegionData(s_east, endpoints[0].Http);
        _west = new RegionData(s_west, endpoints[1].Http);
    }

    public async ValueTask DisposeAsync()
    {
        _east.Dispose();
        _west.Dispose();
        foreach (var app in _apps) await app.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task A_file_that_is_sent_while_it_is_hashed_keeps_its_team_and_residency()
    {
        _isSignedIn = true;
        var (path, cancel) = (Path.Combine(_folder, "huge"), TestContext.Current.CancellationToken);
        await File.WriteAllBytesAsync(path, [1, 2, 3], cancel);
        await using var file = File.OpenRead(path);
        using var http = RegionHttp.NewClient(TimeSpan.FromMinutes(1));
        var region = new RegionDataClient(http, _regions.Of(s_east).Http) { Team = new TenantId("nlp") };

        var kept = await new LargeFileSender(region, [s_east]).ToSilo(file, 3, isPacked: false, cancel);

        Assert.True(await region.HasArtifact(kept!.Sha256, [s_east], cancel));
        Assert.False(await region.HasArtifact(kept.Sha256, [s_west], cancel));
        Assert.Empty(await region.ArtifactsOf(new TenantId("vision"), [kept.Sha256], cancel));
    }

    [Fact]
    public async Task A_file_is_found_though_it_lies_in_another_region_than_was_said()
    {
        var (file, copy) = (Path.Combine(_folder, "sent"), Path.Combine(_folder, "fetched"));
        await File.WriteAllTextAsync(file, "a table");
        var sent = await _east.Put("table", file, null, TestContext.Current.CancellationToken);

        await _west.Fetch(sent.Sha256, s_west, copy, TestContext.Current.CancellationToken);

        Assert.Equal("a table", await File.ReadAllTextAsync(copy));
    }

    [Fact]
    public async Task An_answer_that_breaks_off_counts_as_the_silence_of_the_region()
    {
        var cancel = TestContext.Current.CancellationToken;
        using var region = new TcpListener(IPAddress.Loopback, 0);
        region.Start();
        using var data = new RegionData(s_east, new Uri($"http://{region.LocalEndpoint}/"));
        var fetch = data.Fetch(new string('0', 64), s_east, Path.Combine(_folder, "half"), cancel);
        using var agent = await region.AcceptTcpClientAsync(cancel);

        await agent.GetStream().WriteAsync("HTTP/1.1 200 OK\r\nContent-Length: 8\r\n\r\nhalf"u8.ToArray(), cancel);
        agent.Client.Shutdown(SocketShutdown.Send);

        var cut = await Assert.ThrowsAsync<StoreUnavailableException>(() => fetch);
        Assert.Contains("broke off", cut.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task What_one_region_keeps_the_agent_of_another_can_fetch_through_its_own()
    {
        var file = Path.Combine(_folder, "model.bin");
        await File.WriteAllTextAsync(file, "a model");

        var kept = await _west.Put("model.bin", file, null, CancellationToken.None);
        await _east.Fetch(kept.Sha256, kept.Region, Path.Combine(_folder, "fetched"), CancellationToken.None);

        Assert.Equal(new ArtifactRef("model.bin", s_west, kept.Sha256, 7), kept);
        Assert.Equal("a model", await File.ReadAllTextAsync(Path.Combine(_folder, "fetched")));
    }

    [Fact]
    public async Task What_nobody_has_is_told_apart_from_a_region_that_is_away()
    {
        var path = Path.Combine(_folder, "fetched");
        using var nobody = new RegionData(s_east, new Uri($"http://127.0.0.1:{ReservedPorts.Next()}/"));

        await Assert.ThrowsAsync<FileNotFoundException>(() => _east.Fetch(new string('0', 64), s_west, path, CancellationToken.None));
        await Assert.ThrowsAsync<FileNotFoundException>(() => _east.Fetch(new string('0', 64), s_east, path, CancellationToken.None));
        await Assert.ThrowsAsync<InvalidDataException>(() => _east.Fetch(new string('0', 64), new RegionId("mars"), path, CancellationToken.None));
        await Assert.ThrowsAsync<StoreUnavailableException>(() => nobody.Fetch(new string('0', 64), s_west, path, CancellationToken.None));
        Assert.False(File.Exists(path));
    }

    [Fact]
    public async Task A_file_that_grows_is_kept_as_it_was_when_it_was_read()
    {
        var path = Path.Combine(_folder, "growing");
        await File.WriteAllBytesAsync(path, new byte[8 << 20]);
        using var over = new CancellationTokenSource();
        var writing = Task.Run(() =>
        {
            // With a lock, as some formats take one.
            using var file = new FileStream(path, FileMode.Append, FileAccess.Write, FileShare.None);
            while (!over.IsCancellationRequested) file.Write(new byte[4096]);
        });

        var kept = await _east.Put("growing", path, null, CancellationToken.None);
        await over.CancelAsync();
        await writing;

        await _east.Fetch(kept.Sha256, kept.Region, Path.Combine(_folder, "fetched"), CancellationToken.None);
        Assert.Equal(kept.SizeBytes, new FileInfo(Path.Combine(_folder, "fetched")).Length);
        Assert.InRange(kept.SizeBytes, 8 << 20, new FileInfo(path).Length);
    }

    [Fact]
    public async Task What_the_region_has_is_not_sent_again_and_the_rest_is_packed()
    {
        var path = Path.Combine(_folder, "text");
        await File.WriteAllTextAsync(path, string.Concat(Enumerable.Repeat("the same line again\n", 100_000)));
        var within = new Residency(["us-*"], [s_east]);

        var kept = await _east.Put("text", path, within, CancellationToken.None);
        Assert.InRange(_receivedBytes, 1, kept.SizeBytes / 20);
        var before = _receivedBytes;
        Assert.Equal(kept, await _east.Put("text", path, within, CancellationToken.None));
        Assert.Equal(before, _receivedBytes);

        Assert.True(await _east.Has(kept.Sha256, within, CancellationToken.None));
        Assert.False(await _east.Has(kept.Sha256, null, CancellationToken.None));       // not for any job
        await _east.Put("text", path, null, CancellationToken.None);
        Assert.True(await _east.Has(kept.Sha256, null, CancellationToken.None));
        await _east.Fetch(kept.Sha256, kept.Region, Path.Combine(_folder, "fetched"), CancellationToken.None);
        Assert.Equal(await File.ReadAllTextAsync(path), await File.ReadAllTextAsync(Path.Combine(_folder, "fetched")));
    }

    [Fact]
    public async Task Where_callers_sign_in_a_file_belongs_to_the_teams_that_left_it()
    {
        _isSignedIn = true;
        var path = Path.Combine(_folder, "model.bin");
        await File.WriteAllBytesAsync(path, new byte[100_000]);          // large enough to be asked for first
        var (nlp, vision) = (new TenantId("nlp"), new TenantId("vision"));
        var kept = await _east.For(nlp).Put("model.bin", path, null, CancellationToken.None);
        var index = await _east.For(nlp).PutCheckpoint([1, 2, 3], null, CancellationToken.None);
        foreach (var sha256 in (string[])[kept.Sha256, index.Sha256])
        {
            Assert.True(await _east.For(nlp).Has(sha256, null, CancellationToken.None));
            Assert.False(await _east.For(vision).Has(sha256, null, CancellationToken.None));
        }

        // A copy of it in another region is theirs as well, and of nobody else.
        await _west.Fetch(kept.Sha256, kept.Region, Path.Combine(_folder, "fetched"), CancellationToken.None);
        Assert.True(await _west.For(nlp).Has(kept.Sha256, null, CancellationToken.None));
        Assert.False(await _west.For(vision).Has(kept.Sha256, null, CancellationToken.None));

        await _east.For(vision).Put("same.bin", path, null, CancellationToken.None);
        Assert.True(await _east.For(vision).Has(kept.Sha256, null, CancellationToken.None));
        Assert.True(await _east.For(nlp).Has(kept.Sha256, null, CancellationToken.None));
    }

    [Fact]
    public async Task Logs_arrive_and_end()
    {
        var attempt = new AttemptId(new TaskId(new JobId(s_east, "J"), 3), 2);

        Assert.Equal(0, await _east.LogLength(attempt, CancellationToken.None));
        Assert.Equal(5, await _east.AppendLog(attempt, 0, "hello"u8.ToArray(), false, CancellationToken.None));
        Assert.Equal(7, await _east.AppendLog(attempt, 3, "lo u"u8.ToArray(), false, CancellationToken.None));
        await _east.CompleteLog(attempt, CancellationToken.None);

        Assert.Equal(7, await _east.LogLength(attempt, CancellationToken.None));
        using var http = new HttpClient();
        var chunk = await new RegionDataClient(http, _regions.Of(s_east).Http).Read(attempt, 0, 100, CancellationToken.None);
        Assert.Equal("hello u"u8.ToArray(), chunk.Bytes.ToArray());
        Assert.True(chunk.Extent.Complete);
    }

    [Fact]
    public async Task A_proxy_for_everybody_stands_neither_between_agent_and_region_nor_between_regions()
    {
        var ports = new[] { s_east, s_west }.Select(r => _regions.Of(r).Http.Port).ToHashSet();
        var before = HttpClient.DefaultProxy;
        HttpClient.DefaultProxy = new DeadProxy(ports);
        try
        {
            var file = Path.Combine(_folder, "model.bin");
            await File.WriteAllTextAsync(file, "a model");
            using var east = new RegionData(s_east, _regions.Of(s_east).Http);
            using var west = new RegionData(s_west, _regions.Of(s_west).Http);

            var kept = await west.Put("model.bin", file, null, CancellationToken.None);
            await east.Fetch(kept.Sha256, kept.Region, Path.Combine(_folder, "fetched"), CancellationToken.None);
            Assert.Equal(5, await east.AppendLog(new AttemptId(new TaskId(new JobId(s_east, "P"), 0), 1), 0, "hello"u8.ToArray(), false, CancellationToken.None));
        }
        finally
        {
            HttpClient.DefaultProxy = before;
        }
    }

    private async Task Host(RegionEndpoint endpoint, RegionDirectory regions)
    {
        var root = Directory.CreateDirectory(Path.Combine(_folder, endpoint.Region.Value)).FullName;
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls(endpoint.Http.ToString());
        var options = new ArtifactOptions { Root = root };
        builder.Services.AddSingleton<IArtifactStore>(_ => new FileArtifactStore(options, regions, new HttpArtifactFetcher(options, TimeProvider.System), TimeProvider.System));
        builder.Services.AddSingleton<ILogStore>(_ => new FileLogStore(new LogOptions { Root = root }));
        var app = builder.Build();
        app.Use(async (context, next) =>
        {
            var counted = new CountedStream(context.Request.Body, read => Interlocked.Add(ref _receivedBytes, read));
            context.Request.Body = counted;
            if (_isSignedIn) context.User = new ClaimsPrincipal(new ClaimsIdentity([new(ClaimTypes.Role, "machine")], "key"));
            await next();
        });
        app.MapLeptonData();
        await app.StartAsync();
        _apps.Add(app);
    }

    /// <summary>What <c>http_proxy</c> makes of .NET, but for the ports of one test only: others run beside it.</summary>
    private sealed class DeadProxy(HashSet<int> ports) : IWebProxy
    {
        private readonly Uri _address = new($"http://127.0.0.1:{ReservedPorts.Next()}/");

        public ICredentials? Credentials { get; set; }

        public Uri? GetProxy(Uri destination) => IsBypassed(destination) ? null : _address;

        public bool IsBypassed(Uri host) => !ports.Contains(host.Port);
    }

    /// <summary>Tells how much was read of what came over the wire.</summary>
    private sealed class CountedStream(Stream inner, Action<int> read) : MemoryStream
    {
        public override async ValueTask<int> ReadAsync(
            Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            var count = await inner.ReadAsync(buffer, cancellationToken);
            read(count);
            return count;
        }

        public override Task<int> ReadAsync(
            byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
            ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();
    }
}
