using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Lepton.Client.Wire;

namespace Lepton.Server.Watching;

/// <summary>Tells the board what a region is like, until it is cancelled.</summary>
internal delegate Task RegionFeed(WatchBoard board, CancellationToken cancel);

/// <summary>
/// What all who watch the same thing are told: written once for all of them, joined once a second. Its feeds run only
/// while somebody watches, and a little longer, so that whoever comes back goes on where he was.
/// </summary>
#pragma warning disable CA1001 // What runs is disposed when nobody watches any more.
internal sealed class WatchBoard(IReadOnlyList<RegionFeed> feeds, TimeProvider time)
#pragma warning restore CA1001
{
    /// <summary>Messages that a reader may be behind; then it is told everything anew.</summary>
    private const int Kept = 60;

    private static readonly TimeSpan s_every = TimeSpan.FromSeconds(1);

    /// <summary>A silent link is told to live so often.</summary>
    private static readonly TimeSpan s_signOfLife = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan s_linger = TimeSpan.FromSeconds(10);

    /// <summary>The first picture waits so long for regions that do not answer at once.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly Queue<Told> _told = new();
    private WatchPicture _picture = new();
    private TaskCompletionSource _news = New();
    private TaskCompletionSource _ready = New();
    private CancellationTokenSource? _running;
    private (long Number, WatchMessage Message)? _whole;
    private string _run = "";
    private long _number;
    private int _viewers;
    private int _silent;

    /// <summary>How many watch now.</summary>
    public int Viewers => _viewers;

    /// <param name="after">Id of the last message that the reader has.</param>
    /// <param name="withTasks">Tell tasks by their ids; else only that some have changed.</param>
    public async IAsyncEnumerable<WatchMessage> Watch(
        string? after, bool withTasks, [EnumeratorCancellation] CancellationToken cancel)
    {
        Enter();
        try
        {
            await Task.WhenAny(_ready.Task, Task.Delay(s_patience, time, cancel));
            cancel.ThrowIfCancellationRequested();
            var at = NumberOf(after) ?? -1;
            while (true)
            {
                Task news;
                WatchMessage[] next;
                lock (_gate)
                {
                    news = _news.Task;
                    var oldest = _number - _told.Count;
                    next = at < oldest || at > _number ? [Whole()] : [.. _told.Skip((int)(at - oldest)).Select(t => withTasks ? t.All : t.WithoutTasks)];
                    at = _number;
                }

                foreach (var message in next) yield return message;
                if (next.Length == 0 && !await Comes(news, cancel)) yield return WatchMessage.Alive;
            }
        }
        finally
        {
            Leave();
        }
    }

    /// <summary>A region tells all of itself.</summary>
    public void Take(string region, WatchSnapshot whole) => Change(picture =>
    {
        picture.Take(region, whole);
        if (!picture.KeepQueues(region, whole.Queues)) return;

        // A delta cannot remove a queue, so each reader gets a snapshot next.
        _told.Clear();
        _number++;
    });

    public void Take(WatchDelta change) => Change(picture => picture.Take(change));

    public RegionDetail? Find(string region)
    {
        lock (_gate) return _picture.Find(region);
    }

    /// <summary>A region was heard, or is known not to answer: the first picture need not wait for it.</summary>
    public void Heard()
    {
        if (Interlocked.Decrement(ref _silent) == 0) _ready.TrySetResult();
    }

    private void Change(Action<WatchPicture> change)
    {
        lock (_gate) change(_picture);
    }

    private void Enter()
    {
        lock (_gate)
        {
            if (_viewers++ > 0 || _running is not null) return;
            _running = new CancellationTokenSource();
            (_picture, _news, _ready, _whole) = (new WatchPicture(), New(), New(), null);
            (_run, _number, _silent) = (time.GetUtcNow().UtcTicks.ToString("x", CultureInfo.InvariantCulture), 0, feeds.Count);
            _told.Clear();
            BackgroundTask.Observe(Run(_running.Token));
        }
    }

    private void Leave()
    {
        lock (_gate)
        {
            if (--_viewers == 0) BackgroundTask.Observe(StopUnlessWatched(_running!));
        }
    }

    private async Task StopUnlessWatched(CancellationTokenSource running)
    {
        await Task.Delay(s_linger, time);
        lock (_gate)
        {
            if (_viewers > 0 || _running != running) return;
            _running = null;
        }

        await running.CancelAsync();
        running.Dispose();
    }

    private async Task Run(CancellationToken cancel)
    {
        var all = feeds.Select(feed => Task.Run(() => feed(this, cancel), cancel)).ToList();
        foreach (var feed in all) BackgroundTask.Observe(feed);
        using var timer = new PeriodicTimer(s_every, time);
        try
        {
            while (await timer.WaitForNextTickAsync(cancel)) Tell();
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(all).ContinueWith(static _ => { }, TaskScheduler.Default);
        }
    }

    private void Tell()
    {
        lock (_gate)
        {
            if (!_picture.HasChanged) return;
            _told.Enqueue(new Told(IdOf(++_number), _picture.TakeChanges(time.GetUtcNow())));
            if (_told.Count > Kept) _told.Dequeue();
            _news.SetResult();
            _news = New();
        }
    }

    private WatchMessage Whole()
    {
        if (_whole is { } known && known.Number == _number && !_picture.HasChanged) return known.Message;
        var json = JsonSerializer.SerializeToUtf8Bytes(_picture.Whole(time.GetUtcNow()), LeptonJson.Default.WatchSnapshot);
        var message = new WatchMessage(IdOf(_number), WatchMessage.Snapshot, json);
        _whole = (_number, message);
        return message;
    }

    /// <returns>False: nothing came for a while.</returns>
    private async Task<bool> Comes(Task news, CancellationToken cancel)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var came = await Task.WhenAny(news, Task.Delay(s_signOfLife, time, over.Token)) == news;
        await over.CancelAsync();
        cancel.ThrowIfCancellationRequested();
        return came;
    }

    private string IdOf(long number) => string.Create(CultureInfo.InvariantCulture, $"{_run}-{number}");

    /// <summary>Null: it was given by another run, which counted otherwise.</summary>
    private long? NumberOf(string? id) =>
        id is not null && id.StartsWith(_run + "-", StringComparison.Ordinal)
        && long.TryParse(id.AsSpan(_run.Length + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : null;

    private static TaskCompletionSource New() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>A message, written when it is first read.</summary>
    private sealed class Told(string id, WatchDelta delta)
    {
        private readonly Lazy<WatchMessage> _all = new(() => Message(id, delta));
        private readonly Lazy<WatchMessage> _without = new(() => Message(id, delta with { Tasks = null, MoreTasks = delta.Tasks is null ? delta.MoreTasks : true }));

        public WatchMessage All => _all.Value;

        public WatchMessage WithoutTasks => _without.Value;

        private static WatchMessage Message(string id, WatchDelta delta) =>
            new(id, WatchMessage.Delta, JsonSerializer.SerializeToUtf8Bytes(delta, LeptonJson.Default.WatchDelta));
    }
}
