using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Books;
using Lepton.Scheduling.StateMachines.Regions.Orders;

namespace Lepton.Scheduling.StateMachines.Regions.Contact;

/// <summary>Takes what a node reports into the books, and to the parts that watch nodes.</summary>
internal sealed class NodeChanges(RegionBooks books, IdleWork idle, SilentNodes silent, Action<NodeChanged> takeRuns)
{
    public Reply Take(NodeChanged change, Moment now, Effects effects)
    {
        if (change.Node.Region != books.Self)
        {
            return new Refused(
                RefusalCode.NotOwner,
                $"Node {change.Node} is not of region {books.Self}.",
                "Its agent may be configured for another region.");
        }

        var ledger = books.Ledger;
        var before = ledger.Revision;
        var reply = ledger.Apply(change);
        books.Neighbours.FollowGrants(change);
        takeRuns(change);
        books.Flights.Release(change);
        idle.Hear(change, now, effects);
        silent.Hear(change, now, effects);
        if (ledger.Revision != before) books.Agenda.PlanSoon(now, effects);
        return reply is Ack && ledger.Nodes.Count > RegionSize.Small ? new RegionSize(ledger.Nodes.Count) : reply;
    }
}
