using Lepton.Model;
using Lepton.Simulation.Faults;

namespace Lepton.Tests.Shared.Planted;

/// <summary>
/// A job that takes what one copy made for what another one made, so that a superseded copy publishes. Breaks the rule
/// of one copy.
/// </summary>
public sealed class MixesUpCopies : Sabotage
{
    internal override Message? Arriving(Address to, Message message)
    {
        if (message is not TaskEnded { Phase: TaskPhase.Succeeded } ended) return message;
        // what a copy makes is as large as its index says
        return ended with { Artifacts = [.. ended.Artifacts.Select(a => a with { SizeBytes = a.SizeBytes + 1 })] };
    }
}
