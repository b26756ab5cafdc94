using System.Text.RegularExpressions;
using Lepton.Agent.Attempts;
using Lepton.Agent.Data;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Agent.Checkpoints;

/// <summary>
/// Serves a gang member that has a checkpoint folder of its own. It repeats the removals of the other members, and
/// fails the attempt if the program needs one folder for all.
/// </summary>
internal sealed partial class SeparateFolder(
    Assignment assignment, CheckpointFolder files, IRegionData data, TimeProvider clock) : IAttemptHook
{
    private static readonly TimeSpan s_every = TimeSpan.FromSeconds(3), s_callLimit = TimeSpan.FromSeconds(30);

    /// <summary>A member that removes or renames its own folder has so long to follow the others.</summary>
    private static readonly TimeSpan s_lag = TimeSpan.FromSeconds(10);

    private Dictionary<Removal, DateTimeOffset> _removals = [];
    private Dictionary<string, DateTimeOffset> _renames = [];
    private FolderChanges _others = FolderChanges.None;

    public static bool IsNeeded(Assignment assignment) => assignment is { GangNodes.IsDefaultOrEmpty: false }
        && assignment.Run is { IsSetupOnly: false, Template: { RestoresOwnFiles: false, CheckpointPath: null } task }
        && task.WorldRanks().Count > 1 && TaskPaths.AreNeeded(task);

    public Task Prepare(WorkloadDraft draft, CancellationToken cancel)
    {
        // The watch for renames must begin before the program does.
        if (files.Members is null && !assignment.Run.Resumes) files.History!.See([]);
        return Task.CompletedTask;
    }

    public void Started(RunningAttempt attempt)
    {
        if (files.Members is null) BackgroundTask.Observe(Follow(attempt));
    }

    public async Task<AttemptEnd> Ended(AttemptEnd end, EndedExecution execution, CancellationToken cancel) =>
        files.Members is null && end.Cause == AttemptEndCause.Completed && await Exchange(isFinal: true) is { } why
            ? end with { Cause = AttemptEndCause.Internal, Message = why }
            : end;

    public Task<AttemptEnd> Finish(AttemptEnd end)
    {
        var name = Path.GetFileName(assignment.Run.Template.CheckpointFolder ?? "checkpoint");
        var lacksFile = files.Members is null && end.Cause == AttemptEndCause.ExitNonZero
            && $"{end.Message}\n{end.LastLines}".Split('\n')
                .Any(line => line.Contains($"{name}/", StringComparison.Ordinal) && NotFound().IsMatch(line));
        var hint = $"A member does not see the files that others write while they run. {MergedSets.Remedy}";
        return Task.FromResult(lacksFile ? end with { Message = $"{end.Message}; {hint}" } : end);
    }

    /// <summary>Reports this folder and applies the others' changes. Returns why the attempt must fail.</summary>
    /// <param name="isFinal">The program has succeeded.</param>
    public async Task<string?> Exchange(bool isFinal)
    {
        try
        {
            if (files.Read() is not { Manifest: null } set) return null;
            var held = set.Parts.Where(part => !files.IsRestored(part)).OrderByDescending(part => part.State.WrittenAt)
                .SelectMany(part => CheckpointIndex.Above(part.Name).SkipLast(1)).Distinct().ToList();
            const int Most = FolderChanges.NamesAtMost;
            var own = new FolderChanges(
                [.. files.History!.Removed().Take(Most).Select(one => new Removal(one.Key, one.Value))],
                [.. files.History.Renamed().Take(Most)],
                [.. held.Take(isFinal ? Most : 0)]);
            if (set.Parts.Count == 0 && own.Removed.IsEmpty && !assignment.Run.Resumes) return null;
            await Ask(own, isFinal ? s_callLimit : TimeSpan.Zero);

            // A member that has renamed folders itself, or is still writing, is only slower than the others.
            var now = clock.GetUtcNow();
            _renames = _others.Renamed.Union(_renames.Keys).Intersect(held)
                .ToDictionary(name => name, name => _renames.GetValueOrDefault(name, now));
            var split = _renames.FirstOrDefault(one => isFinal || (own.Renamed.IsEmpty && now - one.Value >= s_lag
                && set.Parts.Where(part => part.Name.StartsWith($"{one.Key}/", StringComparison.Ordinal))
                    .All(part => files.FileClock.GetUtcNow() - part.WrittenAt >= s_lag && !files.IsOpen(part))));
            if ((split.Key ?? _others.Final.FirstOrDefault()) is { } name) return MergedSets.SplitMessage(name);
            if (_renames.Count == 0) Prune(now, isFinal);
        }
        catch (Exception failure) when (CheckpointSet.IsFault(failure))
        {
            // The program is changing its files, and the next exchange sees the result.
        }

        return null;
    }

    private async Task Follow(RunningAttempt attempt)
    {
        var exited = attempt.Execution.Exited;
        while (!await TaskWait.EndsWithin(exited, s_every, clock))
        {
            if (await Exchange(isFinal: false) is not { } why || exited.IsCompleted) continue;
            attempt.Stop(AttemptEndCause.Internal, null, why);
        }
    }

    private async Task Ask(FolderChanges own, TimeSpan retryFor)
    {
        var report = new FolderReport(SharedFolder.FirstNode(assignment), own);
        using var limit = new CancellationTokenSource(s_callLimit);
        try
        {
            _others = await Patience.Try(retryFor, c => data.ReportFolder(assignment.Attempt, report, c), limit.Token);
        }
        catch (Exception failure) when (CheckpointSet.IsFault(failure)
            || failure is StoreUnavailableException or InvalidOperationException or OperationCanceledException)
        {
            // The region is away or has refused. Whoever merges the members' sets applies the same rules.
        }
    }

    private void Prune(DateTimeOffset now, bool isFinal)
    {
        _removals = _others.Removed.Distinct().ToDictionary(one => one, one => _removals.GetValueOrDefault(one, now));
        var due = _removals.Keys.Where(one => now - _removals[one] >= (isFinal ? TimeSpan.Zero : s_lag)).ToList();
        if (due.Count == 0) return;
        files.Prune(due.GroupBy(one => one.Name).ToDictionary(same => same.Key, same => same.Max(one => one.Before)));
        foreach (var done in due) _removals[done] = DateTimeOffset.MaxValue;
    }

    [GeneratedRegex("no such file|not[ _]?(find|found|exist)|can't find|timed out waiting", RegexOptions.IgnoreCase)]
    private static partial Regex NotFound();
}
