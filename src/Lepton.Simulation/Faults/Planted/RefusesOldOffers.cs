using Lepton.Model;

namespace Lepton.Simulation.Faults.Planted;

/// <summary>A stand-in refuses an offer in the name of a node, on which the attempt may run.</summary>
internal sealed class RefusesOldOffers : Sabotage
{
    internal override Reply Answering(Address by, Message sent, Reply reply) =>
        sent is Offer && reply is Refused { Code: RefusalCode.RegionUnreachable }
            ? new Refused(RefusalCode.NotReady, "The node is not known.")
            : reply;
}
