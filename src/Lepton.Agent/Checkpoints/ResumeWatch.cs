using Lepton.Agent.Attempts;
using Lepton.Contracts;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Checkpoints;

/// <summary>Reports whether the program reads a main file of its checkpoint before it saves a new one.</summary>
/// <param name="restored">Returns the files that the attempt was given.</param>
internal sealed class ResumeWatch(
    RunSpec run, RegionId region, AttemptFolder folder, Func<IEnumerable<CheckpointPart>> restored, SaveReports reports)
    : IAttemptHook, IDisposable
{
    private const int FilesAtMost = 4096;

    /// <summary>A file that has changed within so many nanoseconds may still grow.</summary>
    private const long StillWritten = 1_000_000_000;

    /// <summary>A member that is stopped so soon may have been stopped because another one could not load.</summary>
    private static readonly TimeSpan s_loading = TimeSpan.FromMinutes(2);

    private readonly Lock _gate = new();
    private Dictionary<string, FileState> _given = [];
    private MainFiles _main = new([]);
    private FileReads? _reads;
    private long _beganAt;
    private bool _hasSaved;

    private static long Now => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() * 1_000_000;

    public static FileReads ReadsIn(AttemptFolder folder) =>
        new(folder.Confine(folder.Checkpoint), folder.Confine(folder.Restore), folder.NewDraft());

    public Task<AttemptEnd?> BeforeStart(CancellationToken cancel)
    {
        var files = restored().OrderBy(part => part.State.WrittenAt).ToList();
        _given = files.ToDictionary(part => part.Name, part => part.State);
        files.RemoveAll(part => part.State.SizeBytes == 0 || part.Name == CheckpointIndex.ManifestName);
        _main = new(files);
        _reads = ReadsIn(folder);

        // The job's own files are older than this. The times of files are coarse.
        _beganAt = Now - 10_000_000;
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
    /// <remarks>It may also see a truncation before the kernel, which first frees the blocks, reports it.</remarks>
    public void BeforeAgentReads(FileState file) => Look(reads =>
    {
        var names = _given.Where(one => one.Value.Inode == file.Inode).ToList();
        var isTruncated = names.Exists(one => file.SizeBytes < one.Value.SizeBytes);
        reads.Forget(names.Select(one => one.Key).ToHashSet(), isTruncated);
        return CheckpointRead.NotYet;
    });

    public void Poll()
    {
        // A save is judged by a listing of the folder, which may be on a slow volume.
        if (!_gate.TryEnter()) return;
        Look(reads => OfReads(reads, reads.Read, mayWait: true) ?? CheckpointRead.NotYet);
        _gate.Exit();
    }

    public Task<AttemptEnd> Ended(AttemptEnd end, EndedExecution execution, CancellationToken cancel)
    {
        Look(reads => AfterSave(reads, end.Cause));
        Dispose();
        if (MayHaveFailedToLoad(end, execution)) reports.Tell(CheckpointRead.Doubtful);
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
                reports.Tell(judge(reads));
                if (reads.MayHaveMissed || _given.Count > FilesAtMost) reports.Tell(CheckpointRead.Unknown);
                if (reports.Read is CheckpointRead.Read or CheckpointRead.Doubtful) Dispose();
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                reports.Tell(CheckpointRead.Unknown);
                Dispose();
            }
        }
    }

    /// <summary>Judges the reads of main files. Returns null if there is none, or it is too early to tell.</summary>
    /// <remarks>A program that begins anew may read its old checkpoint too, to make a backup of it.</remarks>
    private CheckpointRead? OfReads(FileReads reads, IEnumerable<string> names, bool mayWait)
    {
        var main = names.Where(_main.Contains).ToList();
        if (main.Count == 0) return null;
        if (_hasSaved) return CheckpointRead.Doubtful;
        var saves = folder.Confine(folder.Checkpoint);
        var earlier = main.Select(reads.WrittenBefore).MinBy(written => written.Count())!
            .Where(_main.HasTypeOfSave).Select(saves.StateOf).ToList();

        // A file that is gone has been renamed, as saves are.
        if (earlier.Exists(file => file is null || _main.HasSizeOfSave(file.Value.SizeBytes)))
        {
            return CheckpointRead.Doubtful;
        }

        return mayWait && earlier.Exists(file => file?.WrittenAt > Now - StillWritten) ? null : CheckpointRead.Read;
    }

    private CheckpointRead AfterSave(FileReads reads, AttemptEndCause? ended)
    {
        var used = reads.Read.Union(reads.Open).ToList();
        if (OfReads(reads, used, mayWait: false) is { } verdict) return verdict;
        var written = Written();
        var hasSaved = HasSave(written, isDone: ended == AttemptEndCause.Completed);

        // After a move, the upload of this save reads the restored files.
        var hasMoved = RestoreSpec.Of(run, 0).References
            .Any(set => CheckpointIndex.ParseReference(set, region).Region != region);

        // A program may save its initial state and then load, so the watch lasts until the next save.
        if (hasMoved || (hasSaved && _hasSaved)) Dispose();
        if (!hasSaved) return hasMoved && ended is null ? CheckpointRead.Unknown : CheckpointRead.NotYet;
        _hasSaved = true;

        // Its state may be in a file that does not look like it.
        if (used.Exists(name => !SideFiles.Names.IsMatch(name))) return CheckpointRead.Doubtful;
        var isSure = !reads.MayHaveMissed && reports.Read != CheckpointRead.Unknown
            && !written.Exists(file => reads.Read.Contains(file.Name));
        return isSure ? CheckpointRead.Unread : CheckpointRead.Unknown;
    }

    /// <summary>A read shows no resume if the program then fails, and has not saved.</summary>
    private bool MayHaveFailedToLoad(AttemptEnd end, EndedExecution execution)
    {
        if (reports.Read != CheckpointRead.Read || end.Cause == AttemptEndCause.Completed) return false;
        var hasFailed = end.Cause is AttemptEndCause.ExitNonZero or AttemptEndCause.OutOfMemory
            or AttemptEndCause.Stalled;
        var mayFollow = run.Gang is not null && end.Cause == AttemptEndCause.Preempted
            && end.EndedAt - execution.StartedAt < s_loading;
        return !end.IsRequeue && (hasFailed || mayFollow)
            && !Written().Exists(file => _main.Contains(file.Name) || HasSave([file], isDone: false));
    }

    private bool HasSave(List<(string Name, long SizeBytes)> written, bool isDone) =>
        written.Exists(file => _main.HasTypeOfSave(file.Name) && (isDone || _main.HasSizeOfSave(file.SizeBytes)));

    private List<(string Name, long SizeBytes)> Written() =>
    [
        .. from entry in folder.Confine(folder.Checkpoint).Entries()
           let state = entry.ReadState() ?? default
           where state.Kind == FileKind.File
           where _given.TryGetValue(entry.Name, out var old) ? state != old : state.WrittenAt >= _beganAt
           select (entry.Name, state.SizeBytes),
    ];
}
