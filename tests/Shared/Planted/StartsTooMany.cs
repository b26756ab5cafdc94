using Lepton.Model;
using Lepton.Simulation.Faults;

namespace Lepton.Tests.Shared.Planted;

/// <summary>A region that does not see how many tasks of a job may run at a time. Breaks rule 6.</summary>
public sealed class StartsTooMany : Sabotage
{
    internal override Message? Arriving(Address to, Message message) =>
        message is JobReady ready ? ready with { Spec = ready.Spec with { Parallelism = 0 } } : message;
}
