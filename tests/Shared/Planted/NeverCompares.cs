using Lepton.Model;
using Lepton.Simulation.Faults;

namespace Lepton.Tests.Shared.Planted;

/// <summary>
/// Forgotten comparison: regions take up where they were, whatever store the other has. Breaks rule 4.
/// </summary>
public sealed class NeverCompares : Sabotage
{
    internal override Message? Arriving(Address to, Message message) =>
        message is CheckDelegation or CheckGuest ? null : message;
}
