using System.Net;
using System.Net.Http.Headers;
using Lepton.Contracts;
using Lepton.Model;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Lepton.Hosting.Tests;

/// <summary>What every blob store must do, by itself and below a region's endpoints and retention.</summary>
public abstract class BlobStoreContract : IDisposable
{
    private protected static readonly byte[] Content = Stores.Noise(300_000);
    private protected static readonly string Hash = Stores.Hash(Content);
    private protected static readonly TenantId Nlp = new("nlp");
    private protected static readonly TenantId Vision = new("vision");

    private readonly TempFolder _unused = new();
    private readonly FakeTimeProvider _time = new(Some.Noon);

    private protected static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private protected abstract IBlobStore Blobs { get; }

    public virtual void Dispose()
    {
        _unused.Dispose();
        GC.SuppressFinalize(this);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(150_001)]
    [InlineData(300_000)]
    public async Task Opens_the_range_from_an_offset(int offset)
    {
        await Put(Content);

        Assert.Equal(Content[offset..], await Stores.ReadAll((await Blobs.Open(Hash, offset, Cancel))!));
    }

    [Fact]
    public async Task Shows_nothing_of_an_upload_without_a_commit()
    {
        await using (var upload = Blobs.BeginPut())
        {
            await upload.Write(Content, Cancel);
            Assert.Empty(await Blobs.List(Cancel).ToList());
        }

        Assert.Null(await Blobs.Find(Hash, Cancel));
        Assert.Null(await Blobs.Open(Hash, 0, Cancel));
        Assert.False(await Blobs.Touch(Hash, Some.Noon, Cancel));
        Assert.False(await Blobs.Remove(Hash, Some.Noon, Cancel));
    }

    [Fact]
    public async Task Lists_each_blob_once_with_size_and_last_use_and_no_note()
    {
        await Put(Content);
        await Put(Content);
        await Put([]);
        await NoteAll();
        Assert.True(await Blobs.Touch(Hash, Some.Noon.AddHours(1), Cancel));

        BlobInfo[] expected = [new(Stores.Hash([]), 0, Some.Noon), new(Hash, Content.Length, Some.Noon.AddHours(1))];
        Assert.Equal(expected, (await Blobs.List(Cancel).ToList()).OrderBy(blob => blob.SizeBytes));
        Assert.Equal(expected[1], await Blobs.Find(Hash, Cancel));
    }

    [Fact]
    public async Task Removes_a_blob_with_its_notes_unless_it_was_used_since()
    {
        await Put(Content);
        await NoteAll();

        Assert.False(await Blobs.Remove(Hash, Some.Noon.AddSeconds(-1), Cancel));
        await Blobs.Notes.SweepUploaders(Cancel);
        Assert.True(await Blobs.Notes.HasUploader(Hash, "n01", Cancel));
        Assert.Equal([Hash], await Blobs.Notes.Checkpoints(Cancel).ToList());

        Assert.True(await Blobs.Remove(Hash, Some.Noon, Cancel));
        await Blobs.Notes.SweepUploaders(Cancel);
        Assert.Null(await Blobs.Find(Hash, Cancel));
        Assert.True((await Blobs.Notes.Regions(Hash, Cancel)).IsDefault);
        Assert.True((await Blobs.Notes.Teams(Hash, Cancel)).IsDefault);
        Assert.Empty(await Blobs.Notes.Checkpoints(Cancel).ToList());
        Assert.False(await Blobs.Notes.HasUploader(Hash, "n01", Cancel));
    }

    [Fact]
    public async Task Replaces_regions_before_the_blob_is_there_and_tells_none_from_no_note()
    {
        await Blobs.Notes.SetRegions(Hash, default, Cancel);
        await Blobs.Notes.SetRegions(Hash, [Some.Region], Cancel);
        Assert.Equal([Some.Region], await Blobs.Notes.Regions(Hash, Cancel));

        await Blobs.Notes.SetRegions(Hash, [], Cancel);
        Assert.True(await Blobs.Notes.Regions(Hash, Cancel) is { IsDefault: false, Length: 0 });

        await Blobs.Notes.SetRegions(Hash, default, Cancel);
        Assert.True((await Blobs.Notes.Regions(Hash, Cancel)).IsDefault);
    }

    [Fact]
    public async Task Loses_no_team_that_is_added_at_the_same_time()
    {
        await Blobs.Notes.AddTeams(Hash, [], Cancel);
        Assert.True(await Blobs.Notes.Teams(Hash, Cancel) is { IsDefault: false, Length: 0 });

        var teams = Enumerable.Range(0, 8).Select(i => new TenantId($"team-{i}")).ToList();
        await Parallel.ForEachAsync(teams, Cancel, (team, cancel) => Blobs.Notes.AddTeams(Hash, [team], cancel));

        Assert.Equal(teams, await Blobs.Notes.Teams(Hash, Cancel));
    }

    [Fact]
    public async Task Knows_which_node_uploaded_and_since_when_it_notes_that()
    {
        var (one, other) = (new NodeId(Some.Region, "n01"), new NodeId(Some.Region, "n02"));
        await new BroughtContent(Blobs, _time).Note(one, Hash);
        _time.Advance(TimeSpan.FromDays(1));

        var restarted = new BroughtContent(Blobs, _time);

        Assert.Equal(Some.Noon, restarted.Since);
        Assert.Equal((true, false), (await restarted.Has(one, Hash, Cancel), await restarted.Has(other, Hash, Cancel)));
    }

    [Fact]
    public async Task A_region_on_it_takes_serves_and_sweeps_artifacts()
    {
        await using var region = await StartRegion();
        using var http = new HttpClient(RegionHttp.NewHandler()) { Timeout = Timeout.InfiniteTimeSpan };
        var address = new Uri(new Uri(region.Urls.Single()), DataRoutes.ArtifactPath(Hash));
        using var body = new ByteArrayContent(Content);
        (await http.PutAsync(address, body, Cancel)).EnsureSuccessStatusCode();

        using var packed = new HttpRequestMessage(HttpMethod.Get, address);
        packed.Headers.Add("Accept-Encoding", "br");
        Assert.Equal(Content, await (await http.SendAsync(packed, Cancel)).Content.ReadAsByteArrayAsync(Cancel));
        using var part = new HttpRequestMessage(HttpMethod.Get, address);
        part.Headers.Range = new RangeHeaderValue(200_000, 200_009);
        var answer = await http.SendAsync(part, Cancel);
        Assert.Equal(Content[200_000..200_010], await answer.Content.ReadAsByteArrayAsync(Cancel));

        var retention = ActivatorUtilities.CreateInstance<RetentionService>(region.Services, new RetentionOptions());
        Assert.Equal(0, (await retention.Sweep(Cancel)).Artifacts);
        _time.Advance(TimeSpan.FromDays(8));
        Assert.Equal(1, (await retention.Sweep(Cancel)).Artifacts);
        Assert.Equal(HttpStatusCode.NotFound, (await http.GetAsync(address, Cancel)).StatusCode);
        Assert.Empty(Directory.EnumerateFileSystemEntries(_unused.Path));
    }

    [Fact]
    public async Task Artifacts_on_it_belong_to_the_teams_and_regions_of_all_their_owners()
    {
        var (regions, west) = (new RegionDirectory(Some.Region, []), new RegionId("eu-west"));
        using var artifacts = new RegionArtifacts(Blobs, new ArtifactOptions(), regions, _time);

        await artifacts.Put(new MemoryStream(Content), Hash, new([Some.Region], [Nlp]), Cancel);
        Assert.False(await artifacts.Has(Vision, Hash, Cancel));
        await artifacts.Put(new MemoryStream(Content), Hash, new([Some.Region, west], [Vision]), Cancel);

        Assert.Equal([Hash], await artifacts.Of(Vision, [Hash, Stores.Hash([1])], Cancel));
        Assert.Equal([west, Some.Region], await artifacts.Within(Hash, Cancel));
        Assert.Equal(Content, await artifacts.Peek(Hash, Content.Length, Cancel));
        Assert.Null(await artifacts.Peek(Hash, Content.Length - 1, Cancel));
        Assert.Equal(Content.Length, artifacts.TotalBytes);
    }

    private protected async Task Put(byte[] content)
    {
        await using var upload = Blobs.BeginPut();
        foreach (var piece in content.Chunk(100_000)) await upload.Write(piece, Cancel);
        await upload.Commit(Stores.Hash(content), Some.Noon);
    }

    private protected async Task NoteAll()
    {
        await Blobs.Notes.SetRegions(Hash, [Some.Region], Cancel);
        await Blobs.Notes.AddTeams(Hash, [Nlp], Cancel);
        await Blobs.Notes.MarkCheckpoint(Hash, Cancel);
        await Blobs.Notes.AddUploader(Hash, "n01", Cancel);
    }

    /// <summary>Wires a region as a silo does. Its data folder must stay empty.</summary>
    private async Task<WebApplication> StartRegion()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddSingleton(Blobs).AddSingleton<TimeProvider>(_time)
            .AddSingleton(new RegionDirectory(Some.Region, []))
            .AddSingleton<IRegionStore>(new MemoryRegionStore())
            .AddSingleton<ILogStore>(_ => throw new InvalidOperationException("This region keeps no logs."))
            .AddLeptonArtifacts(new ArtifactOptions { Root = _unused.Path });
        var app = builder.Build();
        app.MapLeptonData();
        await app.StartAsync(Cancel);
        return app;
    }
}
