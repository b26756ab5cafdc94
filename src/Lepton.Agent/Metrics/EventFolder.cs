using Lepton.Agent.Attempts;
using Lepton.Agent.Data;
using Lepton.Linux;

namespace Lepton.Agent.Metrics;

/// <summary>The TensorBoard event files that a task writes into its output, checkpoint or working folder.</summary>
/// <param name="declared">The outputs of the task's spec.</param>
internal sealed class EventFolder(
    AttemptFolder folder, IEnumerable<string> declared, CurveNames names, TimeProvider time)
{
    public const int FilesAtMost = 256;

    private const int DepthAtMost = 6;
    private const int EntriesSearched = 2_000;

    /// <summary>To look for new files costs more than to look into known ones.</summary>
    private static readonly TimeSpan s_lookEvery = TimeSpan.FromSeconds(5);

    /// <summary>PyTorch, Lightning and the examples of Keras write here unless they are told otherwise.</summary>
    private static readonly string[] s_usual = ["runs", "lightning_logs", "logs"];

    private readonly List<EventFile> _files = [];
    private long _lookedAt = time.GetTimestamp();

    public IReadOnlyList<EventFile> Files => _files;

    /// <summary>The task has more event files than are read.</summary>
    public bool HasTooMany { get; private set; }

    /// <summary>Reads what was written since the last call.</summary>
    /// <param name="isLast">Look for new files in any case: the task is over.</param>
    public void Read(Action<EventFile, MetricPoint, long> take, bool isLast)
    {
        if (isLast || time.GetElapsedTime(_lookedAt) >= s_lookEvery) Look();
        foreach (var file in _files)
        {
            try
            {
                file.Read((point, behind) => take(file, point with { Name = names.Of(file.Run, point.Name) }, behind));
            }
            catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
            {
                // The next look drops a file that is gone.
            }
        }
    }

    private void Look()
    {
        _lookedAt = time.GetTimestamp();
        var gone = _files.FindAll(file => StateOf(file.Path)?.Kind != FileKind.File);
        _files.RemoveAll(gone.Contains);
        foreach (var run in gone.Select(f => f.Run).Except(_files.Select(f => f.Run))) names.Forget(run);

        // A working folder may hold a data set, so only some of its folders are searched.
        var tops = s_usual.Union(declared.Select(pattern => pattern.Split('/')[0]));
        var inWork = tops.Select(top => Path.Combine(folder.Work, top)).Concat(NestedRuns());
        if (folder is { CheckpointInWork: not null, Shared: null }) inWork = inWork.Append(folder.Checkpoint);
        Add(folder.Work, inWork.SelectMany(Below).Distinct().Where(IsOfAttempt), gone);
        var apart = folder.Shared is null ? folder.DefaultCheckpoint : folder.Checkpoint;
        Add(apart, Below(apart).Where(IsOfAttempt), gone);
        Add(folder.Out, Below(folder.Out), gone);
    }

    /// <summary>Hugging Face's Trainer writes to <c>runs</c> below its output folder.</summary>
    private IEnumerable<string> NestedRuns() =>
        from entry in folder.Confine(folder.Work).Entries(depth: 1, skipsHidden: true)
            .Where(entry => entry.Kind != FileKind.Link).Take(EntriesSearched)
        where entry.Kind == FileKind.Folder
        select Path.Combine(folder.Work, entry.Name, "runs");

    private FileState? StateOf(string path) => folder.Confine(path).StateOf("");

    private bool IsOfAttempt(string path) => StateOf(path)?.WrittenAt >= folder.BeganAt;

    /// <remarks>A file of the same name in the other folder is a copy, and one that is gone was moved.</remarks>
    private void Add(string top, IEnumerable<string> paths, List<EventFile> gone)
    {
        var known = _files.Select(file => file.Path).ToHashSet(StringComparer.Ordinal);
        var elsewhere = known.Where(path => !IsBelow(top, path)).Select(Path.GetFileName).ToHashSet();
        foreach (var path in paths.Where(path => !known.Contains(path)).Order(StringComparer.Ordinal))
        {
            var name = Path.GetFileName(path);
            if (elsewhere.Contains(name)) continue;
            HasTooMany |= _files.Count >= FilesAtMost;
            if (_files.Count >= FilesAtMost) return;
            var moved = gone.Find(file => !IsBelow(top, file.Path) && Path.GetFileName(file.Path) == name);
            var files = new TaskFolder(top, folder.OfTask);
            _files.Add(new EventFile(files, path, Path.GetRelativePath(top, path)) { Position = moved?.Position ?? 0 });
        }
    }

    private static bool IsBelow(string top, string path) => path.StartsWith(top + "/", StringComparison.Ordinal);

    /// <summary>A link would show the same files under a second name.</summary>
    private IEnumerable<string> Below(string top) =>
        folder.Confine(Path.GetDirectoryName(top)!).LinkTarget(Path.GetFileName(top)) is not null
            ? []
            : from entry in folder.Confine(top).Entries(depth: DepthAtMost)
              where entry.Kind == FileKind.File && !RawName.HasBytes(entry.Name)
              where Path.GetFileName(entry.Name).Contains("tfevents", StringComparison.Ordinal)
              select Path.Combine(top, entry.Name);
}
