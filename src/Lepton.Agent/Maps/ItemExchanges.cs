using Lepton.Agent.Attempts;
using Lepton.Agent.Data;
using Lepton.Agent.Transfers;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Agent.Maps;

/// <summary>Makes the calls of one attempt to its job: it stores results, and gets leases.</summary>
internal sealed class ItemExchanges(
    AttemptId attempt, RegionId region, AttemptFolder folder, IRegionData data, RegionCopies copies, TimeProvider clock)
{
    private static readonly TimeSpan s_answerWithin = TimeSpan.FromSeconds(30);

    /// <summary>A worker without items keeps its devices this long, in case another one returns some.</summary>
    private static readonly TimeSpan s_idleAtMost = TimeSpan.FromMinutes(2);

    private static readonly Backoff s_idle = new(TimeSpan.FromMilliseconds(50), TimeSpan.FromSeconds(2));

    private ItemExchange? _unanswered;
    private long _number;
    private bool _takesLines;

    /// <summary>What the next commit stores.</summary>
    public List<AnsweredItems> Answered { get; } = [];

    /// <summary>Whether items wait for a worker. At the end of a map it waits for those that may be returned.</summary>
    public async Task<bool> AwaitItems(CancellationToken cancel)
    {
        for (var (began, tries) = (clock.GetTimestamp(), 0); ; await Task.Delay(s_idle.Pause(tries++), clock, cancel))
        {
            var leases = await Try(c => data.ExchangeItems(attempt, new(0), c), cancel);
            if (!leases.MayRefill || clock.GetElapsedTime(began) > s_idleAtMost) return !leases.IsDrained;
        }
    }

    /// <summary>Large results are stored as files before the job hears of them.</summary>
    public async Task<ItemLeases> Commit(ItemExchange ask, CancellationToken cancel)
    {
        var finished = new List<RangeResults>();
        foreach (var part in Answered) finished.Add(await Store(part, cancel) with { Failed = [.. part.Failed] });
        var error = Answered.Find(part => part.FirstError is not null)?.FirstError;
        Answered.Clear();
        return await Send(ask with { Number = ++_number, Finished = [.. finished], FirstError = error }, cancel);
    }

    /// <summary>Ends the map for all workers, without the results that are not stored yet.</summary>
    public Task Abort(string why, CancellationToken cancel)
    {
        Answered.Clear();
        return Send(new(++_number) { Fault = why }, cancel);
    }

    public Task RepeatUnanswered(CancellationToken cancel) =>
        _unanswered is null ? Task.CompletedTask : Send(_unanswered, cancel);

    private async Task<RangeResults> Store(AnsweredItems part, CancellationToken cancel)
    {
        if (_takesLines && part.Lines.WrittenCount <= RangeResults.InlineBytesAtMost)
        {
            return RangeResults.Inline(part.First, part.Count, region, part.Lines.WrittenSpan.ToArray());
        }

        var path = Path.Combine(folder.Path, RangeResults.FileName);
        await File.WriteAllBytesAsync(path, part.Lines.WrittenMemory, cancel);
        return new(part.First, part.Count, await Try(c => copies.Put(RangeResults.FileName, path, c), cancel));
    }

    private async Task<ItemLeases> Send(ItemExchange exchange, CancellationToken cancel)
    {
        _unanswered = exchange;
        var leases = await Try(c => data.ExchangeItems(attempt, exchange, c), cancel);
        (_unanswered, _takesLines) = (null, leases.TakesLines);
        return leases;
    }

    /// <summary>Once the attempt has joined the map, its lease decides how long it waits for a region.</summary>
    private Task<T> Try<T>(Func<CancellationToken, Task<T>> call, CancellationToken cancel) => _number == 0
        ? Patience.Try(s_answerWithin, call, cancel)
        : Patience.Try(s_answerWithin, call, cancel, static away => away is StoreUnavailableException, () => true);
}
