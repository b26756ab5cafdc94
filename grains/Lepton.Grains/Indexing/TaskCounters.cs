using Lepton.Contracts;
using Lepton.Model;
using Lepton.Scheduling.Estimation;
using Lepton.Scheduling.StateMachines.Jobs;

namespace Lepton.Grains.Indexing;

/// <summary>The counters of a job's ended tasks, the order of their ends, and the rows that may still change.</summary>
/// <remarks>An ended task takes five bytes.</remarks>
internal sealed class TaskCounters(JobRow job)
{
    private readonly Guid _order = Guid.NewGuid();
    private readonly List<int> _ends = [];
    private readonly Mark[] _marks = new Mark[job.Spec.TaskCount];
    private readonly Dictionary<int, TaskRow> _open = [];
    private JobTally _counted = new(job, default);
    private bool _hasDerived;

    private enum Mark : byte
    {
        NotEnded,

        /// <summary>The task has no row, and its job says that it never runs. A dispatch may be under way.</summary>
        Withdrawn,

        /// <summary>The task is cancelled, and becomes superseded if the job accepts another one.</summary>
        Cancelled,
        Counted,
    }

    public JobRow Job { get; private set; } = job;

    /// <summary>The rows that are in no counter yet.</summary>
    public IReadOnlyCollection<TaskRow> Open => _open.Values;

    /// <summary>Returns a tally that has met all rows but <see cref="Open"/>.</summary>
    public JobTally Tally(DateTimeOffset now) => _counted.At(Job, now, index => _marks[index] == Mark.Counted);

    /// <summary>Returns false if the row does not continue the earlier one, so that the counters are void.</summary>
    public bool Meet(JobRow row)
    {
        if (row.SubmittedAt != Job.SubmittedAt || (row.EndedAt is null && Job.EndedAt is not null)) return false;
        (Job, _hasDerived) = (row, false);
        _counted = Tally(default);
        foreach (var task in Open.ToList()) Meet(task);
        return true;
    }

    /// <inheritdoc cref="Meet(JobRow)"/>
    public bool Meet(TaskRow row)
    {
        var (index, group) = (row.Task.Index, Job.Spec.GroupOf(row.Task.Index));
        var seen = group.Seen(index, row.Phase, Job.Accepted, Job.EndedAt is not null);
        if (_marks[index] == Mark.Counted) return seen.IsTerminal();
        var hasRivals = group.Copies is not null || group.Compares is not null || group.Template.IsElasticGang
            || group.Template.Map is not null;
        var mark = !seen.IsTerminal() ? Mark.NotEnded
            : seen == TaskPhase.Cancelled && hasRivals && Job.EndedAt is null ? Mark.Cancelled
            : Mark.Counted;
        if (mark != Mark.NotEnded && _marks[index] != Mark.Cancelled) _ends.Add(index);
        _marks[index] = mark;
        if (mark == Mark.Counted)
        {
            _open.Remove(index);
            _counted.Meet(row);
        }
        else
        {
            _open[index] = row with { Run = null };
        }

        return true;
    }

    public bool HasEnded(int index) => _marks[index] != Mark.NotEnded;

    /// <summary>Returns the tasks that have ended after a cursor, and the cursor after these.</summary>
    public (List<int> Tasks, EndsCursor Next) After(EndsCursor cursor, int limit)
    {
        if (!_hasDerived) EndWithdrawn();
        var from = cursor.Order == _order && cursor.Position <= _ends.Count ? cursor.Position : 0;
        var tasks = _ends.GetRange(from, Math.Min(limit, _ends.Count - from));
        return (tasks, new(_order, from + tasks.Count));
    }

    public bool IsLast(EndsCursor cursor) =>
        Job.EndedAt is not null && _open.Count == 0 && cursor == new EndsCursor(_order, _ends.Count);

    private void EndWithdrawn()
    {
        // A set keeps the pass linear when many tasks were cancelled one by one.
        var (cancelled, rest) = (Job.CancelledIndexes.OrEmpty().ToHashSet(), Job with { CancelledIndexes = [] });
        for (var index = 0; index < _marks.Length; index++)
        {
            if (HasEnded(index) || TaskDerivation.Of(rest, index, _open.ContainsKey(index)) is not { } task) continue;
            if (!task.Phase.IsTerminal() && !cancelled.Contains(index)) continue;
            _marks[index] = Mark.Withdrawn;
            _ends.Add(index);
        }

        _hasDerived = true;
    }
}
