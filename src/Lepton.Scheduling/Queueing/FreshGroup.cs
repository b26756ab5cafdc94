using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Estimation;
using Lepton.Scheduling.Placement;

namespace Lepton.Scheduling.Queueing;

/// <summary>Tasks of one group that were never dispatched: places in the job's byte array, never an object per task.</summary>
/// <remarks>
/// A group whose inputs lie in several regions has several shapes; then each task has two bytes that say which. Where the outputs lie that a group reads is
/// known when it becomes ready: its shapes are made anew then, in the same order.
/// </remarks>
internal sealed class FreshGroup
{
    private readonly TaskPlace[] _places;
    private readonly SharedShapes _shared;
    private readonly ushort[]? _shapeOf;
    private TaskShape[] _shapes;
    private ImmutableArray<UpstreamOutput> _upstream = [];

    /// <summary>Fresh tasks by shape; empty where all have one.</summary>
    private readonly int[] _fresh;
    private int _low;
    private RunTimeKey? _learns;
    private TaskTemplate? _template;
    private Dictionary<int, long>? _raisedMemory;

    /// <summary>For each gang by its first index, what the lowest member that reports steps has achieved.</summary>
    private Dictionary<int, (int Member, WorkDone Done)>? _gangProgress;

    public FreshGroup(TaskGroup group, TenantId team, TaskPlace[] places, SharedShapes shared)
    {
        Group = group;
        _places = places;
        _low = group.End;
        _shared = shared;
        (_shapes, _shapeOf) = ShapesOf(group, team, shared);
        _fresh = _shapes.Length == 1 ? [] : new int[_shapes.Length];
    }

    /// <summary>Shared with groups that say the same: for names, ask <see cref="Name"/> and <see cref="Template"/>.</summary>
    public TaskGroup Group { get; private set; }

    public string Name => NameOf(Group.Name);

    /// <summary>With its own name in it; made when it is first asked for, which is when its tasks start.</summary>
    public TaskTemplate Template => _template ??= Group.Template.Group == SharedSpecs.NameOfJob ? Group.Template with { Group = Owner.Name } : Group.Template;

    /// <summary>Its tasks are several, each with copies of its own.</summary>
    public bool HasManyCopied => Group.Copies is not null && Group.Distinct > 1;

    /// <summary>What one task asks: copies are kept apart from copies of the same task only.</summary>
    public TaskTemplate TemplateOf(int index)
    {
        if (Template.HasRoles()) return Template.OfRank(index - Group.First);
        var template = HasManyCopied ? Template with { CopyOf = Group.PlaceOf(index) } : Template;
        if (_raisedMemory is null || !_raisedMemory.TryGetValue(index, out var bytes)) return template;
        var capacity = template.Demand.Capacity with { MemoryBytes = bytes };
        return template with { Demand = template.Demand with { Capacity = capacity } };
    }

    /// <summary>A task that has run before asks this much memory from now on; 0 changes nothing.</summary>
    public void RaiseMemory(int index, long bytes)
    {
        if (bytes > 0) (_raisedMemory ??= [])[index] = bytes;
    }

    /// <summary>Takes the same group of a newer revision of its job.</summary>
    public void Update(TaskGroup group)
    {
        Group = group;
        if (_template is { } own) _template = own.WithTimesOf(group.Template);
        Reshape();
    }

    /// <summary>Keeps all tasks of the group away from a node.</summary>
    public void Avoid(NodeId node)
    {
        if (Template.Avoid.OrEmpty().Contains(node.ToString())) return;
        _template = Template with { Avoid = Template.Avoid.OrEmpty().Add(node.ToString()) };
        Reshape();
    }

    /// <summary>Its tasks take these nodes from now on. <see cref="Group"/> keeps what the spec allows.</summary>
    public void Choose(SpotChoice spot, OfferChoice? offers)
    {
        _template = Template with { Spot = spot, Offers = offers };
        Reshape();
    }

    /// <summary>The shape of a task as it is without <see cref="Choose"/>.</summary>
    public TaskShape ShapeBeforeChoice(int index) => _shared.Of(
        TemplateOf(index) with { Spot = Group.Template.Spot, Offers = null }, Owner.Spec.Tenant, Group.InputOf(index),
        OutputsRegion);

    /// <summary>Outputs of other groups that its tasks read; they draw its tasks to where they lie.</summary>
    public ImmutableArray<UpstreamOutput> Upstream
    {
        get => _upstream;
        set
        {
            _upstream = value;
            if (OutputsRegion is not null) Reshape();
        }
    }

    public int Count { get; private set; }

    /// <summary>Tasks that have ended for good.</summary>
    public int Settled { get; set; }

    public required QueuedJob Owner { get; init; }

    /// <summary>How many of its tasks run at a time; null: it is no elastic array.</summary>
    public ElasticRange? Elastic => Group.Template.IsGang ? null : Group.Template.Elastic;

    /// <summary>Tasks that were sent out and have not come back; counted for elastic arrays only.</summary>
    public int UnderWay { get; set; }

    /// <summary>One more of its tasks would run beyond the minimum: only on room that nobody else waits for.</summary>
    public bool HasMinimum => Elastic is { } range && UnderWay >= range.Min;

    /// <summary>What its run times are learned under; worked out when it is first asked for.</summary>
    public RunTimeKey Learns => (_learns ??= RunTimeKey.Of(RunsAs, Group.Template.Demand));

    /// <summary>Tenant, job name and group: its class of run times. Made anew each time, since few ask.</summary>
    public string RunsAs => $"{Owner.Spec.Tenant}/{Owner.Name}/{NameOf(Group.Template.Group)}";

    /// <summary>How long its tasks are expected to run, as of <see cref="EstimatedAt"/> runs learned.</summary>
    public RunTimeEstimate? Estimate { get; set; }

    public long EstimatedAt { get; set; } = -1;

    public void RecordProgress(int index, WorkDone? done)
    {
        if (done?.Progress is null || !Group.Template.IsGang) return;
        var first = Group.GangOf(index).First;
        _gangProgress ??= [];
        if (_gangProgress.TryGetValue(first, out var known) && known.Member < index) return;
        _gangProgress[first] = (index, done);
    }

    /// <summary>Gives a member that reports no steps those of its gang.</summary>
    public WorkDone WithGangProgress(int index, WorkDone own) =>
        own.Progress is null && _gangProgress?.TryGetValue(Group.GangOf(index).First, out var known) == true
            ? own with { Progress = known.Done.Progress, On = known.Done.On ?? own.On }
            : own;

    public TaskShape ShapeOf(int index) => _raisedMemory?.ContainsKey(index) == true
        ? _shared.Of(TemplateOf(index), Owner.Spec.Tenant, Group.InputOf(index), OutputsRegion)
        : _shapes[Number(index)];

    /// <summary>The shape of all its tasks; null when they differ.</summary>
    public TaskShape? OnlyShape => _shapes.Length == 1 ? _shapes[0] : null;

    public void Add(int index)
    {
        _places[index] = TaskPlace.Fresh;
        if (_fresh.Length > 0) _fresh[Number(index)]++;
        Owner.Line?.CountFresh(1);
        if (Count++ == 0) Owner.Line?.Change();
        _low = Math.Min(_low, index);
    }

    /// <summary>Takes a fresh task out; where it goes is said by the caller.</summary>
    public void Take(int index, TaskPlace to)
    {
        _places[index] = to;
        if (_fresh.Length > 0) _fresh[Number(index)]--;
        Owner.Line?.CountFresh(-1);
        if (--Count == 0) Owner.Line?.Change();
    }

    /// <summary>The next fresh task from an index on whose shape may still fit; -1 when there is none.</summary>
    /// <remarks>Cost: O(1) when all shapes are known not to fit or tasks lie side by side, else O(tasks passed over).</remarks>
    public int Next(int from, HashSet<TaskShape> hopeless)
    {
        var open = 0;
        for (var shape = 0; shape < _shapes.Length; shape++)
        {
            if ((_fresh.Length == 0 ? Count : _fresh[shape]) > 0 && !hopeless.Contains(_shapes[shape])) open++;
        }

        if (open == 0) return -1;
        while (_low < Group.End && _places[_low] != TaskPlace.Fresh) _low++;
        for (var index = Math.Max(from, _low); index < Group.End; index++)
        {
            if (_places[index] == TaskPlace.Fresh && (_shapes.Length == 1 || !hopeless.Contains(ShapeOf(index)))) return index;
        }

        return -1;
    }

    /// <summary>Fresh tasks before an index.</summary>
    public int CountBefore(int index)
    {
        var count = 0;
        for (var i = Math.Max(Group.First, _low); i < Math.Min(index, Group.End); i++)
        {
            if (_places[i] == TaskPlace.Fresh) count++;
        }

        return count;
    }

    /// <summary>
    /// Every task of the group is over, by what this region heard. Comparisons of copies: some are, and none is under way;
    /// most are never needed. Cost: O(tasks).
    /// </summary>
    public bool HasEnded()
    {
        if (Count > 0) return false;
        var any = false;
        for (var index = Group.First; index < Group.End; index++)
        {
            if (Group.Compares is not null && _places[index] == TaskPlace.NotReady) continue;
            if (_places[index] is not (TaskPlace.Settled or TaskPlace.Withdrawn)) return false;
            any = true;
        }

        return any;
    }

    private RegionId? OutputsRegion => Inputs.RegionOf(_upstream, Owner.Job.Owner);

    private void Reshape()
    {
        _shapes = ShapesOf(Group with { Template = Template }, Owner.Spec.Tenant, _shared, OutputsRegion).Shapes;
        Owner.Line?.Change();
    }

    private string NameOf(string shared) => shared == SharedSpecs.NameOfJob ? Owner.Name : shared;

    private int Number(int index) => _shapeOf is null ? 0 : _shapeOf[index - Group.First];

    private static (TaskShape[] Shapes, ushort[]? ShapeOf) ShapesOf(
        TaskGroup group, TenantId team, SharedShapes shared, RegionId? outputs = null)
    {
        if (group.Template.HasRoles())
        {
            var roles = Enumerable.Range(group.First, group.Count).Select(i => (ushort)group.TemplateOf(i).Gang!.Role);
            return ([.. group.Template.OfRoles().Select(role => shared.Of(role, team, null, outputs))], [.. roles]);
        }

        if (group.Inputs.IsDefaultOrEmpty) return (shared.Of(group.Template, team, null, outputs).Alone, null);
        var shapes = new List<TaskShape>();
        var numbers = new Dictionary<(RegionId? Region, bool IsFile), ushort>();
        var shapeOf = new ushort[group.Count];
        for (var index = group.First; index < group.End; index++)
        {
            var input = group.InputOf(index)!;
            var kind = (input.Region, input.Region is not null && input.IsFile());
            if (!numbers.TryGetValue(kind, out var number))
            {
                number = (ushort)shapes.Count;
                numbers.Add(kind, number);
                shapes.Add(shared.Of(group.Template, team, input, outputs));
            }

            shapeOf[index - group.First] = number;
        }

        return ([.. shapes], shapes.Count == 1 ? null : shapeOf);
    }
}
