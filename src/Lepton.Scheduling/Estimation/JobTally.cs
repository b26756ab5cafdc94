using Lepton.Model;

namespace Lepton.Scheduling.Estimation;

/// <summary>
/// How far a job is by the records of its tasks, and how long it may still take: what is left to run, by what tasks like
/// it took, over as many at a time as run now.
/// </summary>
/// <remarks>Cost: O(records), and the run time of each task that runs.</remarks>
public sealed class JobTally
{
    private readonly JobRow _job;
    private readonly DateTimeOffset _now;
    private readonly List<Group> _groups;

    /// <summary>Taken out of the queue, and no record of theirs was met.</summary>
    private readonly HashSet<int> _withdrawn;

    public JobTally(JobRow job, DateTimeOffset now)
    {
        (_job, _now) = (job, now);
        _groups = [.. job.Spec.Groups.Select(g => new Group(g))];
        _withdrawn = [.. job.CancelledIndexes.OrEmpty()];
    }

    /// <summary>Takes in the record of a task. A task without one has never left the queue.</summary>
    public void Meet(TaskRow row)
    {
        var group = _groups.First(g => g.Spec.Contains(row.Task.Index));
        _withdrawn.Remove(row.Task.Index);
        group.Met++;
        if (row.Attempt - row.Attempts.OrEmpty().Count(attempt => attempt.WasSetup) > 1) group.Retried++;
        group.Told ??= row.Current?.ExpectedRun;
        switch (group.Spec.Seen(row.Task.Index, row.Phase, _job.Accepted, _job.EndedAt is not null))
        {
            case TaskPhase.Succeeded:
                group.Succeeded++;
                group.Learn(KeptRun.Whole(row.Done, row.Current?.End));
                break;
            case TaskPhase.Cancelled: group.Cancelled++; break;
            case TaskPhase.Superseded: group.Superseded++; break;
            case var phase when phase.IsTerminal(): group.Failed++; break;
            case TaskPhase.Pending: group.Waiting++; break;
            default: group.Running.Add(_now - (row.Current?.LeasedAt ?? _now) + (row.Done?.Kept ?? default)); break;
        }
    }

    public JobCounts Counts()
    {
        foreach (var group in _groups) Settle(group);
        return new JobCounts(
            _groups.Sum(g => g.Waiting),
            _groups.Sum(g => g.Running.Count),
            _groups.Sum(g => g.Succeeded),
            _groups.Sum(g => g.Failed),
            _groups.Sum(g => g.Cancelled),
            _groups.Sum(g => g.Retried),
            Left())
        {
            Superseded = _groups.Sum(g => g.Superseded),
        };
    }

    /// <summary>Copies a tally that has met only ended tasks, for a later state of its job.</summary>
    internal JobTally At(JobRow job, DateTimeOffset now, Predicate<int> wasMet)
    {
        var copy = new JobTally(job, now);
        copy._withdrawn.RemoveWhere(wasMet);
        for (var i = 0; i < _groups.Count; i++) copy._groups[i] = _groups[i].Copy();
        return copy;
    }

    /// <summary>What has no record waits, or will never run.</summary>
    private void Settle(Group group)
    {
        var rest = group.Spec.Count - group.Met;
        var isOff = _job.EndedAt is not null || _job.CancelAsked
            || _job.DoomedGroups.OrEmpty().Any(d => d.Group == group.Spec.Name);
        var never = isOff ? rest : _withdrawn.Count(group.Spec.Contains);
        group.Cancelled += never;
        group.Waiting += rest - never;
        group.Met = group.Spec.Count;
    }

    /// <summary>Null: nothing runs, or nobody knows how long it takes.</summary>
    private TimeSpan? Left()
    {
        var running = _groups.Sum(g => g.Running.Count);
        if (running == 0) return null;
        var (work, longest) = (TimeSpan.Zero, TimeSpan.Zero);
        foreach (var group in _groups.Where(g => g.Waiting + g.Running.Count > 0))
        {
            if (group.Usual is not { } each) return null;
            work += each * group.Waiting;
            foreach (var rest in group.Running.Where(ran => ran < each).Select(ran => each - ran))
            {
                work += rest;
                if (rest > longest) longest = rest;
            }
        }

        if (work == TimeSpan.Zero) return null;
        return work / running > longest ? work / running : longest;
    }

    private sealed class Group(TaskGroup spec)
    {
        private int _ended;
        private TimeSpan _took;

        public TaskGroup Spec => spec;

        public int Met { get; set; }

        public int Waiting { get; set; }

        public int Succeeded { get; set; }

        public int Failed { get; set; }

        public int Cancelled { get; set; }

        public int Superseded { get; set; }

        public int Retried { get; set; }

        /// <summary>For how long each that runs has done so.</summary>
        public List<TimeSpan> Running { get; private set; } = [];

        /// <summary>What was expected of them before any was over.</summary>
        public TimeSpan? Told { get; set; } = spec.Template.ExpectedRun;

        public TimeSpan? Usual => _ended > 0 ? _took / _ended : Told;

        public Group Copy()
        {
            var copy = (Group)MemberwiseClone();
            copy.Running = [];
            return copy;
        }

        public void Learn(TimeSpan? whole)
        {
            if (whole is not { } took) return;
            _ended++;
            _took += took;
        }
    }
}
