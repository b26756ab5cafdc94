using Lepton.Model;
using Lepton.Simulation.Faults;

namespace Lepton.Tests.Shared.Planted;

/// <summary>Lost on the way: a region that does not see which tasks must not be stopped, and moves them too.</summary>
public sealed class MovesAnything : Sabotage
{
    internal override Message? Arriving(Address to, Message message) => message is not JobReady ready ? message : ready with
    {
        Spec = ready.Spec with
        {
            Groups = [.. ready.Spec.Groups.Select(g => g with { Template = g.Template with { Preemptible = true } })],
        },
    };
}
