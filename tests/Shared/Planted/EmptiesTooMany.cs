using Lepton.Model;
using Lepton.Simulation.Faults;

namespace Lepton.Tests.Shared.Planted;

/// <summary>A region that counts nobody before it empties a node for a repair. Breaks the share that is left in work.</summary>
public sealed class EmptiesTooMany : Sabotage
{
    internal override Message? Arriving(Address to, Message message) =>
        message is DecideRepair { HeldUp: not null } decision ? decision with { HeldUp = null } : message;
}
