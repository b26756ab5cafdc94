using Lepton.Model;

namespace Lepton.Simulation.Faults.Planted;

/// <summary>An outcome is accepted while its outputs lie in one region.</summary>
internal sealed class AcceptsBeforeCopy : Sabotage
{
    internal override Message? Arriving(Address to, Message message) =>
        message is FetchFiles ? new FetchFiles([]) : message;
}
