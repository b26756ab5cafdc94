using Lepton.Agent.Attempts;
using Lepton.Agent.Data;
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
    ItemExchanges job,
    RangedDownload downloads,
    TimeProvider clock) : IAttemptHook, IDisposable
{
    private const string Adopted = "The worker starts again, because its agent was restarted.";

    private static readonly TimeSpan s_lookEvery = TimeSpan.FromSeconds(1);

    /// <summary>How long a program may take to exit after its last item, and the last results to leave.</summary>
    private static readonly TimeSpan s_exitWithin = TimeSpan.FromSeconds(30), s_lastCommit = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan s_remarkAfter = TimeSpan.FromMinutes(1);

    /// <summary>The objects of a lease lie on the node's disk, so their leases stay short.</summary>
    private readonly LeaseSize _size = new(Math.Max(1, map.Batch), grows: map.Items != MapItems.Objects);
    private readonly CancellationTokenSource _exited = new();
    private IMapItems? _items;
    private MapObjects? _objects;
    private MapChannel? _channel;
    private HashSet<string> _outputs = [];
    private Task _feeding = Task.CompletedTask;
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
        Restarts,
        Aborted,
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
            return await job.AwaitItems(cancel)
                ? null
                : AttemptEnd.Bare(AttemptEndCause.Completed, "No items were left.", clock.GetUtcNow());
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
            await job.Abort(Unreadable(wrong), cancel);
            throw new PreparationException(Unreadable(wrong));
        }
        catch (StoreUnavailableException away)
        {
            throw new PreparationException(away.Message, away) { MayWorkLater = true };
        }

        var pipes = new MapPipes(Folder);
        pipes.Make(draft.Variables);
        _objects = map.Items == MapItems.Objects ? new(assignment, data, downloads, _items, Folder) : null;
        _channel = new(map, assignment.Attempt.Number, _items, _objects, pipes, folder, clock);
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
        if (_ending is Ending.Finished or Ending.Aborted) return end;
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

        var broken = _channel!.Use(static window => window.Broken);
        if (broken is not null || _ending == Ending.Restarts)
        {
            await CommitLast(broken?.Suspect, end.Message);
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
            var began = clock.GetTimestamp();
            await channel.Ready.WaitAsync(_exited.Token);
            var (startup, since, hasRemarked) = (clock.GetElapsedTime(began), clock.GetTimestamp(), false);
            while (channel.Failure is null)
            {
                if (channel.Use(static window => window.Broken) is { } broken) return Restart(broken.Why);
                var time = clock.GetElapsedTime(since);
                var (isOverdue, wasEmpty) = (time >= _size.CommitEvery, channel.Use(static window => window.IsEmpty));
                var answered = channel.Use(window => window.TakeAnswered(withParts: isOverdue));
                if (answered.Count > 0 || wasEmpty)
                {
                    if (answered.Count > 0 && LeftOutput(channel) is { } name) return await Abort(NotKept(name));
                    since = clock.GetTimestamp();
                    var leases = await Exchange(channel, answered, time);
                    if (isOverdue && leases.HasPeers && _size.IsLate(channel.Use(window => window.Unanswered), startup))
                    {
                        return Restart("its last items are slow, and other workers can share them");
                    }

                    if (channel.Use(window => Hold(window, leases))) continue;
                    _size.Reset();
                    if (leases.MayRefill && await job.AwaitItems(_exited.Token)) continue;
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

            if (channel.IsUnreadable) return await Abort(Unreadable(channel.Failure));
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

    private static (Ending, string) Restart(string why) => (Ending.Restarts, $"The worker starts again, because {why}");

    private static string Unreadable(Exception wrong) => $"the items cannot be read: {wrong.Message}.";

    private static string NotKept(string file) => $"a worker has written {file} to its output folder, and a map keeps "
        + "no output files. Return the content as the result, or write it to a bucket or a volume.";

    private async Task<(Ending, string)> Abort(string why)
    {
        await job.Abort(why, _exited.Token);
        return (Ending.Aborted, why);
    }

    /// <summary>A file in the output folder that has outlasted the items that were open when it was seen.</summary>
    private string? LeftOutput(MapChannel channel)
    {
        var (before, isIdle) = (_outputs, channel.Use(static window => window.IsEmpty));
        var files = new TaskFolder(folder.Out, folder.OfTask).Read().Where(entry => entry.Why is null);
        _outputs = [.. files.Select(file => file.Name)];
        return _outputs.FirstOrDefault(name => isIdle || before.Contains(name));
    }

    private Task<ItemLeases> Exchange(MapChannel channel, List<AnsweredItems> answered, TimeSpan time)
    {
        var bytes = answered.Sum(part => (long)part.Lines.WrittenCount);
        _size.Measure(answered.Sum(part => part.Count), bytes, time, channel.TakeWaited());
        foreach (var part in answered) _objects?.Remove(part.First, part.Count);
        job.Answered.AddRange(answered);
        return job.Commit(_size.Ask(new(0) { Items = _items!.Count }), _exited.Token);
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
        job.Answered.AddRange(_channel!.Use(window =>
        {
            if (window.Broken is null && blamed is not null) window.CountFailures();
            if (isFatal) window.GiveUp(blamed!, $"The item has killed its worker twice: {why}");
            isFatal |= window.Broken is { IsFatal: true };
            return window.TakeAnswered(withParts: true);
        }));
        var suspect = blamed is { IsAlone: false } ? new ItemRange(blamed.First, blamed.Count) : (ItemRange?)null;
        using var limit = new CancellationTokenSource(s_lastCommit);
        try
        {
            await job.RepeatUnanswered(limit.Token);
            if (job.Answered.Count == 0 && blamed is null) return;
            await job.Commit(new(0) { Items = _items!.Count, IsFatal = isFatal, Suspect = suspect }, limit.Token);
        }
        catch (Exception lost) when (lost is OperationCanceledException or InvalidOperationException
            or InvalidDataException or IOException or StoreUnavailableException)
        {
            folder.TellLog($"the last results were not stored, so their items run again: {lost.Message}");
        }
    }
}
