using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.StateMachines.Tasks;
using Lepton.Scheduling.Queueing;

namespace Lepton.Scheduling.StateMachines.Jobs;

/// <summary>
/// What a job that runs again what failed takes over from the one before it: outcomes that stand, outputs that other
/// tasks read, and checkpoints to go on from.
/// </summary>
public sealed class RetryPlan
{
    private readonly JobSpec _spec;
    private readonly HashSet<string> _feeding;
    private readonly HashSet<string> _behindChange = new(StringComparer.Ordinal);
    private readonly bool[] _isDone;
    private readonly SortedDictionary<int, ImmutableArray<ArtifactRef>> _outputs = [];
    private readonly SortedDictionary<int, string> _checkpoints = [];
    private readonly Dictionary<int, MemberSets> _memberSets = [];
    private readonly Dictionary<int, TaskResult> _results = [];
    private readonly RetrySets _sets = new();

    /// <param name="spec">Of the job that is over.</param>
    public RetryPlan(JobSpec spec)
    {
        _spec = spec;
        _feeding = spec.Groups.SelectMany(g => g.DependsOn.OrEmpty()).ToHashSet(StringComparer.Ordinal);
        _isDone = new bool[spec.TaskCount];

        // A task that has ended before its first attempt passes on the checkpoint that it was given.
        foreach (var (index, checkpoint) in spec.Earlier?.Checkpoints.AsEnumerable() ?? [])
        {
            _checkpoints[index] = checkpoint;
            _memberSets[index] = MemberSets.Given(checkpoint);
        }
    }

    /// <summary>Of tasks with copies, the copies that count there.</summary>
    public ImmutableArray<int> Accepted { get; init; } = [];

    internal bool HasSucceeded { get; init; }

    /// <summary>Takes in the record of a task of that job. A task without one never ran.</summary>
    public void Meet(TaskRow row)
    {
        var index = row.Task.Index;
        if (_spec.GroupOf(index) is { Compares: not null } or { Template.Map: not null }) return;
        if (row.Phase != TaskPhase.Succeeded && row.Attempts.IsDefaultOrEmpty) return;
        _sets.Meet(row, _spec.GroupOf(index));
        if (!_spec.GroupOf(index).Template.IsWorkspace()) _checkpoints.Remove(index);
        if (_spec.GroupOf(index).Template.IsGang) _memberSets[index] = new(CheckpointStep.Of(row), SetSpan.Of(row));
        if (row.Phase != TaskPhase.Succeeded)
        {
            if ((LateSave(row) ?? row.NewestCheckpoint()) is { } checkpoint) _checkpoints[index] = checkpoint;
            return;
        }

        var group = _spec.GroupOf(index);
        if (group.Template.IsWorkspace() && row.NewestCheckpoint() is { } files) _checkpoints[index] = files;
        if (!group.Publishes(index, Accepted)) return;
        if (group.Template.OutputsTo is not null && row.Publication is not { Failure: null }) return;
        _isDone[index] = true;
        var isRead = _feeding.Contains(group.Name);
        if (isRead && row.Attempts.ArtifactsOfLast() is { IsEmpty: false } outputs) _outputs[index] = outputs;
        if (!isRead || !JobProgress.IsRead(_spec, group)) return;
        _outputs.TryAdd(index, []);
        _results[index] = new TaskResult(row.Phase, row.WasStoppedEarly(), group.ParametersOf(index), row.Metrics);
    }

    /// <summary>What stands, when all records were met. A gang that is not whole runs again as a whole.</summary>
    public EarlierJob TakenFrom(JobId job)
    {
        foreach (var group in _spec.Groups.Where(g => g.Template.IsGang))
        {
            for (var first = group.First; first < group.End; first += group.Template.GangSize)
            {
                var needed = group.LastNeeded(first, Accepted) is { } last ? last - first + 1 : group.Template.GangSize;
                var members = _isDone.AsSpan(first, needed);
                if (!members.Contains(false)) continue;
                members.Clear();
                foreach (var role in group.Template.OfRoles()) MatchSets(first + role.WorldRanks().First, role);
            }
        }

        _sets.PreferUnread(_checkpoints);
        RunDependentsAgain();
        return new EarlierJob(job) { Done = [.. Ranges()], Checkpoints = _checkpoints.ToImmutableSortedDictionary() };
    }

    /// <summary>The checkpoints for a retry of all tasks, in which those that have succeeded continue too.</summary>
    internal EarlierJob ResumedFrom(JobId job)
    {
        TakenFrom(job);
        _sets.AddFinal(_spec, HasSucceeded, _checkpoints);
        return new EarlierJob(job) { Checkpoints = _checkpoints.ToImmutableSortedDictionary() };
    }

    /// <summary>Says after <see cref="TakenFrom"/> whether a step begins anew, as its input may change.</summary>
    internal bool StartsOver(string step) => _behindChange.Contains(step);

    /// <summary>Outputs of what stands that other tasks read.</summary>
    public ImmutableArray<UpstreamOutput> Outputs() =>
    [
        .. from output in _outputs
           where _isDone[output.Key]
           let theGroup = _spec.GroupOf(output.Key)
           select new UpstreamOutput(theGroup.Name, theGroup.PlaceOf(output.Key), output.Value)
        {
            Result = _results.GetValueOrDefault(output.Key),
        },
    ];

    /// <summary>
    /// The record of a task that succeeded, as the job after it begins with: its last run, which was another job's.
    /// Nothing is learned from it twice.
    /// </summary>
    public static TaskRow TakeOver(TaskRow row, JobId to) => row with
    {
        Task = new TaskId(to, row.Task.Index),
        Attempts = row.Current is { } ran ? [ran with { Checkpoints = [], RestoredFrom = null, Devices = [] }] : [],
        Class = "",
        Run = null,
        RegionEpoch = default,
        Order = 0,
        LateBy = null,
        TakenFrom = row.TakenFrom ?? row.Task,
    };

    /// <summary>A step that went on without some tasks has to see them when they run again.</summary>
    private void RunDependentsAgain()
    {
        var changed = new HashSet<string>(StringComparer.Ordinal);
        foreach (var group in _spec.Groups)
        {
            var tasks = _isDone.AsSpan(group.First, group.Count);
            var isBehindChange = group.DependsOn.OrEmpty().Any(changed.Contains);
            if (isBehindChange) _behindChange.Add(group.Name);
            if (isBehindChange) tasks.Clear();
            if (isBehindChange || (group.MinSucceeded > 0 && tasks.Contains(false))) changed.Add(group.Name);
        }
    }

    private void MatchSets(int first, TaskTemplate template)
    {
        var (size, none) = (template.WorldRanks().Count, MemberSets.Given(null));
        var sets = Enumerable.Range(first, size).Select(index => _memberSets.GetValueOrDefault(index, none));
        var restore = GangRestore.Of([.. sets], template.IsElasticGang);
        for (var member = 0; member < size; member++)
        {
            if (restore.References.ElementAtOrDefault(member) is { } set) _checkpoints[first + member] = set;
            else _checkpoints.Remove(first + member);
        }
    }

    /// <summary>The last save of a workspace, if its node has sent that after it was declared lost.</summary>
    private string? LateSave(TaskRow row) =>
        _spec.IsWorkspace() && row.Current?.End is { } end && SecondEnds.IsOfLostAgent(end) ? end.LeftFiles : null;

    private IEnumerable<TaskRange> Ranges()
    {
        for (int index = 0, first = 0; index <= _isDone.Length; index++)
        {
            if (index < _isDone.Length && _isDone[index]) continue;
            if (index > first) yield return new TaskRange(first, index - first);
            first = index + 1;
        }
    }
}
