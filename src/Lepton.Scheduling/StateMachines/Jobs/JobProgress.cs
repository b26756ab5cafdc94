using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Sweeps;

namespace Lepton.Scheduling.StateMachines.Jobs;

/// <summary>
/// How far a job is: a byte per task and a few counts per group. The same function of spec and outcomes for the job, which is told them one by
/// one, and for the region, which reads them from the task rows.
/// </summary>
/// <remarks>Cost: one byte per task; an outcome is O(1), the last or a bad one of a group O(tasks of the groups behind it).</remarks>
internal sealed partial class JobProgress
{
    private const int Marks = 5;

    private readonly JobSpec _spec;
    private readonly TaskMark[] _marks;
    private readonly GroupState[] _groups;
    private readonly SortedDictionary<int, ImmutableArray<ArtifactRef>> _artifacts = [];
    private readonly int[] _counts = new int[Marks];

    private bool _isHeld;

    /// <param name="isHeld">The job waits for other jobs: no group is ready before <see cref="Release"/>.</param>
    public JobProgress(JobSpec spec, bool isHeld = false)
    {
        (_spec, _isHeld) = (spec, isHeld);
        _marks = new TaskMark[spec.TaskCount];
        _counts[(int)TaskMark.Open] = spec.TaskCount;
        // What a comparison says may make the next one ready.
        var feeding = spec.Groups.SelectMany(g => g.DependsOn.OrEmpty())
            .Concat(spec.Groups.Where(g => g.Compares is not null).Select(g => g.Name)).ToHashSet(StringComparer.Ordinal);
        _groups = [.. spec.Groups.Select(g => new GroupState(g, feeding.Contains(g.Name), IsRead(spec, g)))];
        foreach (var group in _groups)
        {
            group.Dependencies = [.. group.Group.DependsOn.OrEmpty().Select(name => _groups.First(g => g.Group.Name == name))];
            if (group.Group.Compares is { } of) _groups.First(g => g.Group.Name == of.Group).Comparer = group.Group;
        }

        Settle();
    }

    public int Succeeded => _counts[(int)TaskMark.Succeeded];

    public int Failed => _counts[(int)TaskMark.Failed];

    public int Cancelled => _counts[(int)TaskMark.Cancelled];

    public int Superseded => _counts[(int)TaskMark.Superseded];

    /// <summary>Some task failed, and no copy of it counts.</summary>
    public bool HasFailed => Failed - Tolerated(TaskMark.Failed) > Accepted.Sum(FailedBeside)
        || Array.Exists(_groups, group => group.MapFailure is not null);

    public bool HasUnfinishedMap => Array.Exists(_groups, group => group is { IsMap: true, IsMapOver: false });

    /// <summary>Some task was cancelled that its group could not do without.</summary>
    public bool HasCancelled => Cancelled > Tolerated(TaskMark.Cancelled);

    /// <summary>Every task has its outcome.</summary>
    public bool IsOver => _counts[(int)TaskMark.Open] == 0;

    /// <summary>
    /// The bad outcome with the lowest index, in words; null while there is none. One that failed comes before those that were cancelled: they were often
    /// cancelled for its sake.
    /// </summary>
    public string? FirstFailure => _groups.Where(g => g.Bad is not null)
        .MinBy(g => (!g.HasFailed && g.MapFailure is null, g.BadIndex))?.Bad;

    /// <summary>Progress of a job as its stored rows tell it. Wishes to cancel count only where a row says that they came true.</summary>
    /// <param name="accepted">Of tasks with copies, the copies that count.</param>
    public static JobProgress Of(
        JobSpec spec, IEnumerable<TaskRow> rows, ImmutableArray<int> accepted = default, bool isHeld = false,
        ImmutableArray<MapState> maps = default)
    {
        var progress = new JobProgress(spec, isHeld) { _judges = false };
        progress.SettleMaps(maps);
        foreach (var index in accepted.OrEmpty()) progress.TakeAccepted(index);
        foreach (var row in rows)
        {
            if (row.Phase.IsTerminal()) progress.End(row.AsEnded());
            else progress.HalvingOf(row.Task.Index)?.Record(row.Task.Index, row.Rungs);
        }

        return progress;
    }

    /// <summary>Progress of a job at its submit: what it takes over from an earlier one is done.</summary>
    /// <param name="outputs">Of what is taken over, where other tasks read them.</param>
    public static JobProgress After(JobSpec spec, ImmutableArray<UpstreamOutput> outputs)
    {
        var progress = new JobProgress(spec, spec.After is not null);
        if (spec.Earlier is not { } earlier) return progress;
        var read = outputs.OrEmpty().ToDictionary(o => (o.Group, o.IndexInGroup));
        foreach (var index in earlier.Indexes)
        {
            var group = spec.GroupOf(index);
            progress.Accept(index);
            var members = earlier.Indexes.Count(i => group.Contains(i) && group.GangOf(i) == group.GangOf(index));
            var output = read.GetValueOrDefault((group.Name, group.PlaceOf(index)));
            progress.GroupAt(index).Outcomes.TakeOver(index, output?.Result);
            progress.End(index, TaskPhase.Succeeded, "", output?.Artifacts ?? [], members: members);
            foreach (var other in progress.OpenBeside(index)) progress.CancelOpen(other, "");
        }

        return progress;
    }

    /// <summary>Whether a later step reads the results of a group.</summary>
    public static bool IsRead(JobSpec spec, TaskGroup group) => spec.Groups.Length > 1
        && spec.Groups.Any(later => later.Template.ReadsResults && later.DependsOn.Contains(group.Name));

    /// <summary>The jobs that it waited for are over. Returns the groups that became ready.</summary>
    public ImmutableArray<TaskGroup> Release()
    {
        _isHeld = false;
        return Settle();
    }

    /// <summary>Takes in the maps that are over. Returns the groups that became ready.</summary>
    public ImmutableArray<TaskGroup> SettleMaps(ImmutableArray<MapState> maps)
    {
        var ended = maps.OrEmpty().Where(map => map.IsOver)
            .Select(map => (map.Failure, State: _groups.First(group => group.Group.Name == map.Step)))
            .Where(map => !map.State.IsMapOver).ToList();
        foreach (var (failure, state) in ended)
        {
            var (name, first) = (state.Group.Name, state.Group.First);
            state.IsMapOver = true;
            state.MapFailure = failure is null || _groups.Length == 1 ? failure : $"{name}: {failure}";
            Accepted = Accepted.Insert(~Accepted.BinarySearch(first), first);
            foreach (var index in Beside(first).Where(index => _marks[index] == TaskMark.Cancelled))
            {
                Mark(state, index, TaskMark.Superseded);
            }
        }

        return ended.Count == 0 ? [] : Settle();
    }

    /// <summary>Null: the task's group has no early stopping.</summary>
    public SuccessiveHalving? HalvingOf(int index) => GroupAt(index).Outcomes.Halving;

    /// <summary>Takes in what a task reports of its end. Returns the groups that became ready by it.</summary>
    public ImmutableArray<TaskGroup> End(TaskEnded ended)
    {
        GroupAt(ended.Task.Index).Outcomes.Take(ended);
        if (LateBy is null || ended.LateBy > LateBy) LateBy = ended.LateBy;
        return End(ended.Task.Index, ended.Phase, ended.Message, ended.Artifacts, ended.Differs, ended.Members);
    }

    /// <summary>The most that a task which has ended was late; null: none was.</summary>
    internal TimeSpan? LateBy { get; private set; }

    public TaskMark MarkOf(int index) => _marks[index];

    public bool Has(int index) => (uint)index < (uint)_marks.Length;

    /// <summary>Groups whose tasks may start: all they depend on has succeeded.</summary>
    public IEnumerable<TaskGroup> ReadyGroups => _groups.Where(g => g.IsReady).Select(g => g.Group);

    /// <summary>Groups that can never start, with the cause.</summary>
    public ImmutableArray<DoomedGroup> Doomed => [.. _groups.Where(g => g.IsDoomed).Select(g => new DoomedGroup(g.Group.Name, g.Bad!))];

    public bool IsReady(string group) => _groups.Any(g => g.IsReady && g.Group.Name == group);

    /// <summary>True when other groups wait for this task's group.</summary>
    public bool Feeds(int index) => GroupAt(index).Feeds;

    /// <summary>
    /// Takes an outcome in; a repeat changes nothing. Returns the groups that became ready by it.
    /// </summary>
    /// <param name="differs">Of a comparison: the results are different.</param>
    /// <remarks>Of a task with copies, a good result says nothing until one is accepted, and a bad one while others run.</remarks>
    /// <param name="members">With how many its elastic gang ran; 0: it is of none.</param>
    public ImmutableArray<TaskGroup> End(
        int index,
        TaskPhase phase,
        string message,
        ImmutableArray<ArtifactRef> artifacts,
        bool differs = false,
        int members = 0)
    {
        var mark = phase switch
        {
            TaskPhase.Succeeded => TaskMark.Succeeded,
            TaskPhase.Cancelled => TaskMark.Cancelled,
            _ => TaskMark.Failed,
        };
        var group = GroupAt(index);
        if (group.Group.Compares is not null) return EndComparison(group, index, mark, message, differs);
        if (group.Group.Copies is not null)
        {
            if (mark == TaskMark.Succeeded) _results[index] = artifacts.OrEmpty();
            if (mark == TaskMark.Succeeded && IsUndecided(index)) return Judge(group, index, "");
            if (mark != TaskMark.Failed && SupersededBy(index) is not null) mark = TaskMark.Superseded;
        }

        if (group.Group.Template.IsElasticGang)
        {
            if (mark == TaskMark.Succeeded) SettleSize(group, index, members);
            if (mark == TaskMark.Cancelled && SupersededBy(index) is not null) mark = TaskMark.Superseded;
        }

        if (group.IsMapOver && mark == TaskMark.Cancelled) mark = TaskMark.Superseded;
        if (!Mark(group, index, mark) || mark == TaskMark.Superseded) return [];
        if (mark == TaskMark.Succeeded)
        {
            if (group.Feeds && !artifacts.IsDefaultOrEmpty) _artifacts[index] = artifacts;
            return group.IsDone || group.IsMap ? Settle() : [];
        }

        var words = Words(index, mark, message);
        if (group.Group.Copies is not null) return IsUndecided(index) ? Judge(group, index, words) : [];
        group.Blame(index, mark == TaskMark.Failed, words);
        return Settle();
    }

    /// <summary>A task that never left the queue is cancelled: there is no row and there will be none.</summary>
    /// <returns>The groups that became ready by it, as their dependency can do without the task.</returns>
    public ImmutableArray<TaskGroup> CancelOpen(int index, string message) =>
        _marks[index] == TaskMark.Open ? End(index, TaskPhase.Cancelled, message, []) : [];

    /// <summary>Kept outputs of the groups that a group depends on, in index order.</summary>
    public ImmutableArray<UpstreamOutput> UpstreamOf(IEnumerable<TaskGroup> groups)
    {
        var wanted = groups.SelectMany(g => g.DependsOn.OrEmpty()).ToHashSet(StringComparer.Ordinal);
        if (wanted.Count == 0) return [];
        var outputs = ImmutableArray.CreateBuilder<UpstreamOutput>();
        foreach (var (index, artifacts) in _artifacts)
        {
            if (GroupAt(index) is not { Outcomes.IsRead: false, Group: var group }) continue;
            if (wanted.Contains(group.Name)) outputs.Add(new UpstreamOutput(group.Name, group.PlaceOf(index), artifacts));
        }

        foreach (var read in _groups.Where(g => g.Outcomes.IsRead && wanted.Contains(g.Group.Name)))
        {
            outputs.AddRange(
                from index in Enumerable.Range(read.Group.First, read.Group.Count)
                where _marks[index] != TaskMark.Superseded && SupersededBy(index) is null
                let artifacts = _artifacts.GetValueOrDefault(index, [])
                select new UpstreamOutput(read.Group.Name, read.Group.PlaceOf(index), artifacts)
                {
                    Result = read.Outcomes.ResultOf(index),
                });
        }

        return outputs.ToImmutable();
    }

    public ImmutableArray<GroupProgress> Describe() =>
    [
        .. _groups.Select(g => new GroupProgress(
            g.Group.Name, g.Group.Count, g.Count(TaskMark.Succeeded), g.Count(TaskMark.Failed), g.Count(TaskMark.Cancelled), g.IsReady)
        {
            Superseded = g.Count(TaskMark.Superseded),
            StoppedEarly = g.Outcomes.StoppedEarly,
            Peak = g.Outcomes.Peak,
        }),
    ];

    /// <summary>Runs through the groups in topological order: what has become ready, and what can never start any more.</summary>
    private ImmutableArray<TaskGroup> Settle()
    {
        var became = ImmutableArray.CreateBuilder<TaskGroup>();
        foreach (var group in _groups)
        {
            if (group.IsReady || group.IsDoomed) continue;
            // Comparisons become ready one by one, and go on for tasks whose copies still run.
            if (group.Group.Compares is not null && !group.Dependencies[0].IsDoomed) continue;
            if (group.Dependencies.FirstOrDefault(d => d.Bad is not null) is { } bad)
            {
                group.IsDoomed = true;
                group.Blame(int.MaxValue, false, bad.IsDoomed ? bad.Bad! : $"dependency {bad.Group.Name} {bad.Bad}");
                for (var index = group.Group.First; index < group.Group.End; index++) Mark(group, index, TaskMark.Cancelled);
            }
            else if (!_isHeld && group.Dependencies.All(d => d.IsDone))
            {
                group.IsReady = true;
                became.Add(group.Group);
            }
        }

        return became.ToImmutable();
    }

    private int Tolerated(TaskMark mark) => _groups.Sum(group => group.ToleratesLosses ? group.Count(mark) : 0);

    private bool Mark(GroupState group, int index, TaskMark mark)
    {
        var before = _marks[index];
        if (before == mark) return false;
        _marks[index] = mark;
        _counts[(int)before]--;
        _counts[(int)mark]++;
        group.Move(before, mark);
        return true;
    }

    private GroupState GroupAt(int index)
    {
        foreach (var group in _groups)
        {
            if (group.Group.Contains(index)) return group;
        }

        throw new ArgumentOutOfRangeException(nameof(index), index, $"Job {_spec.Name} has {_spec.TaskCount} tasks.");
    }

    /// <summary>"task 3: exit code 1". That the job failed is said by whoever shows this.</summary>
    private string Words(int index, TaskMark mark, string message)
    {
        if (mark != TaskMark.Cancelled && message.Length > 0 && ReplicaEnds.IsSingleTask(_spec)) return message;
        var task = _spec.NameOf(index) is { } name ? $"task {index} ({name})" : $"task {index}";
        var what = mark == TaskMark.Cancelled ? $"{task} was cancelled" : task;
        return message.Length > 0 ? $"{what}: {message}" : mark == TaskMark.Cancelled ? what : $"{what} failed";
    }

    private sealed class GroupState(TaskGroup group, bool feeds, bool isRead)
    {
        private readonly int[] _counts = new int[Marks];
        private bool _isBlamed;

        public TaskGroup Group => group;

        public bool Feeds => feeds;

        public GroupOutcomes Outcomes { get; } = new(group, isRead);

        /// <summary>Enough of its tasks have succeeded, or still can, although others have not.</summary>
        /// <remarks>The workers of a map take over the items of one that is lost.</remarks>
        public bool ToleratesLosses => !IsDoomed && (IsMap
            ? IsMapOver || Lost + _counts[(int)TaskMark.Succeeded] < group.Count
            : group.MinSucceeded > 0 && group.Count - Lost >= group.MinSucceeded);

        public bool IsMap => group.Template.Map is not null;

        public bool IsMapOver { get; set; }

        /// <summary>Why its map has failed, whatever became of the workers; null: it has not.</summary>
        public string? MapFailure
        {
            get => field ?? (IsMap && !IsMapOver && _counts[(int)TaskMark.Succeeded] == group.Count
                ? $"the workers of {group.Name} have ended before its items were done"
                : null);
            set;
        }

        private int Lost => _counts[(int)TaskMark.Failed] + _counts[(int)TaskMark.Cancelled];

        public GroupState[] Dependencies { get; set; } = [];

        /// <summary>The tasks that compare copies of this group's tasks; null: there are none.</summary>
        public TaskGroup? Comparer { get; set; }

        public bool IsReady { get; set; }

        public bool IsDoomed { get; set; }

        /// <summary>The bad outcome with the lowest index, in words; a failure before one that was cancelled.</summary>
        public string? Bad
        {
            get => MapFailure ?? (ToleratesLosses ? null : field);
            private set;
        }

        public bool HasFailed { get; private set; }

        public int BadIndex { get; private set; } = int.MaxValue;

        /// <summary>Every task of it has succeeded; of several copies, one; of an elastic gang, all that were needed.</summary>
        public bool IsDone => IsMap
            ? IsMapOver && MapFailure is null
            : _counts[(int)TaskMark.Succeeded] == group.Distinct - NotNeeded - (ToleratesLosses ? Lost : 0);

        /// <summary>Members of elastic gangs that are not needed any more.</summary>
        public int NotNeeded { get; set; }

        public int Count(TaskMark mark) => _counts[(int)mark];

        public void Move(TaskMark from, TaskMark to)
        {
            _counts[(int)from]--;
            _counts[(int)to]++;
        }

        public void Blame(int index, bool hasFailed, string words)
        {
            var isLess = HasFailed == hasFailed ? index >= BadIndex : HasFailed;
            if (_isBlamed && isLess) return;
            _isBlamed = true;
            (Bad, BadIndex, HasFailed) = (words, index, hasFailed);
        }
    }
}
