using System.Collections.Immutable;
using System.Text.Json;
using Lepton.Client.Wire;
using Lepton.Server.Watching;
using Microsoft.Extensions.Time.Testing;

namespace Lepton.Server.Tests.Watching;

/// <summary>One region told to many readers.</summary>
public sealed class WatchBoardTests
{
    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2026, 11, 23, 12, 0, 0, TimeSpan.Zero));
    private readonly WatchBoard _board;
    private int _feeds;

    public WatchBoardTests() => _board = new WatchBoard([Feed], _time);

    private async Task Feed(WatchBoard board, CancellationToken cancel)
    {
        Interlocked.Increment(ref _feeds);
        board.Take("us-east", new WatchSnapshot { At = _time.GetUtcNow(), Regions = [Region("Ready")], Nodes = [], Queues = [], Loads = ImmutableSortedDictionary<string, string>.Empty });
        board.Heard();
        await Task.Delay(Timeout.Infinite, cancel).ContinueWith(static _ => { }, TaskScheduler.Default);
        Interlocked.Decrement(ref _feeds);
    }

    private static RegionDetail Region(string state) => new() { Region = "us-east", State = state, Here = true };

    private void Tell(string state) => _board.Take(new WatchDelta { At = _time.GetUtcNow(), Regions = [Region(state)] });

    /// <summary>Time stands still, so the board does not lose patience with a feed that has yet to run.</summary>
    private static async Task<WatchMessage> First(IAsyncEnumerator<WatchMessage> reader)
    {
        Assert.True(await reader.MoveNextAsync().AsTask().WaitAsync(TimeSpan.FromSeconds(60)));
        return reader.Current;
    }

    /// <summary>Time goes on until the reader has its next message.</summary>
    private async Task<WatchMessage> Next(IAsyncEnumerator<WatchMessage> reader)
    {
        var next = reader.MoveNextAsync().AsTask();
        while (!next.IsCompleted)
        {
            _time.Advance(TimeSpan.FromMilliseconds(100));
            await Task.Delay(1);
        }

        Assert.True(await next);
        return reader.Current;
    }

    private static string StateIn(WatchMessage delta) => JsonSerializer.Deserialize(delta.Json.Span, LeptonJson.Default.WatchDelta)!.Regions!.Value[0].State;

    [Fact]
    public async Task A_removed_queue_disappears_for_a_reader_that_is_connected()
    {
        await using var reader = _board.Watch(null, true, CancellationToken.None).GetAsyncEnumerator();
        var whole = SnapshotIn(await First(reader));
        _board.Take("eu-west", whole with { Queues = [Queue("eu-west", "old")] });
        _board.Take("us-east", whole with { Queues = [Queue("us-east", "kept"), Queue("us-east", "old")] });

        _board.Take("us-east", whole with { Queues = [Queue("us-east", "kept")] });

        var next = await Next(reader);
        Assert.Equal(WatchMessage.Snapshot, next.Kind);
        Assert.Equal(["eu-west old", "us-east kept"], SnapshotIn(next).Queues.Select(q => $"{q.Region} {q.Name}"));

        static WatchSnapshot SnapshotIn(WatchMessage message) =>
            JsonSerializer.Deserialize(message.Json.Span, LeptonJson.Default.WatchSnapshot)!;
        static QueueDetail Queue(string region, string name) =>
            new() { Region = region, Name = name, Weight = 1, Share = 0, Waiting = 0, Amounts = [] };
    }

    [Fact]
    public async Task Whoever_comes_back_goes_on_where_he_was()
    {
        await using var first = _board.Watch(null, true, CancellationToken.None).GetAsyncEnumerator();
        Assert.Equal(WatchMessage.Snapshot, (await First(first)).Kind);
        Tell("NoNodes");
        WatchMessage seen;
        do seen = await Next(first);
        while (seen.Kind != WatchMessage.Delta || StateIn(seen) != "NoNodes");
        Tell("Ready");

        await using var second = _board.Watch(seen.Id, true, CancellationToken.None).GetAsyncEnumerator();
        WatchMessage next;
        do next = await Next(second);
        while (next.Kind == WatchMessage.Alive.Kind);
        Assert.Equal((WatchMessage.Delta, "Ready"), (next.Kind, StateIn(next)));
        await using var stranger = _board.Watch("0-7", true, CancellationToken.None).GetAsyncEnumerator();
        Assert.Equal(WatchMessage.Snapshot, (await First(stranger)).Kind);
        Assert.Equal((3, 1), (_board.Viewers, _feeds));
    }

    [Fact]
    public async Task Nothing_works_when_nobody_looks()
    {
        Assert.Equal(0, _feeds);
        await using (var reader = _board.Watch(null, true, CancellationToken.None).GetAsyncEnumerator())
        {
            await First(reader);
        }

        Assert.Equal((0, 1), (_board.Viewers, _feeds));
        while (Volatile.Read(ref _feeds) > 0)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            await Task.Delay(1);
        }
    }

    [Fact]
    public async Task A_silent_link_says_that_it_lives()
    {
        await using var reader = _board.Watch(null, true, CancellationToken.None).GetAsyncEnumerator();
        await First(reader);
        WatchMessage seen;
        do seen = await Next(reader);
        while (seen.Kind == WatchMessage.Delta);
        Assert.Equal(WatchMessage.Alive.Kind, seen.Kind);
    }
}
