using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>
/// Finds an output of a task by its name. Of a task with very many the list is kept for a while, because whoever
/// fetches one of them fetches the next.
/// </summary>
internal sealed class OutputIndex(TimeProvider time)
{
    /// <summary>Beyond so many names, the lists that were used longest ago go. The newest one stays.</summary>
    private const int MostNames = 1_000_000;

    private static readonly TimeSpan s_kept = TimeSpan.FromMinutes(1);

    /// <summary>By their hashes, in the order of their last use.</summary>
    private readonly OrderedDictionary<string, Dictionary<string, ArtifactRef>> _lists = [];
    private ITimer? _end;

    /// <param name="outputs">As the record of the task names them.</param>
    /// <param name="open">Opens the list, wherever it lies.</param>
    /// <returns>Null: it has none of that name.</returns>
    public async Task<ArtifactRef?> Find(
        ImmutableArray<ArtifactRef> outputs,
        string name,
        Func<ArtifactRef, CancellationToken, Task<Stream>> open,
        CancellationToken cancel)
    {
        if (outputs.FirstOrDefault(o => o.Name == name && o.Listed == 0) is { } direct) return direct;
        if (OutputList.In(outputs) is not { } list) return null;
        Dictionary<string, ArtifactRef>? known;
        lock (_lists) known = _lists.GetValueOrDefault(list.Sha256);
        if (known is null)
        {
            await using var content = await open(list, cancel);
            known = (await OutputList.Read(content, cancel)).ToDictionary(o => o.Name);
        }

        Keep(list.Sha256, known);
        return known.GetValueOrDefault(name);
    }

    private void Keep(string hash, Dictionary<string, ArtifactRef> list)
    {
        lock (_lists)
        {
            var isNew = !_lists.Remove(hash);
            _lists.Add(hash, list);
            while (isNew && _lists.Count > 1 && _lists.Values.Sum(one => one.Count) > MostNames) _lists.RemoveAt(0);
            _end ??= time.CreateTimer(_ => Clear(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            _end.Change(s_kept, Timeout.InfiniteTimeSpan);
        }
    }

    private void Clear()
    {
        lock (_lists) _lists.Clear();
    }
}
