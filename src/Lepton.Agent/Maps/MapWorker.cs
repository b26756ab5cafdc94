using Lepton.Agent.Attempts;
using Lepton.Agent.Data;
using Lepton.Agent.Transfers;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Agent.Maps;

/// <summary>Leases items from the job for one attempt, and brings their results back range by range.</summary>
internal sealed class MapWorker(
    MapSpec map,
    Assignment assignment,
    AttemptFolder folder,
    MapStaging staging,
    IRegionData data,
    RegionCopies copies,
    RangedDownload downloads,
    TimeProvider clock) : IAttemptHook, IDisposable
{
    private const string Adopted = "The worker starts again, because its agent was restarted.";

    private static readonly TimeSpan s_lookEvery = TimeSpan.FromSeconds(1), s_commitEvery = TimeSpan.FromSeconds(5);

    /// <summary>How long a program may take to exit after its last item, and the last results to leave.</summary>
    private static readonly TimeSpan s_exitWithin = TimeSpan.FromSeconds(30), s_lastCommit = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan s_remarkAfter = TimeSpan.FromMinutes(1);

    private readonly LeaseSize _size = new(Math.Max(1, map.Batch));
    private readonly CancellationTokenSource _exited = new();
    private readonly List<AnsweredItems> _answered = [];
    private ItemFile? _items;
    private MapObjects? _objects;
    private MapChannel? _channel;
    private ItemExchange? _unanswered;
    private Task _feeding = Task.CompletedTask;
    private long _exchanges;
    private Ending _ending;
    private bool _isDisposed;

    /// <summary>Why the agent has ended the program, or closed its input.</summary>
    private enum Ending
    {
        None,
        Finished,
        Lingered,
        ProgramFault,
        LeasesLost,
        AgentFault,
    }

    /// <summary>The folder that the program reads beside its own.</summary>
    private string Folder => Path.Combine(folder.Home, "map");

    /// <summary>A worker that comes too late loads no model.</summary>
    /// <exception cref="PreparationException">The job does not answer.</exception>
    public async Task<AttemptEnd?> Admit(CancellationToken cancel)
    {
        try
        {
            var attempt = assignment.Attempt;
            var leases = await Patience.Try(s_exitWithin, c => data.ExchangeItems(attempt, new(0), c), cancel);
            return leases.IsDrained
                ? AttemptEnd.Bare(AttemptEndCause.Completed, "No items were left.", clock.GetUtcNow())
                : null;
        }
        catch (Exception away) when (away is StoreUnavailableException or InvalidOperationException)
        {
            throw new PreparationException($"The map cannot be joined: {away.Message}", away) { MayWorkLater = true };
        }
    }

    /// <summary>Reads the items and makes the pipes.</summary>
    public async Task Prepare(WorkloadDraft draft, CancellationToken cancel)
    {
        try
        {
            _items = await staging.OpenItems(map, draft.Input, cancel);
        }
        catch (InvalidDataException wrong)
        {
            var fault = $"the items cannot be read: {wrong.Message}.";
            await Send(new(++_exchanges) { Fault = fault }, cancel);
            throw new PreparationException(fault);
        }

        var pipes = new MapPipes(Folder);
        pipes.Make(draft.Variables);
        _objects = map.Items == MapItems.Objects ? new(assignment, data, downloads, _items, Folder) : null;
        _channel = new(map, _items, _objects, pipes, folder, clock);
        draft.ReadOnlyFolders.Add(Folder);
        if (!map.UsesPipes) draft.Wrappers.AddRange(MapPipes.AsStdio([]));
    }

    public void Started(RunningAttempt attempt)
    {
        var execution = attempt.Execution;
        if (_channel is null)
        {
            _ending = Ending.LeasesLost;
            if (!execution.Exited.IsCompleted) attempt.Stop(AttemptEndCause.Internal, null, Adopted);
            return;
        }

        _channel.Start();
        _feeding = Task.Run(async () =>
        {
            if (await Feed(_channel, execution) is not var (ending, why) || _exited.IsCancellationRequested) return;
            _ending = ending;
            attempt.Stop(AttemptEndCause.Internal, null, why);
        });
    }

    /// <summary>Commits what an ended program has answered, and says whether its end is the task's failure.</summary>
    public async Task<AttemptEnd> Finish(AttemptEnd end)
    {
        var hasRead = await Halt();
        if (_ending is Ending.None && _channel!.Failure is InvalidDataException wrong)
        {
            end = end with { Message = $"The worker broke the protocol: {wrong.Message}" };
        }

        var hasDied = _ending == Ending.ProgramFault
            || end.Cause is AttemptEndCause.Completed or AttemptEndCause.ExitNonZero
            || (end.Cause == AttemptEndCause.OutOfMemory && assignment.Run.Template.MemoryGrowth is null);
        if (_ending == Ending.Finished) return end;
        if (_ending == Ending.Lingered) return end with { Cause = AttemptEndCause.Completed };
        if (end.Cause == AttemptEndCause.Completed)
        {
            var why = _channel is null ? Adopted : "The worker exited before its input ended.";
            end = end with { Cause = AttemptEndCause.Internal, Message = why };
        }

        if (_ending == Ending.LeasesLost)
        {
            return end with { IsFollower = hasDied || end.Cause == AttemptEndCause.Internal };
        }

        var blamed = hasDied && hasRead ? _channel!.Use(static window => window.Oldest) : null;
        await CommitLast(blamed, end.Message);
        return end with
        {
            IsFollower = hasDied && (blamed is not null || _channel!.HasAnswered),
            Message = blamed is null ? end.Message : $"It died at item {blamed.First}: {end.Message}",
        };
    }

    /// <summary>An attempt that the agent failed to follow is never finished, so its threads are ended here.</summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isDisposed, true)) return;
        BackgroundTask.Observe(Task.Run(async () =>
        {
            using (_exited)
            using (_items)
            using (_channel)
            {
                if (!_exited.IsCancellationRequested) await Halt();
            }
        }));
    }

    /// <summary>Returns whether the program had read any request.</summary>
    private async Task<bool> Halt()
    {
        await _exited.CancelAsync();
        await _feeding;
        return _channel is not null && await _channel.Drain();
    }

    /// <summary>Returns why the program has to be killed; null: it has exited.</summary>
    private async Task<(Ending, string)?> Feed(MapChannel channel, IExecution execution)
    {
        try
        {
            await channel.Ready.WaitAsync(_exited.Token);
            var (since, hasRemarked) = (clock.GetTimestamp(), false);
            while (channel.Failure is null)
            {
                var time = clock.GetElapsedTime(since);
                var answered = channel.Use(window => window.TakeAnswered(withParts: time >= s_commitEvery));
                if (answered.Count > 0 || _exchanges == 0)
                {
                    since = clock.GetTimestamp();
                    _size.Measure(answered.Sum(a => a.Count), answered.Sum(a => (long)a.Lines.WrittenCount), time);
                    _answered.AddRange(answered);
                    var leases = await Commit(_size.Ask(new(0)), _exited.Token);
                    if (channel.Use(window => Hold(window, leases))) continue;
                    _ending = Ending.Finished;
                    await channel.Close();
                    await Task.Delay(s_exitWithin, _exited.Token);
                    return (Ending.Lingered, "The worker was killed, as it did not exit at the end of its input.");
                }

                if (execution.PausedSince is not null) channel.RestartSilence();
                if (channel.Silence > map.Timeout) return (Ending.ProgramFault, "No answer came within map.timeout.");
                if (!hasRemarked && !map.UsesPipes && !channel.HasAnswered && channel.Silence > s_remarkAfter)
                {
                    hasRemarked = true;
                    folder.TellLog("no answer for a minute; a worker must flush its output after each answer");
                }

                await channel.AwaitNews(s_lookEvery, _exited.Token);
            }

            return channel.Failure is InvalidDataException wrong
                ? (Ending.ProgramFault, $"The worker broke the protocol: {wrong.Message}")
                : (Ending.AgentFault, $"The items cannot be passed on: {channel.Failure.Message}");
        }
        catch (OperationCanceledException) when (_exited.IsCancellationRequested)
        {
            return null;
        }
        catch (InvalidOperationException fenced)
        {
            return (Ending.LeasesLost, fenced.Message);
        }
        catch (Exception failure) when (failure is InvalidDataException or IOException or UnauthorizedAccessException)
        {
            return (Ending.AgentFault, $"The results cannot be stored: {failure.Message}");
        }
    }

    /// <summary>Returns whether the worker has items left.</summary>
    private static bool Hold(ItemWindow window, ItemLeases leases)
    {
        window.Hold(leases.Held);
        return !window.IsEmpty;
    }

    /// <summary>An item that kills its worker while it is alone has failed. Any other becomes a suspect.</summary>
    private async Task CommitLast(ItemRequest? blamed, string why)
    {
        var isFatal = blamed is { IsAlone: true };
        _answered.AddRange(_channel!.Use(window =>
        {
            if (isFatal) window.GiveUp(blamed!, $"The item has killed its worker twice: {why}");
            return window.TakeAnswered(withParts: true);
        }));
        var suspect = blamed is { IsAlone: false } ? new ItemRange(blamed.First, blamed.Count) : (ItemRange?)null;
        using var limit = new CancellationTokenSource(s_lastCommit);
        try
        {
            if (_unanswered is not null) await Send(_unanswered, limit.Token);
            if (_answered.Count == 0 && blamed is null) return;
            await Commit(new(0) { IsFatal = isFatal, Suspect = suspect }, limit.Token);
        }
        catch (Exception lost) when (lost is OperationCanceledException or InvalidOperationException
            or InvalidDataException or IOException or StoreUnavailableException)
        {
            folder.TellLog($"the last results were not stored, so their items run again: {lost.Message}");
        }
    }

    /// <summary>The files are stored before the job hears of them.</summary>
    private async Task<ItemLeases> Commit(ItemExchange ask, CancellationToken cancel)
    {
        var (finished, path) = (new List<RangeResults>(), Path.Combine(folder.Path, "results.jsonl"));
        foreach (var part in _answered)
        {
            await File.WriteAllBytesAsync(path, part.Lines.WrittenMemory, cancel);
            var file = await Patiently(c => copies.Put("results.jsonl", path, c), cancel);
            finished.Add(new(part.First, part.Count, file) { Failed = [.. part.Failed] });
            _objects?.Remove(part.First, part.Count);
        }

        var error = _answered.Find(part => part.FirstError is not null)?.FirstError;
        _answered.Clear();
        return await Send(
            ask with { Number = ++_exchanges, Items = _items!.Count, Finished = [.. finished], FirstError = error },
            cancel);
    }

    private async Task<ItemLeases> Send(ItemExchange exchange, CancellationToken cancel)
    {
        _unanswered = exchange;
        var leases = await Patiently(c => data.ExchangeItems(assignment.Attempt, exchange, c), cancel);
        _unanswered = null;
        return leases;
    }

    /// <summary>The attempt's lease decides how long it waits for a region.</summary>
    private static Task<T> Patiently<T>(Func<CancellationToken, Task<T>> call, CancellationToken cancel) =>
        Patience.Try(s_exitWithin, call, cancel, static away => away is StoreUnavailableException, static () => true);
}
