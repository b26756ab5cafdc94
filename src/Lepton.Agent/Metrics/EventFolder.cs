using Lepton.Agent.Data;

namespace Lepton.Agent.Metrics;

/// <summary>The TensorBoard event files that a task has in its output folder.</summary>
internal sealed class EventFolder(string folder, TaskFolder files, TimeProvider time)
{
    private const string NamePart = "tfevents";
    private const int FilesAtMost = 32;
    private const int DepthAtMost = 6;

    /// <summary>To look for new files costs more than to look into known ones.</summary>
    private static readonly TimeSpan s_lookEvery = TimeSpan.FromSeconds(5);

    /// <summary>Folders whose name says which of several curves of the same tag it is.</summary>
    private static readonly string[] s_parts = ["train", "val", "valid", "validation", "eval", "test"];

    private readonly List<EventFile> _files = [];
    private long _lookedAt = time.GetTimestamp();

    public IReadOnlyList<EventFile> Files => _files;

    /// <summary>Reads what was written since the last call.</summary>
    /// <param name="isLast">Look for new files in any case: the task is over.</param>
    public void Read(Action<EventFile, MetricPoint, long> take, bool isLast)
    {
        if (isLast || time.GetElapsedTime(_lookedAt) >= s_lookEvery) Look();
        foreach (var file in _files) file.Read((point, behind) => take(file, point, behind));
    }

    private void Look()
    {
        _lookedAt = time.GetTimestamp();
        if (!Directory.Exists(folder)) return;
        var options = new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = DepthAtMost, AttributesToSkip = FileAttributes.ReparsePoint };
        foreach (var path in Directory.EnumerateFiles(folder, $"*{NamePart}*", options))
        {
            if (_files.Count == FilesAtMost) return;
            if (_files.Exists(f => f.Path == path)) continue;
            var name = Path.GetRelativePath(folder, path);
            _files.Add(new EventFile(path, PrefixOf(path), () => files.Hold(name, out _)));
        }
    }

    private static string PrefixOf(string path)
    {
        var last = Path.GetFileName(Path.GetDirectoryName(path))!;
        return s_parts.Contains(last, StringComparer.OrdinalIgnoreCase) ? $"{last}/" : "";
    }
}
