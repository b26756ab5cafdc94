using Lepton.Model;

namespace Lepton.Simulation.Faults.Planted;

/// <summary>A service that does not hear when a replica has ended, and so replaces none.</summary>
internal sealed class ForgetsEndedReplicas : Sabotage
{
    internal override Message? Arriving(Address to, Message message) =>
        message is ReplicaEnded ? new DescribeService() : message;
}
