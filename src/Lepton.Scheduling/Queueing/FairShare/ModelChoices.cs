using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Placement.Granting;

namespace Lepton.Scheduling.Queueing.FairShare;

/// <summary>One model of this region that would fill a task's need for devices.</summary>
/// <param name="Way">Names that model alone.</param>
/// <param name="Amounts">What the task counts as with the fewest devices of that way.</param>
/// <param name="Kind">The number of the kind of device in <paramref name="Amounts"/>.</param>
/// <param name="Room">So many such tasks fit the nodes when nothing else runs.</param>
/// <param name="Looks">Any device of the model.</param>
internal sealed record ModelChoice(DeviceWay Way, long[] Amounts, int Kind, long Room, Device Looks);

/// <summary>Finds the models that a task could get here.</summary>
/// <remarks>Cost: O(nodes × ways) for a shape, and again only after a node has said anew what it is.</remarks>
internal sealed class ModelChoices(NodeLedger ledger, ResourceKinds kinds)
{
    private const int Kept = 4096;

    private readonly Dictionary<TaskShape, ModelChoice[]> _known = [];
    private long _knownAt;

    /// <summary>Best first; empty when no node could ever run the task.</summary>
    public ModelChoice[] Of(TaskShape shape)
    {
        if (_knownAt != ledger.Respecified || _known.Count >= Kept) _known.Clear();
        _knownAt = ledger.Respecified;
        if (_known.TryGetValue(shape.Plain, out var known)) return known;
        return _known[shape.Plain] = [.. shape.Ways.SelectMany(way => Find(shape.Plain, way))];
    }

    private IEnumerable<ModelChoice> Find(TaskShape shape, DeviceWay way)
    {
        var models = new SortedDictionary<string, (TaskShape Alone, long Room, Device Looks)>(
            StringComparer.OrdinalIgnoreCase);
        foreach (var node in ledger.Nodes.Where(node => NodeFit.CouldEverFit(shape, node)))
        {
            var fitting = node.Devices.Groups.Where(group => DeviceFit.CouldEverFit(way.Ask, node, group));
            foreach (var device in fitting.Select(group => group.Looks).DistinctBy(device => device.Model))
            {
                if (!models.TryGetValue(device.Model, out var found))
                {
                    found.Alone = shape.Only([way.Of(device.Kind, device.Model)]);
                }

                models[device.Model] = (found.Alone, found.Room + NodeFit.MostOn(found.Alone, node), device);
            }
        }

        foreach (var (model, (alone, room, looks)) in models)
        {
            // A name may also be the earlier name of other models: then the task could get any of them.
            int[] named = [.. models.Keys.Where(other => ModelName.Is(other, model)).Select(kinds.NumberOf)];
            var kind = kinds.NumberOf(alone.Ways[0].Ask.Kind.ToString());
            var amounts = Amounts.Of(alone.DemandHere, kinds);
            foreach (var number in named) amounts[number] = amounts[kind];
            yield return new ModelChoice(alone.Ways[0], amounts, kind, room, looks);
        }
    }
}
