using Lepton.Agent.Attempts;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Agent.Checkpoints;

/// <summary>Gives all attempts and members one path, because programs store absolute paths in their saves.</summary>
/// <remarks>
/// Where the node allows it, the attempt gets mounts of its own at the path of the first attempt, and at those of the
/// others. Elsewhere it gets links, where <see cref="TaskPaths"/> allows them, and does not start while another attempt
/// has such a path. A save to a path that has neither is reported, and the attempt cannot succeed.
/// </remarks>
/// <param name="mayMount">Whether processes can get a mount namespace.</param>
internal sealed class SamePaths(
    Assignment assignment,
    AttemptFolder folder,
    CheckpointFolder files,
    SaveReports reports,
    string stateFolder,
    Func<Task<bool>> mayMount,
    TimeProvider clock) : IAttemptHook
{
    private const string Remedy = "Give all agents the same --state, or use an image, or use checkpoint.path";

    private static readonly TimeSpan s_every = TimeSpan.FromSeconds(5);

    /// <summary>The paths that have no mount.</summary>
    private List<string> _linked = [];
    private string _home = "";

    private RunSpec Run => assignment.Run;

    private TaskId? FirstMember =>
        Run is { Gang: { } gang, Template.GangSize: > 1 } && TaskPaths.AreNeeded(Run.Template)
            ? Run.Task with { Index = gang.First }
            : null;

    /// <summary>Chooses the paths, before the checkpoint is downloaded.</summary>
    /// <param name="restored">See <see cref="TaskView.Restored"/>.</param>
    /// <exception cref="PreparationException">Another attempt has one of them.</exception>
    public async Task Take(IReadOnlyList<string> restored)
    {
        (_home, folder.View) = (folder.Home, new(restored, [], null));
        var seen = restored.FirstOrDefault(TaskPaths.IsOfTask)
            ?? (FirstMember is { } first ? TaskPaths.In(TaskPaths.GangState, first) : Usual().FirstOrDefault(_home));
        var others = Others();
        if (seen == _home && others is []) return;
        if (Run.Template.Image is not null || await mayMount())
        {
            var mounted = others.Union(seen == _home ? [] : [seen]).Where(IsMountable);
            folder.View = new(restored, [.. mounted], seen == _home ? null : seen);
        }

        Link();
    }

    public Task Prepare(WorkloadDraft draft, CancellationToken cancel)
    {
        if (Run.Template.Image is null && folder.View is { Mounted: [_, ..] asked } view)
        {
            List<string> mounted = [.. asked.Where(path => MountNamespace.Prepare(path, draft.User is not null))];
            folder.View = view with { Mounted = mounted, Home = mounted.Contains(view.Home!) ? view.Home : null };
            Link();
        }

        if (folder.View is not { Restored: [], Mounted: [] }) folder.View.Save(folder);
        return Task.CompletedTask;
    }

    public void Adopt()
    {
        var index = File.Exists(folder.RestoreIndex) ? File.ReadAllText(folder.RestoreIndex) : "null";
        folder.View = TaskView.Read(folder) ?? new(AgentJson.Read<CheckpointIndex>(index)?.Paths ?? [], [], null);
        (_home, _linked) = (folder.Home, [.. Others().Except(folder.View.Mounted)]);
    }

    public void Started(RunningAttempt attempt)
    {
        if (_linked.Count > 0) BackgroundTask.Observe(Follow(attempt.Execution.Exited));
    }

    public Task<AttemptEnd> Ended(AttemptEnd end, EndedExecution execution, CancellationToken cancel) =>
        Task.FromResult(end.Cause == AttemptEndCause.Completed && FindLostSave() is { } why
            ? end with { Cause = AttemptEndCause.Internal, Message = why }
            : end);

    public void Release() => _linked.ForEach(path => TaskPaths.Unlink(path, _home));

    /// <summary>The paths that the task, and the first member of its gang, have on this node without a mount.</summary>
    private IEnumerable<string> Usual() =>
        from task in new[] { Run.Task, FirstMember }.OfType<TaskId>()
        where TaskPaths.AreNeeded(Run.Template)
        select TaskPaths.In(stateFolder, task);

    private List<string> Others() =>
        [.. folder.View.Restored.Concat(Usual()).Except([folder.Home, folder.Shared ?? folder.Home])];

    /// <summary>A container loses what it writes outside its mounts. Engines would split a path at a comma.</summary>
    private bool IsMountable(string path) =>
        Run.Template.Image is null || (path.StartsWith('/') && !path.AsSpan().ContainsAny(",\"\n"));

    /// <summary>Members on one machine cannot wait for each other.</summary>
    private bool IsOwn(Assignment? holder) =>
        holder?.Attempt == assignment.Attempt || TaskPaths.ArePeers(holder, assignment);

    private void Link()
    {
        _linked = Run.Template.Image is null ? [.. Others().Except(folder.View.Mounted)] : [];
        foreach (var path in _linked)
        {
            TaskPaths.Link(path, _home);
            if (TaskPaths.HolderOf(path) is not { } holder || IsOwn(holder)) continue;

            // A lost agent on the same disk may never end the attempt that this one replaces.
            var isOfJob = holder.Attempt.Task.Job == Run.Task.Job;
            if (isOfJob && !Directory.Exists(AttemptFolder.Of(stateFolder, holder.Attempt).Path)) continue;
            throw new PreparationException(
                $"It waits for attempt {holder.Attempt}, which has the path '{OutputFiles.Shown(path)}' on this node. "
                + "The program may save there. To run both at once, use an image, or run the agent as root.")
            {
                MayWorkLater = true,
            };
        }
    }

    private async Task Follow(Task exited)
    {
        while (!await TaskWait.EndsWithin(exited, s_every, clock))
        {
            if (FindLostSave() is { } why) reports.NotKept(CheckpointProblem.SavedElsewhere, why);
        }
    }

    private string? FindLostSave()
    {
        try
        {
            var saves = from path in _linked
                        where Directory.Exists(path) && !IsOwn(TaskPaths.HolderOf(path))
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
