using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing.Spot;

namespace Lepton.Scheduling.Queueing;

/// <summary>An own job in its region's queue: a byte per task says where each is.</summary>
internal sealed class QueuedJob
{
    private readonly TaskPlace[] _places;
    private readonly FreshGroup[] _groups;
    private ComparedResults? _compared;
    private Dictionary<int, int>? _lastMembers;

    /// <param name="spec">As <see cref="SharedSpecs"/> gives it.</param>
    public QueuedJob(JobId job, string name, JobSpec spec, DateTimeOffset submittedAt, SharedShapes shapes)
    {
        Job = job;
        Name = name;
        Spec = spec;
        SubmittedAt = submittedAt;
        Spending = spec.Budget is { } budget ? new JobSpending(budget) : null;
        Spot = SpotProgress.Of(spec);
        _places = new TaskPlace[spec.TaskCount];
        _groups = new FreshGroup[spec.Groups.Length];
        for (var i = 0; i < _groups.Length; i++) _groups[i] = new FreshGroup(spec.Groups[i], spec.Tenant, _places, shapes) { Owner = this };
        ServedAt = spec.Groups.Min(group => group.Template.StartAfter ?? submittedAt);
        IsElastic = _groups.Any(group => group.Group.Template.Elastic is not null);
        foreach (var index in spec.Earlier?.Indexes ?? []) Move(index, TaskPlace.Settled);
    }

    public JobId Job { get; }

    /// <summary>Its line in the queue, which is told when tasks begin or cease to wait.</summary>
    public QueueLine? Line { get; set; }

    public string Name { get; }

    /// <summary>Shared with jobs that say the same, so without the name.</summary>
    public JobSpec Spec { get; private set; }

    public DateTimeOffset SubmittedAt { get; }

    /// <summary>Null: it has no budget.</summary>
    public JobSpending? Spending { get; }

    /// <summary>Null: no deadline chooses the machines of its tasks.</summary>
    public SpotProgress? Spot { get; }

    public QueueKey Key => new(Spec.Priority, SubmittedAt, Job);

    public IReadOnlyList<FreshGroup> Groups => _groups;

    /// <summary>In the order in which they are served: what compares copies first, because it may save others a run.</summary>
    public IEnumerable<FreshGroup> Served =>
        _groups[^1].Group.Compares is null ? _groups : _groups.OrderBy(g => g.Group.Compares is null);

    public int TaskCount => _places.Length;

    /// <summary>Tasks that were sent out and have not come back: here, in other regions, and where nobody answers.</summary>
    public int UnderWay { get; private set; }

    /// <summary>Some of its groups are elastic.</summary>
    public bool IsElastic { get; }

    /// <summary>The whole job was withdrawn: nothing of it is queued any more.</summary>
    public bool IsWithdrawn { get; set; }

    /// <summary>When a task of it was last heard to be over; null until then.</summary>
    public DateTimeOffset? QuietSince { get; set; }

    /// <summary>When one of its attempts last began or ended. Its wait counts from then.</summary>
    public DateTimeOffset ServedAt { get; set; }

    /// <summary>The sum of its past waits behind shorter jobs, while none of its tasks was placed.</summary>
    public TimeSpan Waited { get; set; }

    /// <summary>The end of the turn that it got for reaching the <c>maxWait</c> of its queue.</summary>
    public DateTimeOffset FirstUntil { get; set; }

    public int FreshCount
    {
        get
        {
            var count = 0;
            foreach (var group in _groups) count += group.Count;
            return count;
        }
    }

    /// <summary>The last exit of each task that is, or was, <see cref="TaskPlace.Exited"/>.</summary>
    public Dictionary<int, MemberExit> Exits => field ??= [];

    /// <summary>What those of its tasks read that compare copies.</summary>
    public ComparedResults Compared => _compared ??= new ComparedResults();

    /// <summary>
    /// A member of an elastic gang is over: those that began with it must come to their end, and no others join them.
    /// </summary>
    public void SettleGang(int first, int last) =>
        (_lastMembers ??= [])[first] = Math.Max(last, _lastMembers.GetValueOrDefault(first));

    /// <summary>The last member that an elastic gang needs; null: its size may still change.</summary>
    public int? LastMemberOf(int first) => _lastMembers?.TryGetValue(first, out var last) == true ? last : null;

    /// <summary>The checkpoint that a task goes on from; null: it begins anew.</summary>
    public string? CheckpointOf(int index, WaitingTask? before) =>
        before?.RestoreFrom ?? Spec.Earlier?.Checkpoints.GetValueOrDefault(index);

    public bool Has(int index) => (uint)index < (uint)_places.Length;

    public TaskPlace PlaceOf(int index) => _places[index];

    public FreshGroup GroupOf(int index)
    {
        foreach (var group in _groups)
        {
            if (group.Group.Contains(index)) return group;
        }

        throw new ArgumentOutOfRangeException(nameof(index), index, $"Job {Job} has {TaskCount} tasks.");
    }

    /// <summary>The place of a group among those of the job.</summary>
    public int NumberOf(FreshGroup group) => Array.IndexOf(_groups, group);

    public FreshGroup? GroupNamed(string name) => _groups.FirstOrDefault(g => g.Name == name);

    public TaskShape ShapeOf(int index) => GroupOf(index).ShapeOf(index);

    /// <summary>Takes a newer revision. Only <see cref="TaskQueue"/> calls it, because its key changes.</summary>
    public void Update(JobSpec spec)
    {
        Spec = spec;
        for (var i = 0; i < _groups.Length; i++) _groups[i].Update(spec.Groups[i]);
    }

    /// <summary>One of its tasks as the present revision has it. Regions that refused it may take it now.</summary>
    public WaitingTask Updated(WaitingTask task) => task with
    {
        Shape = ShapeOf(task.Task.Index).WithMovesLeft(task.MovesLeft),
        Queue = Spec.Queue,
        Priority = Spec.Priority,
        Refusals = [],
    };

    /// <summary>Moves a task; counts of fresh tasks follow.</summary>
    public void Move(int index, TaskPlace to)
    {
        var from = _places[index];
        if (from == to) return;
        var more = (to == TaskPlace.InFlight ? 1 : 0) - (from == TaskPlace.InFlight ? 1 : 0);
        if (to == TaskPlace.Settled) GroupOf(index).Settled++;
        UnderWay += more;
        if (IsElastic && more != 0) GroupOf(index).UnderWay += more;
        if (from == TaskPlace.Fresh) GroupOf(index).Take(index, to);
        else if (to == TaskPlace.Fresh) GroupOf(index).Add(index);
        else _places[index] = to;
        if (to is TaskPlace.Settled or TaskPlace.Withdrawn) _compared?.Forget(index);
    }

    /// <summary>Everything the node needs to run a task.</summary>
    public RunSpec RunOf(int index, string? restoreFrom)
    {
        var group = GroupOf(index);
        var upstream = group.Group.Compares is null ? group.Upstream : Compared.UpstreamOf(group.Group, index);
        return new RunSpec(
            new TaskId(Job, index), Name, Spec.Tenant, group.TemplateOf(index), group.Group.PlaceOf(index), group.Group.InputOf(index),
            group.Group.GridOf(index), upstream, Spec.Priority, SubmittedAt,
            restoreFrom ?? Spec.Earlier?.Checkpoints.GetValueOrDefault(index))
        {
            Queue = Spec.Queue,
            User = Spec.User,
            Revision = Spec.Revision,
            TraceParent = Spec.TraceParent,
            IsExtraCopy = group.Group.Compares is not null
                || (group.Group.Copies is not null && group.Group.CopiesOf(index).First != index),
        };
    }
}
