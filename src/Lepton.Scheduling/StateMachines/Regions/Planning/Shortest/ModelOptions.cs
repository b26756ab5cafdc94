using Lepton.Model;
using Lepton.Scheduling.Estimation;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Placement.Granting;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Scheduling.StateMachines.Regions.Books;

namespace Lepton.Scheduling.StateMachines.Regions.Planning.Shortest;

/// <summary>One model on which a shape can run here.</summary>
/// <param name="Way">Null for a shape without devices.</param>
/// <param name="Amounts">What one member takes.</param>
/// <param name="PerNode">The most members that one empty node holds.</param>
/// <param name="Members">The most members that all empty nodes hold.</param>
internal sealed record ModelOption(DeviceWay? Way, long[] Amounts, NodeEntry[] Nodes, long PerNode, long Members)
{
    public string Model { get; } =
        Way is { Ask: var ask } ? DeviceName.Of(ask.Models[0], ask.MigProfile) : Workload.NoDevice;

    public double MemberWidth { get; } = Way is { } way ? Workload.WidthOf(way.Ask) : 1;

    /// <summary>The place of the model in an <c>ordered</c> list; lower is preferred.</summary>
    public int Preference => Way?.Rank ?? 0;

    /// <summary>The allocation of so many members on the fewest nodes.</summary>
    public Allocation Packed(int members) => new(Model, (int)((members - 1) / PerNode) + 1, members * MemberWidth);

    public TaskShape Narrow(TaskShape shape) => Way is { } way ? shape.Only([way]) : shape;
}

/// <summary>Lists the models of a shape with their nodes, and caches them until the nodes change.</summary>
internal sealed class ModelOptions(RegionBooks books)
{
    private const int Cached = 256;

    private readonly ModelChoices _choices = new(books.Ledger, books.Desk.Kinds);
    private readonly Dictionary<TaskShape, ModelOption[]> _known = [];
    private long _knownAt;

    public ModelOption[] Of(TaskShape shape)
    {
        var (plain, version) = (shape.Plain, books.Ledger.Respecified + books.Ledger.LostOrBack);
        if (_knownAt != version || _known.Count >= Cached) _known.Clear();
        _knownAt = version;
        if (_known.TryGetValue(plain, out var known)) return known;
        var all = plain.NeedsDevices
            ? _choices.Of(plain).Select(choice => Read(plain.Only([choice.Way]), choice.Way, choice.Amounts))
            : [Read(plain, null, books.Desk.AmountsOf(plain))];
        return _known[plain] = [.. all.Where(option => option.Members > 0)];
    }

    private ModelOption Read(TaskShape shape, DeviceWay? way, long[] amounts)
    {
        NodeEntry[] nodes =
            [.. books.Ledger.Nodes.Where(node => node.Phase != NodePhase.Lost && NodeFit.CouldEverFit(shape, node))];
        var members = nodes.Select(node => NodeFit.MostOn(shape, node)).Append(0).ToList();
        return new(way, amounts, nodes, members.Max(), members.Sum());
    }
}
