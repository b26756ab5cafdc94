using Lepton.Agent.Attempts;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Agent.Checkpoints;

/// <summary>Serves a program that saves at the absolute path in its checkpoint, as YOLO does.</summary>
/// <remarks>
/// That path belongs to an earlier attempt. A container gets a mount there, and a process a link where
/// <see cref="TaskPaths"/> allows one. Elsewhere a save to it is reported, and the attempt cannot succeed.
/// </remarks>
internal sealed class EarlierPaths(
    RunSpec run, AttemptFolder folder, CheckpointFolder files, SaveReports reports, TimeProvider clock) : IAttemptHook
{
    private const int PathsKept = 8;

    private const string Remedy = "Give all agents the same --state, or use an image, or use checkpoint.path";

    private static readonly TimeSpan s_every = TimeSpan.FromSeconds(5);

    private List<string> _earlier = [];
    private string _home = "";

    /// <summary>The paths for the index of a new checkpoint: the first attempt's, and the newest ones.</summary>
    public static List<string> ForIndex(AttemptFolder folder)
    {
        var all = Restored(folder).Append(folder.Shared ?? folder.Home).ToList();
        return [.. all.Take(1).Union(all.TakeLast(PathsKept - 1))];
    }

    public Task Prepare(WorkloadDraft draft, CancellationToken cancel)
    {
        Adopt();
        if (run.Template.Image is null)
        {
            _earlier.ForEach(path => TaskPaths.Link(path, _home));
        }
        else
        {
            // A container loses what it writes outside its mounts.
            draft.MappedFolders.AddRange(_earlier.SelectMany(path => TaskMounts.Below(path, folder)));
        }

        return Task.CompletedTask;
    }

    public void Adopt()
    {
        _home = folder.Home;
        _earlier = [.. Restored(folder).Except([_home, folder.Shared ?? _home])];
    }

    public void Started(RunningAttempt attempt)
    {
        if (_earlier.Count > 0) BackgroundTask.Observe(Follow(attempt.Execution.Exited));
    }

    public Task<AttemptEnd> Ended(AttemptEnd end, EndedExecution execution, CancellationToken cancel) =>
        Task.FromResult(end.Cause == AttemptEndCause.Completed && FindLostSave() is { } why
            ? end with { Cause = AttemptEndCause.Internal, Message = why }
            : end);

    public void Release() => _earlier.ForEach(path => TaskPaths.Unlink(path, _home));

    private static IReadOnlyList<string> Restored(AttemptFolder folder) => File.Exists(folder.RestoreIndex)
        ? AgentJson.Read<CheckpointIndex>(File.ReadAllText(folder.RestoreIndex))?.Paths ?? []
        : [];

    private async Task Follow(Task exited)
    {
        while (await Task.WhenAny(exited, Task.Delay(s_every, clock)) != exited)
        {
            if (FindLostSave() is { } why) reports.NotKept(CheckpointProblem.SavedElsewhere, why);
        }
    }

    private string? FindLostSave()
    {
        try
        {
            var saves = from path in _earlier
                        where TaskPaths.IsAbandoned(path)
                        let name = reports.FindSave(path)
                        where name is not null
                        select OutputFiles.Shown(Path.Join(path, name));
            return saves.FirstOrDefault() is { } save && files.Read().Parts.All(files.IsRestored)
                ? $"the program has saved '{save}', at the path of an earlier attempt. {Remedy}"
                : null;
        }
        catch (Exception failure) when (CheckpointSet.IsFault(failure))
        {
            // The program is changing its files, or the path belongs to another user.
            return null;
        }
    }
}
