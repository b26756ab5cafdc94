using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Grains.Indexing;

/// <summary>Which rows of jobs and tasks were written since the index last looked. Any thread may add to it.</summary>
/// <param name="most">Beyond so many tasks only their jobs are noted, and beyond so many jobs nothing.</param>
internal sealed class ChangeLog(int most = 200_000)
{
    public const string Jobs = "job/";

    private readonly Lock _gate = new();
    private Dictionary<JobId, HashSet<int>?>? _changed;
    private int _tasks;

    public void Note(IReadOnlyList<RowWrite> batch)
    {
        for (var i = 0; i < batch.Count; i++)
        {
            var (key, _, value) = batch[i];
            if (value?.Row is TaskRow row && key.StartsWith("task/", StringComparison.Ordinal))
            {
                Note(row.Task.Job, row.Task.Index);
            }
            else if (key.StartsWith(Jobs, StringComparison.Ordinal) && JobId.TryParse(key[Jobs.Length..], out var job))
            {
                Note(job, null);
            }
        }
    }

    /// <summary>By job its changed tasks, or null for all of it. Null as a whole: anything may have changed.</summary>
    public Dictionary<JobId, HashSet<int>?>? Take()
    {
        lock (_gate)
        {
            (var taken, _changed, _tasks) = (_changed, [], 0);
            return taken;
        }
    }

    /// <summary>Notes nothing until the next <see cref="Take"/>.</summary>
    public void Abandon()
    {
        lock (_gate) _changed = null;
    }

    private void Note(JobId job, int? task)
    {
        lock (_gate)
        {
            if (_changed is null) return;
            if (task is not { } index || ++_tasks > most) _changed[job] = null;
            else if (_changed.TryGetValue(job, out var tasks)) tasks?.Add(index);
            else _changed[job] = [index];
            if (_changed.Count > most) _changed = null;
        }
    }
}
