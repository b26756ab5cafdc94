using Lepton.Model;
using Lepton.Scheduling.Placement.Filters;
using Lepton.Scheduling.Placement.Granting;

namespace Lepton.Scheduling.Placement;

/// <summary>Chooses a node for a task: filter, score, pick. Ties go to the first name.</summary>
/// <remarks>
/// Input: a shape and the ledger. Output: a node or nothing. Cost: O(nodes × filters) for the first task of a shape; for the tasks of the same
/// shape that follow at once O(filters) while the chosen node takes them, and one sort of the candidates for all nodes after it. No allocation
/// per candidate. Limits: rests on scorers by which a node does not become worse when a task is placed on it, as <see cref="Scorers.BestFit"/>.
/// </remarks>
internal sealed class Placer
{
    private readonly Candidates _candidates = new();
    private TaskShape? _lastShape;
    private NodeEntry? _lastNode;
    private long _lastRevision;
    private long _lastNear;

    public NodeEntry? Pick(TaskShape shape, NodeLedger ledger)
    {
        var node = FollowsAtOnce(shape, ledger) ? PickAgain(shape, ledger) : PickFresh(shape, ledger);
        (_lastShape, _lastNode, _lastRevision, _lastNear) = (shape, node, ledger.Revision, VersionOf(shape));
        return node;
    }

    /// <summary>Whether no filter refuses a node. Most nodes of a busy region are full, and that is seen at once.</summary>
    public static bool Takes(TaskShape shape, NodeEntry node)
    {
        var (free, asked) = (node.Free, shape.Demand.Capacity);
        return asked.MilliCpu <= free.MilliCpu && asked.MemoryBytes <= free.MemoryBytes
            && TurnedDownBy(shape, node) is null;
    }

    /// <summary>The same if the node were not held for anybody.</summary>
    public static bool TakesIfNotHeld(TaskShape shape, NodeEntry node)
    {
        (var heldFor, node.HeldFor) = (node.HeldFor, null);
        var takes = Takes(shape, node);
        node.HeldFor = heldFor;
        return takes;
    }

    /// <summary>The first filter that refuses a node; null when none does.</summary>
    public static IFilter? TurnedDownBy(TaskShape shape, NodeEntry node)
    {
        var miss = shape.NeedsDevices ? DeviceFit.Judge(shape, node) : DeviceMiss.None;
        var filters = shape.Rules.IsEmpty ? PlacementPolicies.FiltersWithoutRules : PlacementPolicies.PlainFilters;
        foreach (var filter in filters)
        {
            if (miss <= DeviceMiss.Interconnect && filter is Ready) return PlacementPolicies.DeviceFilters[(int)miss];
            if (filter.TurnsDown(shape, node)) return filter;
        }

        return miss != DeviceMiss.None ? PlacementPolicies.DeviceFilters[(int)miss] : shape.Neighbours is null ? null : KeptOffBy(shape, node);
    }

    private static IFilter? KeptOffBy(TaskShape shape, NodeEntry node)
    {
        foreach (var filter in PlacementPolicies.NearFilters)
        {
            if (filter.TurnsDown(shape, node)) return filter;
        }

        return null;
    }

    private NodeEntry? PickFresh(TaskShape shape, NodeLedger ledger)
    {
        _candidates.Clear();
        NodeEntry? best = null;
        var bestScore = double.NegativeInfinity;
        foreach (var node in ledger.NodeSpan)
        {
            if (!Takes(shape, node) || Score(shape, node) is var score && score <= bestScore) continue;
            (best, bestScore) = (node, score);
        }

        return best;
    }

    /// <summary>The same node while it takes more; then the next best: no other node has changed.</summary>
    private NodeEntry? PickAgain(TaskShape shape, NodeLedger ledger)
    {
        if (Takes(shape, _lastNode!)) return _lastNode;
        if (_candidates.IsEmpty)
        {
            foreach (var node in ledger.NodeSpan)
            {
                if (Takes(shape, node)) _candidates.Add(node, Score(shape, node));
            }

            _candidates.Sort();
        }

        while (_candidates.TryTake(out var next))
        {
            if (Takes(shape, next)) return next;
        }

        return null;
    }

    /// <summary>True when nothing has changed since the last pick but the offer that followed it. Among neighbours one task changes what other nodes are worth.</summary>
    private bool FollowsAtOnce(TaskShape shape, NodeLedger ledger) =>
        shape.Neighbours is null or { IsStill: true } && _lastNear == VersionOf(shape) && _lastNode is not null && ledger.Revision == _lastRevision + 1 && ledger.LastOffered == _lastNode && shape.Equals(_lastShape);

    private static long VersionOf(TaskShape shape) => shape.Neighbours?.Version ?? 0;

    private static double Score(TaskShape shape, NodeEntry node)
    {
        var score = Wish(shape, node) * PlacementPolicies.WishWeight;
        foreach (var scorer in PlacementPolicies.Scorers) score += scorer.Score(shape, node);
        return score;
    }

    /// <summary>How many wishes a node fulfils.</summary>
    public static double Wish(TaskShape shape, NodeEntry node)
    {
        var wish = 0.0;
        foreach (var scorer in PlacementPolicies.Wishes) wish += scorer.Score(shape, node);
        if (shape.Spot != SpotChoice.Never && node.Spec?.IsSpot != true) wish -= PlacementPolicies.FullPrice;
        if (node.IsRented) wish -= Rent(shape, node);
        wish -= NodeRisk.Of(shape, node);
        if (shape.CheckpointNodes is { IsDefault: false } nodes && !nodes.Contains(node.Id))
        {
            wish -= PlacementPolicies.Unbuilt;
        }

        if (shape.Environment is { } key) wish -= Lack(node, key);
        return shape.Inputs.IsEmpty ? wish : wish - LackOfInputs(shape, node);
    }

    /// <summary>The part of <see cref="Wish"/> that comes before speed: preferences, spot and own nodes.</summary>
    public static double Standing(TaskShape shape, NodeEntry node)
    {
        var standing = node.IsRented ? -PlacementPolicies.Rented : 0;
        foreach (var scorer in PlacementPolicies.Wishes)
        {
            if (scorer is not Scorers.GangTogether) standing += scorer.Score(shape, node);
        }

        var paysFullPrice = shape.Spot != SpotChoice.Never && node.Spec?.IsSpot != true;
        return paysFullPrice ? standing - PlacementPolicies.FullPrice : standing;
    }

    private static double Rent(TaskShape shape, NodeEntry node) =>
        (shape.Spot == SpotChoice.Never ? PlacementPolicies.Rented : PlacementPolicies.RentedIfSpotIsAllowed)
        + (node.Attempts == 0 ? PlacementPolicies.RentedAndEmpty : 0);

    private static double Lack(NodeEntry node, string key) =>
        node.Has(key) ? 0 : node.Building.Contains(key) ? PlacementPolicies.Building : PlacementPolicies.Unbuilt;

    /// <summary>Each input counts by its share of the bytes.</summary>
    private static double LackOfInputs(TaskShape shape, NodeEntry node)
    {
        var (lack, all) = (0.0, 0.0);
        foreach (var (key, bytes) in shape.Inputs)
        {
            (lack, all) = (lack + (Lack(node, key) * (bytes + 1)), all + bytes + 1);
        }

        return lack / all;
    }
}
