using System.Buffers;
using System.Text;
using Lepton.Agent.Attempts;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Agent.Maps;

/// <summary>Writes requests to a worker's program and reads its answers, each on a thread of its own.</summary>
/// <param name="objects">Null unless the items are objects.</param>
internal sealed class MapChannel(
    MapSpec map,
    int attempt,
    IMapItems items,
    MapObjects? objects,
    MapPipes pipes,
    AttemptFolder folder,
    TimeProvider clock) : IDisposable
{
    private const int ItemsPerWrite = 256, ObjectsPerWrite = 16, BytesPerWrite = 1 << 16, StartKept = 24;

    private readonly ItemWindow _window = new(map, attempt, clock);
    private readonly SemaphoreSlim _news = new(0);
    private readonly CancellationTokenSource _closing = new();
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _writing = Task.CompletedTask, _reading = Task.CompletedTask;
    private FileStream? _requests;
    private byte[]? _start;
    private long _quietSince;
    private long _waitedTicks;
    private bool _isFetching;

    /// <summary>Completes when the program has opened its requests.</summary>
    public Task Ready => _ready.Task;

    public bool HasAnswered { get; private set; }

    /// <summary>What ended the channel before its time: a wrong answer, or an object that cannot be fetched.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>The failure is an item that no worker can read.</summary>
    public bool IsUnreadable { get; private set; }

    /// <summary>How long a request has been open without any answer.</summary>
    public TimeSpan Silence =>
        Use(window => window.AwaitsAnswer && !_isFetching ? clock.GetElapsedTime(_quietSince) : TimeSpan.Zero);

    public void Start() => (_writing, _reading) = (OnThread(Write), OnThread(Read));

    /// <summary>Returns when a lease is answered or the channel has failed, or after the time.</summary>
    public Task AwaitNews(TimeSpan limit, CancellationToken cancel) => _news.WaitAsync(limit, cancel);

    /// <summary>How long it has loaded items, or only waited for retries, since the last call.</summary>
    public TimeSpan TakeWaited() => TimeSpan.FromTicks(Interlocked.Exchange(ref _waitedTicks, 0));

    public void RestartSilence() => Use(_ => _quietSince = clock.GetTimestamp());

    /// <summary>Runs under the window's lock. The writer looks for new requests afterwards.</summary>
    public T Use<T>(Func<ItemWindow, T> action)
    {
        lock (_window)
        {
            Monitor.Pulse(_window);
            return action(_window);
        }
    }

    /// <summary>Ends the requests, so that the program reads the end of its input.</summary>
    public async Task Close()
    {
        await StopWriting();
        if (_requests is not null) await _requests.DisposeAsync();
    }

    /// <summary>Reads the last answers of a program that has ended. Returns whether it had read any request.</summary>
    public async Task<bool> Drain()
    {
        await StopWriting();
        await Unblocked(_reading);
        return HasAnswered || (_start is not null && _requests!.CanWrite && !pipes.IsUnread(_requests, _start));
    }

    public void Dispose()
    {
        _requests?.Dispose();
        _news.Dispose();
        _closing.Dispose();
    }

    private async Task StopWriting()
    {
        await _closing.CancelAsync();
        Use(static _ => true);
        await Unblocked(_writing);
    }

    /// <summary>The thread may not have begun to wait for its pipe yet.</summary>
    private async Task Unblocked(Task thread)
    {
        while (!await TaskWait.EndsWithin(thread, TimeSpan.FromMilliseconds(10))) pipes.Unblock();
    }

    private Task OnThread(Action loop) => Task.Factory.StartNew(
        () =>
        {
            try
            {
                loop();
            }
            catch (Exception failure) when (failure is IOException or InvalidDataException
                or StoreUnavailableException or UnauthorizedAccessException or InvalidOperationException)
            {
                Failure ??= failure;
                _news.Release();
            }
            catch (OperationCanceledException) when (_closing.IsCancellationRequested)
            {
                // The fetch of objects was given up.
            }
        },
        CancellationToken.None,
        TaskCreationOptions.LongRunning,
        TaskScheduler.Default);

    private void Write()
    {
        _requests = pipes.OpenRequests();
        _ready.SetResult();
        var lines = new ArrayBufferWriter<byte>(BytesPerWrite);
        while (NextRequests() is [_, ..] requests)
        {
            var fetched = Fetch(requests);
            foreach (var request in requests)
            {
                var indexes = Enumerable.Range(request.First, request.Count);
                if (fetched is not null && indexes.Select(i => fetched[i].Error).Max() is { } lacking)
                {
                    Take(new(request.First, null, lacking));
                    continue;
                }

                byte[][] values = [.. indexes.Select(index => fetched?[index].Json ?? Item(index))];
                MapLines.WriteRequest(lines, request.First, values, isBatch: map.Batch > 0);
                if (lines.WrittenCount >= BytesPerWrite && !Send(lines)) return;
            }

            if (!Send(lines)) return;
        }
    }

    private byte[] Item(int index)
    {
        try
        {
            if (!items.IsLoaded(index))
            {
                var began = clock.GetTimestamp();
                Use(_ => _isFetching = true);
                items.Load(index, _closing.Token).GetAwaiter().GetResult();
                Interlocked.Add(ref _waitedTicks, clock.GetElapsedTime(began).Ticks);
                Use(_ => (_isFetching, _quietSince) = (false, clock.GetTimestamp()));
            }

            return items.Read(index);
        }
        catch (InvalidDataException)
        {
            IsUnreadable = true;
            throw;
        }
    }

    private Dictionary<int, (byte[]? Json, string? Error)>? Fetch(List<ItemRequest> requests)
    {
        if (objects is null) return null;
        List<int> wanted = [.. requests.SelectMany(request => Enumerable.Range(request.First, request.Count))];
        var fetched = objects.Fetch(wanted, _closing.Token).GetAwaiter().GetResult();
        Use(window => (_isFetching, _quietSince) = (false, clock.GetTimestamp()));
        return fetched;
    }

    /// <summary>False if the program has closed its end.</summary>
    private bool Send(ArrayBufferWriter<byte> lines)
    {
        if (lines.WrittenCount == 0) return true;
        try
        {
            // The first bytes go alone: if they arrive and are gone later, the program has read them.
            var start = _start is null ? lines.WrittenSpan[..Math.Min(StartKept, lines.WrittenCount)] : [];
            _requests!.Write(start);
            _start ??= start.ToArray();
            _requests.Write(lines.WrittenSpan[start.Length..]);
            lines.ResetWrittenCount();
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <summary>Waits for requests. There are none once the channel closes.</summary>
    private List<ItemRequest> NextRequests()
    {
        var (requests, most) = (new List<ItemRequest>(), objects is null ? ItemsPerWrite : ObjectsPerWrite);
        lock (_window)
        {
            while (!_closing.IsCancellationRequested)
            {
                if (!_window.AwaitsAnswer) _quietSince = clock.GetTimestamp();
                for (var count = 0; count < most && _window.Next() is { } next; count += next.Count) requests.Add(next);
                _isFetching = objects is not null && requests.Count > 0;
                if (requests.Count > 0) break;
                var (began, isIdle) = (clock.GetTimestamp(), !_window.AwaitsAnswer);
                var retry = _window.Broken is null ? _window.UntilRetry : null;
                Monitor.Wait(_window, retry is { } due ? Math.Max(1, (int)due.TotalMilliseconds) : Timeout.Infinite);
                if (isIdle && retry is not null) Interlocked.Add(ref _waitedTicks, clock.GetElapsedTime(began).Ticks);
            }
        }

        return requests;
    }

    private void Read()
    {
        using var answers = pipes.OpenAnswers();
        var lines = new ByteLines(answers);
        while (lines.Next() is { } line && !lines.IsCut)
        {
            if (MapLines.ReadAnswer(line, isBatch: map.Batch > 0) is not { } answer)
            {
                Native.Append(folder.Log, $"{folder.Masked(Encoding.UTF8.GetString(line.Span))}\n");
                continue;
            }

            Take(answer);
            HasAnswered = true;
        }
    }

    private void Take(MapAnswer answer)
    {
        if (answer.Error is { } error) answer = answer with { Error = folder.Masked(error) };
        lock (_window)
        {
            _window.Take(answer);
            _quietSince = clock.GetTimestamp();
            if (answer.Error is not null || !_window.AwaitsAnswer) Monitor.Pulse(_window);
            if ((_window.HasWholeLease || _window.Broken is not null) && _news.CurrentCount == 0) _news.Release();
        }
    }
}
