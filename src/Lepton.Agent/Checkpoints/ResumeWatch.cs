using Lepton.Agent.Attempts;
using Lepton.Contracts;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Checkpoints;

/// <summary>Reports whether the program reads its checkpoint before it saves a new one.</summary>
/// <param name="restored">Returns the files that the attempt was given.</param>
internal sealed class ResumeWatch(
    RunSpec run, RegionId region, AttemptFolder folder, Func<IEnumerable<CheckpointPart>> restored, SaveReports reports)
    : IAttemptHook, IDisposable
{
    private const int FilesAtMost = 4096;

    private readonly Lock _gate = new();
    private Dictionary<string, FileState> _given = [];

    /// <summary>The restored files that may hold the program's state, oldest first.</summary>
    private List<CheckpointPart> _saves = [];
    private FileReads? _reads;
    private long _beganAt;

    public static FileReads ReadsIn(AttemptFolder folder) =>
        new(folder.Confine(folder.Checkpoint), folder.Confine(folder.Restore), folder.NewDraft());

    public Task<AttemptEnd?> BeforeStart(CancellationToken cancel)
    {
        var files = restored().OrderBy(part => part.State.WrittenAt).ToList();
        _given = files.ToDictionary(part => part.Name, part => part.State);
        files.RemoveAll(part => part.State.SizeBytes == 0 || part.Name == CheckpointIndex.ManifestName);
        _saves = files.FindAll(part => !SideFiles.Names.IsMatch(part.Name));
        _reads = ReadsIn(folder);

        // The job's own files are older than this. The times of files are coarse.
        _beganAt = (DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() - 10) * 1_000_000;
        reports.SaveCompleted += () => Look(reads => AfterSave(reads, null));
        Look(reads =>
        {
            reads.Watch(files.TakeLast(FilesAtMost).Select(part => part.Name));
            if (files.Count == 0) Dispose();
            return CheckpointRead.NotYet;
        });
        return Task.FromResult<AttemptEnd?>(null);
    }

    /// <summary>The region keeps a verdict that the earlier agent has reached.</summary>
    public void Started(RunningAttempt attempt)
    {
        if (reports.Read == CheckpointRead.None) reports.Tell(CheckpointRead.Unknown);
    }

    /// <summary>The agent reads a restored file once it has a new path, or another node has changed it.</summary>
    public void BeforeAgentReads(FileState file) => Look(reads =>
    {
        reads.Forget(_given.Where(one => one.Value.Inode == file.Inode).Select(one => one.Key).ToHashSet());
        return CheckpointRead.NotYet;
    });

    public void Poll()
    {
        // A save is judged by a listing of the folder, which may be on a slow volume.
        if (!_gate.TryEnter()) return;
        Look(_ => CheckpointRead.NotYet);
        _gate.Exit();
    }

    public Task<AttemptEnd> Ended(AttemptEnd end, EndedExecution execution, CancellationToken cancel)
    {
        Look(reads => AfterSave(reads, end.Cause));
        Dispose();
        return Task.FromResult(end with { Read = reports.Read });
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _reads?.Dispose();
            _reads = null;
        }
    }

    private void Look(Func<FileReads, CheckpointRead> judge)
    {
        lock (_gate)
        {
            if (_reads is not { } reads) return;
            try
            {
                reads.Update();
                reports.Tell(reads.Read.Any(IsState) ? CheckpointRead.Read : judge(reads));
                if (reads.MayHaveMissed || _given.Count > FilesAtMost) reports.Tell(CheckpointRead.Unknown);
                if (reports.Read == CheckpointRead.Read) Dispose();
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                reports.Tell(CheckpointRead.Unknown);
                Dispose();
            }
        }
    }

    /// <summary>Settings are older than the newest save.</summary>
    private bool IsState(string name) =>
        !SideFiles.Names.IsMatch(name) || _saves.Count == 0 || _given[name].WrittenAt > _saves[^1].State.WrittenAt;

    private CheckpointRead AfterSave(FileReads reads, AttemptEndCause? ended)
    {
        var isDone = ended == AttemptEndCause.Completed;
        if (reads.Open.Any(name => !SideFiles.Names.IsMatch(name))) return CheckpointRead.Read;
        var written = (from entry in folder.Confine(folder.Checkpoint).Entries()
                       let state = entry.ReadState() ?? default
                       where state.Kind == FileKind.File
                       where _given.TryGetValue(entry.Name, out var old) ? state != old : state.WrittenAt >= _beganAt
                       select (entry.Name, state.SizeBytes)).ToList();

        // What a program writes before it loads is small, or of another type than its saves.
        var largest = _saves.Select(part => part.State.SizeBytes).DefaultIfEmpty().Max();
        var types = _saves.Where(part => part.State.SizeBytes * 4 >= largest).Select(p => TypeOf(p.Name)).ToHashSet();
        var hasSaved = _saves.Count > 0 && written.Exists(file => !SideFiles.Names.IsMatch(file.Name)
            && types.Contains(TypeOf(file.Name)) && (isDone || file.SizeBytes * 4 >= largest));

        // After a move, the upload of this save reads the restored files.
        var hasMoved = RestoreSpec.Of(run, 0).References
            .Any(set => CheckpointIndex.ParseReference(set, region).Region != region);

        // A program may save its initial state and then load, so the watch lasts until the next save.
        if (hasMoved || (hasSaved && reports.Read > CheckpointRead.NotYet)) Dispose();
        if (!hasSaved) return hasMoved && ended is null ? CheckpointRead.Unknown : CheckpointRead.NotYet;
        var isSure = !reads.MayHaveMissed && reports.Read != CheckpointRead.Unknown
            && !written.Exists(file => reads.Read.Contains(file.Name));
        return isSure ? CheckpointRead.Unread : CheckpointRead.Unknown;
    }

    private static string TypeOf(string name) => string.Concat(Path.GetExtension(name).Where(char.IsLetter));
}
