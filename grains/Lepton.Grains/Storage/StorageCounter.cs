using Lepton.Contracts;

namespace Lepton.Grains.Storage;

/// <summary>Runs a count for all callers together, so that it takes only a part of one core.</summary>
/// <remarks>One caller at a time may start a count.</remarks>
internal sealed class StorageCounter(StorageCount count, SumsFile? file, TimeProvider time) : IDisposable
{
    /// <summary>The work is followed by a rest of so many times its length.</summary>
    private const int Rests = 3;

    /// <summary>A count that is shorter is repeated for each caller.</summary>
    private static readonly TimeSpan s_brief = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan s_longestRest = TimeSpan.FromSeconds(10);

    private readonly SemaphoreSlim _turn = new(1);
    private readonly CancellationTokenSource _stop = new();
    private Task<StoredSums>? _last;
    private Task _recount = Task.CompletedTask;
    private long _endedAt;
    private TimeSpan _rest;
    private bool _isLoaded;
    private volatile bool _isInDoubt = true;

    public void Note(IReadOnlyList<RowWrite> batch) => count.Note(batch);

    public void Doubt() => _isInDoubt = true;

    public Task<StoredSums> Count()
    {
        var isFresh = _last is { IsCompleted: false }
            || (_last is { IsCompletedSuccessfully: true } && time.GetElapsedTime(_endedAt) < _rest);
        return isFresh ? _last! : _last = Task.Run(CountNow);
    }

    public void Dispose() => _stop.Cancel();

    private async Task<StoredSums> CountNow()
    {
        await _turn.WaitAsync(_stop.Token);
        try
        {
            var began = time.GetTimestamp();
            if (!_isLoaded) (count.Periods, _isLoaded) = (file?.Read() ?? [], true);
            if (_isInDoubt)
            {
                _isInDoubt = false;
                count.Doubt();
            }

            var before = count.Periods;
            var sums = await count.Count(_stop.Token);
            if (count.Periods != before) file?.Write(count.Periods);
            var took = time.GetElapsedTime(began);
            (_endedAt, _rest) = (time.GetTimestamp(), took < s_brief ? default : RestAfter(took));
            if (_recount.IsCompleted) BackgroundTask.Observe(_recount = Task.Run(Recount));
            return sums;
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task Recount()
    {
        try
        {
            for (var isFirst = true; ; isFirst = false)
            {
                await _turn.WaitAsync(_stop.Token);
                var began = time.GetTimestamp();
                try
                {
                    if (!await count.RecountOne(_stop.Token))
                    {
                        if (!isFirst) file?.Write(count.Periods);
                        return;
                    }
                }
                finally
                {
                    _turn.Release();
                }

                await Task.Delay(RestAfter(time.GetElapsedTime(began)), time, _stop.Token);
            }
        }
        catch (Exception later) when (later is StoreUnavailableException || _stop.IsCancellationRequested)
        {
            // It continues after the next count.
        }
    }

    private static TimeSpan RestAfter(TimeSpan work) => Rests * work < s_longestRest ? Rests * work : s_longestRest;
}
