using System.Collections.Concurrent;
using Lepton.Agent.Attempts;
using Lepton.Agent.Checkpoints;
using Lepton.Agent.Holding;
using Lepton.Agent.Keeping;
using Lepton.Agent.Logs;
using Lepton.Agent.Pods;
using Lepton.Agent.Runners;
using Lepton.Agent.Sessions;
using Lepton.Agent.Transfers;
using Lepton.Model;
using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Lifecycle;

/// <summary>All attempts that this agent has given to its runners.</summary>
/// <param name="keepingIsOver">Is cancelled when the agent leaves and has no more time for uploads.</param>
internal sealed class AttemptHost(
    string stateFolder,
    RunnerSet runners,
    Func<Assignment, AttemptFolder, IRunner, AttemptRun> newRun,
    CheckpointPrefetches prefetches,
    PodSite? pods,
    Keepers keepers,
    SpareFolders spares,
    LeftLogs leftLogs,
    LeftLogs? leftSeries,
    HeldFiles held,
    CancellationTokenSource keepingIsOver,
    TimeProvider clock,
    ILogger log) : IAttemptHost
{
    private readonly ConcurrentDictionary<AttemptId, AttemptRun> _runs = [];
    private readonly ConcurrentDictionary<AttemptId, AttemptFolder> _folders = [];
    private readonly ConcurrentDictionary<Task, bool> _background = [];
    private readonly Dictionary<AttemptId, DateTimeOffset?> _pausedSince = [];

    public CheckpointPrefetches Prefetches => prefetches;

    /// <summary>Does no attempt run that is not over?</summary>
    public bool IsIdle => _runs.Values.All(run => run.IsOver);

    /// <summary>The attempts that are not over.</summary>
    public IEnumerable<(TaskId Task, bool IsPaused)> Live =>
        _runs.Where(run => !run.Value.IsOver).Select(run => (run.Key.Task, run.Value.Pauses.IsPaused));

    /// <summary>Whether the next agent would find every attempt on the disk.</summary>
    public bool IsRecorded => _runs.Values.All(run => run.IsRecorded || run.IsOver);

    /// <summary>Attempts that may write, and where.</summary>
    public IReadOnlyList<(AttemptId Attempt, string Folder)> Living =>
    [
        .. from run in _runs
           where !run.Value.IsOver
           select (run.Key, run.Value.Home),
    ];

    /// <summary>Returns null if this agent does not have the attempt with this id.</summary>
    public AttemptSessions? SessionsOf(string attempt) =>
        _runs.FirstOrDefault(run => run.Key.ToString() == attempt).Value?.Sessions;

    public void Start(Assignment assignment)
    {
        assignment = pods?.WithImage(assignment) ?? assignment;
        if (New(assignment, AttemptFolder.Of(stateFolder, assignment.Attempt)) is { } run) Background(run.Begin);
    }

    public void Stop(AttemptId attempt, AttemptEndCause cause, TimeSpan? grace)
    {
        if (_runs.TryGetValue(attempt, out var run)) run.Stop(cause, grace);
    }

    public void Pause(AttemptId attempt)
    {
        if (_runs.TryGetValue(attempt, out var run)) Track(run.Pauses.Pause());
    }

    public void Resume(AttemptId attempt, TimeSpan paused)
    {
        if (_runs.TryGetValue(attempt, out var run)) Track(run.Pauses.Resume(paused));
    }

    /// <summary>Whether the command of an attempt to adopt had not exited yet.</summary>
    public bool WasFoundRunning(AttemptId attempt) => _pausedSince.ContainsKey(attempt);

    /// <summary>Of an attempt to adopt: the length of its past pauses, and the start of one that lasts.</summary>
    public (TimeSpan Total, DateTimeOffset? Since) PausesOf(AttemptId attempt) =>
        (AttemptPauses.TotalOf(AttemptFolder.Of(stateFolder, attempt)), _pausedSince.GetValueOrDefault(attempt));

    /// <summary>Ends at once an attempt that takes the room which others need.</summary>
    public void EndForDisk(AttemptId attempt, string why)
    {
        if (_runs.TryGetValue(attempt, out var run)) run.EndForDisk(why);
    }

    /// <summary>Kills all attempts, because the node cannot run them any longer.</summary>
    public void EndForNode()
    {
        foreach (var run in _runs.Values.Where(run => !run.IsOver)) run.Stop(AttemptEndCause.NodeLost, null);
    }

    /// <summary>Leaves all attempts to the next agent as they are.</summary>
    public void HandOver()
    {
        foreach (var run in _runs.Values) run.HandOver();
    }

    public void KeepUntil(DateTimeOffset until)
    {
        var left = until - clock.GetUtcNow();
        if (left > TimeSpan.Zero) keepingIsOver.CancelAfter(left);
        else keepingIsOver.Cancel();
    }

    public void Forget(params IReadOnlyList<AttemptId> attempts)
    {
        var begun = new List<AttemptId>();
        foreach (var attempt in attempts)
        {
            if (!_folders.TryRemove(attempt, out var folder)) continue;     // ran inside the agent: nothing is on disk
            if (_runs.TryRemove(attempt, out var run)) run.Dispose();
            begun.Add(attempt);
            Background(async () =>
            {
                leftLogs.Take(attempt, folder.Log);
                leftSeries?.Take(attempt, folder.Series);
                if (await held.Reports.TryTell(attempt, folder.End)) await Delete(folder);
                else BackgroundTask.Observe(DeleteWhenTold(attempt, folder));
            });
        }

        keepers.Forget(begun);
    }

    /// <summary>
    /// What an earlier agent left: attempts that live or have an end to report are returned, and supervised once <paramref name="adopt"/>
    /// has taken note of them. Folders of attempts that never had a process are removed, after a look for processes that carry their mark.
    /// </summary>
    public async Task Recover(Action<Assignment, DateTimeOffset?, AttemptEnd?> adopt)
    {
        leftLogs.Recover();
        leftSeries?.Recover();
        await keepers.Join();
        TaskPaths.Recover(stateFolder);
        foreach (var folder in AttemptFolder.All(stateFolder))
        {
            if (folder.ReadAssignment() is not { } assignment)
            {
                await Delete(folder);
            }
            else if (folder.ReadEnd() is { } end)
            {
                folder.ReleaseTaskPath();
                _folders[assignment.Attempt] = folder;
                adopt(assignment, end.StartedAt, end);
            }
            else if (runners.For(assignment).Find(assignment, folder) is { } execution)
            {
                if (!execution.Exited.IsCompleted) _pausedSince[assignment.Attempt] = execution.PausedSince;
                adopt(assignment, execution.StartedAt, null);
                if (New(assignment, folder) is not { } run) continue;
                run.Pauses.Follow(execution);
                run.Sessions.Follow(execution);
                Background(() => run.Adopt(execution));
            }
            else
            {
                var runner = runners.For(assignment);
                await runner.Remove(assignment.Attempt, folder);
                var isUnstarted = runner.KnowsUnstarted || AttemptInputs.WereBeingFetched(folder);
                if (isUnstarted) adopt(assignment, null, Unstarted(assignment, folder));
                else await Delete(folder);
            }
        }
        await runners.RemoveStrays(_folders.Keys);
    }

    /// <summary>The region would count an attempt that the agent does not mention as lost, and use a retry.</summary>
    private AttemptEnd Unstarted(Assignment assignment, AttemptFolder folder)
    {
        folder.ReleaseTaskPath();
        _folders[assignment.Attempt] = folder;
        const string Why = "The node's agent was restarted before the command started.";
        return AttemptEnd.Bare(AttemptEndCause.NotStarted, Why, clock.GetUtcNow());
    }

    /// <summary>Waits for work under way: ends that are being reported, folders that are being removed.</summary>
    public Task Drained() => Task.WhenAll(_background.Keys);

    private AttemptRun? New(Assignment assignment, AttemptFolder folder)
    {
        var run = newRun(assignment, folder, runners.For(assignment));
        if (_runs.TryAdd(assignment.Attempt, run))
        {
            _folders[assignment.Attempt] = folder;
            return run;
        }
        run.Dispose();
        return null;
    }

    private void Background(Func<Task> work) => Track(Task.Run(work));

    private void Track(Task task)
    {
        _background[task] = true;
        _ = task.ContinueWith(
            done =>
            {
                _background.TryRemove(done, out _);
                if (done.Exception is { } failure) AttemptEvents.Stuck(log, failure);
            },
            TaskScheduler.Default);
    }

    /// <summary>The folder stays meanwhile, so that the next agent would tell the task too.</summary>
    private async Task DeleteWhenTold(AttemptId attempt, AttemptFolder folder)
    {
        held.Release(folder);
        await held.Reports.Insist(attempt, folder.End);
        await Delete(folder);
    }

    private async Task Delete(AttemptFolder folder)
    {
        if (held.Release(folder)) return;
        for (var left = 3; ; left--)
        {
            try
            {
                if (spares.TakeBack(folder)) return;
                folder.Delete();
                spares.Make();
                return;
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                if (left == 0)
                {
                    AttemptEvents.FolderStays(log, folder.Path, failure);
                    return;
                }
                await Task.Delay(200);
            }
        }
    }
}
