using Lepton.Contracts;
using Lepton.Linux;

namespace Lepton.Agent.Checkpoints;

/// <summary>Records what a gang member removes and renames, which the other members' folders do not show.</summary>
/// <param name="known">The names whose removal counts besides that of folders, each with its time.</param>
internal sealed class FolderHistory(ConfinedFolder top, Dictionary<string, long> known, TimeProvider fileClock)
    : IDisposable
{
    private const int RemovalsKept = 10_000;

    private readonly Lock _gate = new();
    private readonly RenameWatch _watch = new(top);
    private readonly OrderedDictionary<string, string> _renamed = [];
    private IReadOnlyList<CheckpointPart> _seen = [];
    private HashSet<string> _present = [], _folders = [];

    /// <summary>Takes in all files of the folder.</summary>
    public void See(IReadOnlyList<CheckpointPart> parts)
    {
        lock (_gate)
        {
            foreach (var (from, to, isFolder) in _watch.Read()) Moved(from, to, isFolder);
            if (!parts.SequenceEqual(_seen))
            {
                _present = [.. parts.SelectMany(part => CheckpointIndex.Above(part.Name))];
                _folders = [.. _present.Except(parts.Select(part => part.Name))];
                var gone = _seen.Where(part => !_present.Contains(part.Name)).ToLookup(part => part.State);
                foreach (var part in parts.Except(_seen).Where(part => gone.Contains(part.State)))
                {
                    Moved(gone[part.State].First().Name, part.Name, isFolder: false);
                }
            }

            _seen = parts;
            var now = (fileClock.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick;
            foreach (var name in _folders) known[name] = now;
        }
    }

    /// <summary>The former names of the folders whose files are now in another, newest first.</summary>
    public List<string> Renamed()
    {
        lock (_gate)
        {
            return [.. _renamed.Reverse().Where(one => _present.Contains(one.Value)).Select(one => one.Key)
                .Where(IsGone)];
        }
    }

    /// <summary>The removed names, newest first, each with the time at which it was last seen.</summary>
    public Dictionary<string, long> Removed()
    {
        lock (_gate)
        {
            var renamed = Renamed().ToHashSet();
            var gone = known.Where(one => !_present.Contains(one.Key)).OrderByDescending(one => one.Value)
                .Take(RemovalsKept).Where(one => IsGone(one.Key)).ToDictionary();
            return gone.Where(one => !renamed.Contains(one.Key) && !gone.ContainsKey(Path.GetDirectoryName(one.Key)!))
                .ToDictionary();
        }
    }

    /// <summary>The agent has removed this file for another member.</summary>
    public void Forget(string file)
    {
        lock (_gate)
        {
            foreach (var name in CheckpointIndex.Above(file)) known.Remove(name);
        }
    }

    public void Dispose()
    {
        lock (_gate) _watch.Dispose();
    }

    private bool IsGone(string name) => !RawName.HasBytes(name) && top.StateOf(name) is null
        && !CheckpointIndex.Above(name).Any(above => top.LinkTarget(above) is not null);

    private void Moved(string from, string to, bool isFolder)
    {
        var source = isFolder ? from : Path.GetDirectoryName(from)!;
        if (source != "" && source != Path.GetDirectoryName(to)) _renamed[source] = to;
        if (_renamed.Count > RemovalsKept) _renamed.RemoveAt(0);
    }
}
