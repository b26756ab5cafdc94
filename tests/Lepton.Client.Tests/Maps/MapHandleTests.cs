using System.Net;
using System.Text.Json;
using Lepton.Client.Tests.Http;
using Lepton.Client.Wire;
using Lepton.Fakes;

namespace Lepton.Client.Tests.Maps;

public sealed class MapHandleTests : IProgress<MapProgress>, IDisposable
{
    private const string Id = "us-east.01A";
    private const string Zero = "{\"index\":0,\"result\":\"a\"}\n", One = "{\"index\":1,\"result\":\"b\"}\n";
    private const string Two = "{\"index\":2,\"result\":\"c\"}\n", Wrong = "{\"index\":1,\"error\":\"odd\"}\n";

    private readonly ScriptedServer _server = new();
    private readonly List<int> _progress = [];
    private readonly MapHandle<string> _map;

    public MapHandleTests()
    {
        var time = new ImpatientTime();
        var lepton = new HttpLepton(new HttpClient(_server) { BaseAddress = new("http://127.0.0.1/") }, time);
        _map = new(lepton.Job(Id), null, new MapFunction<int, string>("f").Result) { Time = time };
    }

    [Fact]
    public async Task A_restart_and_a_broken_download_lose_and_double_nothing()
    {
        Page(done: 2, next: 2, ended: false, (0, 2)).Then(HttpStatusCode.OK, Zero + One[..9]);
        _server.ThenBreak(HttpRequestError.ConnectionError).Then(HttpStatusCode.OK, Zero + One);
        _server.ThenBreak(HttpRequestError.ConnectionError);
        Page(done: 2, next: 2, ended: false);
        Page(done: 3, next: 3, ended: true, (2, 1)).Then(HttpStatusCode.OK, Two);

        Assert.Equal(["a", "b", "c"], await _map.ResultsAsync(progress: this).ToListAsync());

        Assert.Equal([2, 3], _progress);
        Assert.Equal(3, _server.Asked.Count(ask => ask.Path.Contains("ordered=true&from=2")));
    }

    [Fact]
    public async Task Outcomes_come_as_they_were_finished_and_include_failures()
    {
        Page(done: 3, next: 2, ended: true, (2, 1), (0, 2))
            .Then(HttpStatusCode.OK, Two).Then(HttpStatusCode.OK, Zero + Wrong);

        var outcomes = await _map.OutcomesAsync(ordered: false).ToListAsync();

        Assert.Equal([new(2, "c", null), new(0, "a", null), new(1, null, "odd")], outcomes);
        Assert.DoesNotContain("ordered=true", _server.Asked[0].Path);
    }

    [Fact]
    public async Task Results_end_with_an_exception_at_a_failed_item()
    {
        Page(done: 3, next: 3, ended: true, (0, 3)).Then(HttpStatusCode.OK, Zero + Wrong + Two);
        await using var results = _map.ResultsAsync().GetAsyncEnumerator();

        Assert.True(await results.MoveNextAsync());
        var failed = await Assert.ThrowsAsync<MapItemException>(async () => await results.MoveNextAsync());

        Assert.Equal((1, "odd"), (failed.Index, failed.Error));
    }

    [Fact]
    public async Task A_map_that_ends_with_items_left_does_not_pass_for_complete()
    {
        var job = JsonSerializer.Serialize(FakeLepton.AJob(Id, "Cancelled"), LeptonJson.Default.JobDetail);
        Page(done: 1, next: 1, ended: true, (0, 1)).Then(HttpStatusCode.OK, Zero)
            .Then(HttpStatusCode.OK, job).Then(HttpStatusCode.OK, """{"items":[],"total":0,"truncated":false}""");

        var ended = await Assert.ThrowsAsync<JobFailedException>(async () => await _map.OutcomesAsync().ToListAsync());

        Assert.Equal("Cancelled", ended.Job.State);
    }

    void IProgress<MapProgress>.Report(MapProgress value) => _progress.Add(value.Succeeded);

    public void Dispose() => _server.Dispose();

    private ScriptedServer Page(int done, int next, bool ended, params (int First, int Count)[] ranges)
    {
        var page = new MapPage
        {
            Step = "f",
            Progress = new() { Total = 3, Succeeded = done, Failed = 0, Running = 0 },
            Ranges = [.. ranges.Select(range => new MapRange { First = range.First, Count = range.Count, Failed = 0 })],
            Next = next,
            Ended = ended,
        };
        return _server.Then(HttpStatusCode.OK, JsonSerializer.Serialize(page, LeptonJson.Default.MapPage));
    }
}
