using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Placement.Granting;
using Lepton.Scheduling.Queueing.FairShare;

namespace Lepton.Scheduling.StateMachines.Regions.Books;

/// <summary>Says what the holds of a region keep on each node, and which unallocated devices that takes.</summary>
internal sealed class HeldDevices
{
    public HeldDevices(RegionBooks books)
    {
        var (kinds, views) = (books.Desk.Kinds, new List<HoldView>());
        foreach (var hold in books.Holds.IsNumbered ? books.Holds.OfNodes : [])
        {
            foreach (var piece in hold.Nodes.Pieces)
            {
                var (node, amounts) = (books.Ledger.Nodes[piece.Node], piece.Total(hold.Nodes.Amounts));
                var held = amounts.Index().Where(one => one.Index > ResourceKinds.Memory && one.Item > 0).ToList();
                var devices = held.Select(one => one.Item).DefaultIfEmpty().Max() / (double)DeviceAsk.Whole;
                var models = held.Where(one => kinds.IsModel(one.Index)).Select(one => kinds.NameOf(one.Index));
                Reserve(node, (int)Math.Ceiling(devices), models.ToHashSet(StringComparer.OrdinalIgnoreCase));
                views.Add(new(hold.Owner, node.Id, devices, StartOf(hold)));
            }
        }

        // A node that is closed without a hold, such as one on standby, keeps all its devices.
        Holds = [.. views];
        var withHolds = views.Select(view => view.Node).ToHashSet();
        foreach (var node in books.Holds.ClosesNodes ? books.Ledger.Nodes : [])
        {
            if (node.HeldFor is not null && !withHolds.Contains(node.Id)) Reserve(node, int.MaxValue, []);
        }
    }

    public ImmutableArray<HoldView> Holds { get; }

    public HashSet<DeviceEntry> Reserved { get; } = [];

    private static DateTimeOffset? StartOf(Hold hold) => hold.Nodes.IsHeld ? hold.StopAt
        : hold.Nodes.Start < DateTimeOffset.MaxValue.Ticks ? new(hold.Nodes.Start, TimeSpan.Zero)
        : null;

    private void Reserve(NodeEntry node, int count, HashSet<string> models) => Reserved.UnionWith(
    [
        .. node.Devices.Groups.Where(group => models.Count == 0 || models.Contains(group.Looks.Model))
            .SelectMany(group => group.Devices).Where(one => one.IsFreeWhole && !Reserved.Contains(one)).Take(count),
    ]);
}
