using Lepton.Model;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Queueing.Reserving;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Books;
using Lepton.Scheduling.StateMachines.Regions.Orders;
using Lepton.Scheduling.StateMachines.Regions.Rooms;

namespace Lepton.Scheduling.StateMachines.Regions.Planning;

/// <summary>
/// Elastic gangs that run with fewer members than they may. Where there is spare room for more, it is kept for them first;
/// only then all save what they have done, stop, and begin again together.
/// </summary>
internal sealed class GangGrowth(RegionBooks books, OrderDesk orders, RoomKeeper keeper, SpareRoom spare)
{
    private static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(5);

    private readonly Dictionary<FreshGroup, string> _why = [];

    /// <summary>What kept a gang from growing in the newest pass; null: nothing, or it has its most.</summary>
    public string? WhyNot(FreshGroup group) => _why.GetValueOrDefault(group);

    public void Run(Moment now, Effects effects)
    {
        _why.Clear();
        if (books.Queue.Elastic.Count == 0) return;
        var starts = books.Flights.Values
            .Where(flight => flight.Template.IsElasticGang && flight.Gang is not null)
            .GroupBy(flight => (flight.Task.Job, flight.Gang!.Epoch, flight.Gang.Order))
            .OrderBy(start => start.Key.Job).ThenBy(start => start.Key.Order);
        foreach (var start in starts.ToList())
        {
            var first = start.First();
            if (first.Region != books.Self && books.Queue.Find(first.Task.Job) is { } job)
            {
                _why[job.GroupOf(first.Task.Index)] = $"in {first.Region} it keeps its size";
            }

            if (!ElasticGang.TryRead(books, [.. start], out var gang))
            {
                // That its members run is told to nobody who plans: it is looked at again until they do.
                var begins = start.Any(member => member is { StartedAt: null, Order: > 0 } && member.Region == books.Self);
                if (begins) books.Agenda.WakeFor(now.At + LookEvery);
            }
            else if (gang.MayResizeAt > now.At)
            {
                books.Agenda.WakeFor(gang.MayResizeAt);
            }
            else if (gang.Members.Count < gang.Range.Max)
            {
                Grow(gang, now, effects);
            }
        }
    }

    private void Grow(ElasticGang gang, Moment now, Effects effects)
    {
        var (first, size) = (gang.First, gang.Members.Count);
        var nodes = new SortedDictionary<int, int>();
        foreach (var member in gang.Members)
        {
            if (member.EntryIn(books.Ledger) is not { } node) return;
            nodes[node.Number] = nodes.GetValueOrDefault(node.Number) + 1;
        }

        var more = FindMore(gang, nodes, now);
        if (more == 0)
        {
            _why[gang.Group] = spare.Why;
            return;
        }

        var until = now.At + gang.Members.Max(member => member.Grace) + (books.Settings.NodeLease * 2);
        keeper.Expect(
            first.Task, [.. nodes.Select(node => new Piece(node.Key, node.Value))], books.Desk.AmountsOf(first.Shape), until, now);
        var why = $"it restarts with {size + more} instead of {size} members, as there is room";
        if (orders.Stop(new StopProposal(first.Task, why, AttemptEndCause.Resized), effects) is not null) keeper.Leave(first.Task);
    }

    /// <summary>How many more members find room beside those that run. Its queue needs quota for these only.</summary>
    private int FindMore(ElasticGang gang, SortedDictionary<int, int> nodes, Moment now)
    {
        var first = gang.First;
        var (job, template) = (first.Task.Job, gang.Group.Group.Template);
        var queue = first.Queue;
        var asker = books.RunTimes.AskerOf(gang.Group, first.Task.Index, queue, now);
        using var trial = new Trial(books);
        while (gang.Members.Count + trial.Placed < gang.Range.Max)
        {
            var shape = books.Neighbours.Among(first.Shape.Plain, first.Tenant, job, template);
            if (spare.Find(shape, asker, now) is not { Node: { } node } choice) break;
            trial.Place(job, first.Tenant, template, shape, choice);
            trial.Charge(queue, books.Desk.Granted(shape, choice));
            nodes[node.Number] = nodes.GetValueOrDefault(node.Number) + 1;
        }

        return trial.Placed;
    }
}
