using Lepton.Model;
using Lepton.Scheduling.Queueing.Spot;

namespace Lepton.Scheduling.StateMachines.Regions.State;

/// <summary>The machines that owners have asked for, and what the pools' newest plan gives to each order.</summary>
/// <remarks>Nothing is stored. A request that its owner does not repeat lapses.</remarks>
internal sealed class MachineRequests(IRegionView state)
{
    private readonly Dictionary<OrderId, (AskMachines Ask, DateTimeOffset At)> _asked = [];
    private readonly HashSet<string> _left = new(StringComparer.Ordinal);
    private Dictionary<OrderId, (OfferChoice For, MachineSupply Supply)> _supplies = [];

    public int Count => _asked.Count;

    public void Put(AskMachines ask, DateTimeOffset now) => _asked[new(ask.Task, ask.IsMove)] = (ask, now);

    public void Remove(OrderId id) => _asked.Remove(id);

    /// <summary>A guest stands in the queue from now on, so the requests that counted it would rent twice.</summary>
    public void Arrive(TaskId guest)
    {
        foreach (var id in _asked.Keys.Where(id => id.IsMove ? id.Task == guest : id.Task.Job == guest.Job).ToList())
        {
            _asked.Remove(id);
        }
    }

    /// <summary>Waiting work comes before moves, and otherwise the order is that of a queue.</summary>
    public List<AskMachines> InOrder(DateTimeOffset now)
    {
        foreach (var (id, _) in _asked.Where(one => now - one.Value.At > 2 * state.Settings.NodeLease).ToList())
        {
            _asked.Remove(id);
        }

        return
        [
            .. from one in _asked.Values
               let ask = one.Ask
               orderby ask.IsMove, ask.Run!.Priority descending, ask.Run!.SubmittedAt, ask.Task
               select ask,
        ];
    }

    public MachineSupply SupplyOf(OrderId id, OfferChoice choice) =>
        _supplies.TryGetValue(id, out var known) && known.For.Equals(choice) ? known.Supply : new(SupplyPhase.Asked);

    /// <summary>Takes the outcome of a plan, and returns whether that is news to an order of this region.</summary>
    /// <param name="machines">All machines of the pools.</param>
    public bool Supply(
        Dictionary<OrderId, (OfferChoice For, MachineSupply Supply)> planned, List<RentedMachine> machines)
    {
        if (_left.Count > 0) _left.IntersectWith(machines.Select(machine => machine.Name));
        var isNews = planned.Any(one => one.Key.Task.Owner == state.Self && one.Value.For.Rents.Length > 0
            && SupplyOf(one.Key, one.Value.For) != one.Value.Supply);
        _supplies = planned;
        return isNews;
    }

    /// <summary>Notes machines whose work moves to spot.</summary>
    public void Leave(IEnumerable<NodeId> nodes) =>
        _left.UnionWith(nodes.Where(node => state.Ledger.Find(node) is { IsRented: true }).Select(node => node.Name));

    public bool WasLeft(string machine) => _left.Contains(machine);
}
