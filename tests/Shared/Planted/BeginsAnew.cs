using Lepton.Model;
using Lepton.Simulation.Faults;

namespace Lepton.Tests.Shared.Planted;

/// <summary>Each attempt begins with nothing, whatever the one before has saved.</summary>
public sealed class BeginsAnew : Sabotage
{
    internal override Message? Arriving(Address to, Message message) =>
        message is Dispatch order ? order with { Run = order.Run with { RestoreFrom = null } } : message;
}
