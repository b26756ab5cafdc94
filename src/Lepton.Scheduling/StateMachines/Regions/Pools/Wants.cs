using Lepton.Model;
using Lepton.Scheduling.Estimation;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing.Spot;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Gates;
using Lepton.Scheduling.StateMachines.Regions.Searches;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Pools;

/// <summary>Tasks of one shape and queue that would start if there were room.</summary>
/// <param name="IsGang">They start together or not at all.</param>
internal sealed record Want(TaskShape Shape, int Queue, int Tasks, bool IsGang)
{
    /// <summary>The first of them in the queue; null: they still run, or wait at their owner.</summary>
    public TaskId? First { get; init; }

    /// <summary>Set if their deadline has chosen their offers, and wants to hear what they get.</summary>
    public OrderId? Order { get; init; }

    /// <summary>The work of the first of them; null if no speeds tell the offers apart for it.</summary>
    public Workload? Work { get; init; }

    /// <summary>Its shape on each model that it may take as a whole. See <see cref="GangModels.Awaited"/>.</summary>
    public TaskShape[] Models { get; init; } = Shape.Alone;

    /// <summary>Set if they still run, and so have their quota: the nodes that are about to end.</summary>
    public ICollection<NodeId>? Leaves { get; init; }

    /// <summary>How many of them start together.</summary>
    public int Members => IsGang ? Tasks : 1;

    /// <summary>The thousandths of devices that one of them needs at least.</summary>
    public long DeviceMilli { get; } =
        Shape.Ways.Select(way => (long)way.Ask.Count * way.Ask.ShareMilli).DefaultIfEmpty().Min();
}

/// <summary>Finds the tasks that wait for room alone and that a pool could run, in the order of their queues.</summary>
/// <remarks>Cost: O(lines) up to a limit. Lines that look like one which no pool could run cost nothing.</remarks>
internal sealed class Wants(IPoolsView state, GangModels models)
{
    /// <summary>More lines of a queue are looked at once these have started.</summary>
    private const int MostLines = 5_000;

    private readonly CapacityWaits _waits = new(state);
    private readonly List<Want> _wants = [];
    private readonly Dictionary<(TaskShape, int, string?, SpeedSpec?, OrderId?), int> _alike = [];

    public List<Want> Find(Moment now)
    {
        _wants.Clear();
        _alike.Clear();
        foreach (var (name, _) in state.Queue.Queues)
        {
            if (state.QueueUsage.Find(name) is not (>= 0 and var queue)) continue;
            var lines = state.Queue.Walk(name, []);
            for (var seen = 0; seen < MostLines && lines.TryNext(out var line, out var ofClass); seen++)
            {
                foreach (var wait in _waits.In(line, now))
                {
                    OrderId? order = wait is { Shape.Offers: not null, First.Group: { } group }
                        ? new(new(group.Owner.Job, group.Group.First), IsMove: false)
                        : null;
                    var want = new Want(wait.Among(state), queue, wait.Tasks, wait.IsGang) { First = wait.First.Id };
                    Add(want with { Order = order }, now);
                }

                if (ofClass.Look is { } look && !state.Ledger.Rentable.FitsAnyRole(look.Shape))
                {
                    lines.Close(ofClass);
                }
            }
        }

        foreach (var ask in state.Requests.InOrder(now.At)) AddAsked(ask, now);
        return [.. _wants];
    }

    private void AddAsked(AskMachines ask, Moment now)
    {
        var (run, template) = (ask.Run!, ask.Run!.Template);
        if (state.QueueUsage.Find(run.Queue) is not (>= 0 and var queue)) return;
        var shape = state.Neighbours.Among(TaskShape.OfGuest(run, state.Self), run.Tenant, ask.Task.Job, template);
        var each = template.IsGang && !ask.IsMove ? Math.Min(ask.Tasks, template.GangLeast) : ask.Tasks;
        var want = new Want(shape, queue, each, template.IsGang)
        {
            Order = new(ask.Task, ask.IsMove),
            Leaves = ask.IsMove && state.Placed.Find(ask.Task)?.Region == state.Self ? [] : null,
        };
        for (var i = 0; i < ask.Tasks / each; i++) Add(want, now);
    }

    private void Add(Want want, Moment now)
    {
        var (shape, queue, tasks, isGang) = want;
        if (state.Admission.IsClosedTo(shape) || !state.Ledger.Rentable.FitsAnyRole(shape)) return;
        if (want.First is { } task && !state.MayRentFor(task, shape, want.Members)) return;
        var work = want.First is { } id ? OfferRanking.WorkToRank(state, shape, id) : null;
        var key = (shape, queue, work?.Key.Class, work?.Template.Speed, want.Order);
        if (!isGang && _alike.TryGetValue(key, out var at))
        {
            _wants[at] = _wants[at] with { Tasks = _wants[at].Tasks + tasks };
            return;
        }

        if (!isGang) _alike.Add(key, _wants.Count);
        _wants.Add(want with { Work = work, Models = models.Awaited(shape, queue, want.Members, now) });
    }
}
