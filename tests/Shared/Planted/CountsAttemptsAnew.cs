using Lepton.Model;
using Lepton.Simulation.Faults;

namespace Lepton.Tests.Shared.Planted;

/// <summary>
/// A restored region gives numbers to attempts that were used since its copy was made. Breaks rule 3.
/// </summary>
public sealed class CountsAttemptsAnew : Sabotage
{
    internal override Message? Arriving(Address to, Message message) =>
        message is Dispatch order ? order with { AttemptsBehind = 0 } : message;
}
