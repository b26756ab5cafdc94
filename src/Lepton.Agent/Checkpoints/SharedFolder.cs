using Lepton.Agent.Attempts;
using Lepton.Agent.Data;
using Lepton.Agent.Volumes;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Checkpoints;

/// <summary>Puts the checkpoint folder of a gang member on the volume that all members have.</summary>
/// <remarks>The first member restores the folder and keeps its sets. The others help to upload them.</remarks>
/// <param name="volume">Null if the members' nodes have no checkpoint volume in common.</param>
/// <param name="writers">See <see cref="Writers.Below"/>.</param>
internal sealed class SharedFolder(
    Assignment assignment,
    AttemptFolder folder,
    CheckpointFolder files,
    Volume? volume,
    SharedUploads uploads,
    Func<ConfinedFolder, string?, HashSet<ulong>> writers,
    TimeProvider clock) : IAttemptHook, IDisposable
{
    private static readonly TimeSpan s_firstBeginsWithin = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan s_leavesWithin = TimeSpan.FromSeconds(30);

    private readonly CancellationTokenSource _over = new();
    private FolderMembers? _members;
    private RunningAttempt? _running;
    private bool _isLast;

    private RunSpec Run => assignment.Run;

    private CheckpointVolume Layout => field ??= new(volume!, Run);

    private string? Name => (_members!.Rank == 0 ? _members.Own : _members[0])?.Folder;

    private string LinkIsLost => $"The program has replaced '{folder.CheckpointInWork}', which was a link to the "
        + "gang's shared folder. Let it remove only what is in that folder, or set checkpoint.shared: false.";

    public static string FirstNode(Assignment assignment) =>
        assignment.GangNodes[assignment.Run.Template.WorldRanks().First].Name;

    public async Task Reserve(Reservation reservation, CancellationToken cancel)
    {
        const string Apart = "The nodes of the members name different volumes with --checkpoint-volume. Use placement "
            + "to keep the gang on nodes that share one.";
        if (volume is null) throw new PreparationException(Apart);
        await TaskVolumes.Use(volume, Open, cancel);
        BackgroundTask.Observe(Beats());

        bool Open()
        {
            Layout.Open();
            var name = Run.RankInWorld() == 0 ? Layout.Begin(assignment.Attempt.Number) : null;
            (_members = NewMembers()).Change(own => own with { Folder = name });
            _members.Beat();
            if (name is not null) BackgroundTask.Observe(Task.Run(Layout.RemoveAbandoned, CancellationToken.None));
            return true;
        }
    }

    /// <summary>Replaces the member's own folder, after the job's files were unpacked.</summary>
    public async Task Join(CancellationToken cancel)
    {
        var (members, until) = (_members!, clock.GetUtcNow() + s_firstBeginsWithin);
        if (members.Rank > 0)
        {
            await members.While(
                () => members[0] is null ? clock.GetUtcNow() < until : members.IsBefore(0, MemberPhase.Running),
                cancel);
            if (members[0] is not { IsPrepared: true })
            {
                throw new PreparationException($"The first member has not prepared the folder on {volume!.Name}.")
                {
                    MayWorkLater = true,
                    WaitsForGang = true,
                };
            }
        }
        else if (Run is { RestoreFrom: not null, GangSets: null } && Run.Template.CheckpointShared is null)
        {
            // The members have saved with manifests in separate folders, so each needs its own set again.
            Deletions.Delete(new(Path.Combine(Layout.GangFolder, Name!)), WhyDeleted.Replaced);
            members.Change(own => own with { Folder = null });
        }

        var local = folder.Checkpoint;
        if (!Enter()) return;
        if (members.Rank == 0) await CopyJobFiles(local, cancel);
        if (folder.CheckpointInWork is not { } link) return;
        Deletions.Delete(folder.Confine(local), WhyDeleted.Remakable);
        folder.Confine(folder.Work).MakeLink(link, folder.Checkpoint);
    }

    public Task Prepare(WorkloadDraft draft, CancellationToken cancel)
    {
        if (folder.Shared is { } path)
        {
            draft.SharedFolders.Add(path);
            var top = folder.Confine(path);
            if (draft.User is { } user && _members!.Rank == 0) top.Give(user.Id, user.Group, _ => false);
            if (top.StateOf("")?.Owner != (draft.User?.Id ?? FileRights.User))
            {
                throw new PreparationException(
                    $"The user of team {Run.Tenant} has another id here than on the first member's node, so they "
                    + "cannot share a checkpoint folder. Give the agents the same --team-users, or set "
                    + "checkpoint.shared: false.");
            }
        }

        _members!.Change(own => own with { Phase = MemberPhase.Running, IsPrepared = true });
        _members.Beat();
        return Task.CompletedTask;
    }

    public void Adopt()
    {
        if (volume is null) throw new IOException($"The agent has no volume {assignment.CheckpointVolume} any more.");
        (_members = NewMembers()).Beat();
        if (!_members.Own.IsPrepared) throw new IOException($"The gang's folder on {volume.Name} is gone.");
        Enter();
        BackgroundTask.Observe(Beats());
    }

    public void Started(RunningAttempt attempt) => _running = attempt;

    public Task<AttemptEnd> Ended(AttemptEnd end, EndedExecution execution, CancellationToken cancel)
    {
        _isLast = end.Cause is AttemptEndCause.Completed or AttemptEndCause.Cancelled;
        return Task.FromResult(end.Cause == AttemptEndCause.Completed && IsLinkReplaced()
            ? end with { Cause = AttemptEndCause.Internal, Message = LinkIsLost }
            : end);
    }

    /// <summary>The last member that ends removes the files, before the gang can start again.</summary>
    public void Release()
    {
        _over.Cancel();
        if (_members is not { } members) return;
        var leaving = Task.Run(() =>
        {
            members.Change(own => own with { Phase = MemberPhase.Done });
            members.Beat();
            if (members.AreAllDone()) Layout.End(Name, _isLast);
        });
        Task.WaitAny([leaving], s_leavesWithin);
    }

    public void Dispose() => _over.Dispose();

    private FolderMembers NewMembers() => new(
        Layout.StartFolder,
        Run.RankInWorld(),
        RestoreSpec.Of(Run, 0).Members,
        () => folder.Shared is null ? [] : writers(folder.Confine(folder.Checkpoint), Run.Template.CheckpointFolder),
        clock);

    private bool Enter()
    {
        if (Name is not { } name) return false;
        (folder.Shared, files.Members) = (Path.Combine(Layout.GangFolder, Path.GetFileName(name)), _members);
        return true;
    }

    private bool IsLinkReplaced() => folder is { Shared: not null, CheckpointInWork: { } link }
        && folder.Confine(folder.Work) is var work && work.StateOf(link) is not null && work.LinkTarget(link) is null;

    private async Task Beats()
    {
        using var timer = new PeriodicTimer(FolderMembers.BeatEvery, clock);
        var over = _over.Token;
        while (await timer.WaitForNextTickAsync(CancellationToken.None) && !over.IsCancellationRequested)
        {
            _members!.Beat();
            if (_members.Rank > 0) uploads.Serve(_members, over);
            if (_running is { Execution.Exited.IsCompleted: false } && IsLinkReplaced())
            {
                _running.Stop(AttemptEndCause.Internal, null, LinkIsLost);
            }
        }
    }

    private async Task CopyJobFiles(string local, CancellationToken cancel)
    {
        var (from, to) = (new TaskFolder(local, folder.OfTask), folder.Confine(folder.Checkpoint));
        to.MakeFolder();
        foreach (var entry in from.Read().Where(entry => entry.Why is null))
        {
            await using var source = new FileStream(from.OpenToRead(entry.Name), FileAccess.Read);
            await using var target = to.Create(entry.Name, from.StateOf(entry.Name).Mode);
            await source.CopyToAsync(target, cancel);
        }
    }
}
