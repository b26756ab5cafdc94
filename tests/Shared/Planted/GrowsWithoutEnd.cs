using Lepton.Model;
using Lepton.Simulation.Faults;

namespace Lepton.Tests.Shared.Planted;

/// <summary>A region that does not see how many tasks an elastic one may have. Breaks the rule of elastic sizes.</summary>
public sealed class GrowsWithoutEnd : Sabotage
{
    internal override Message? Arriving(Address to, Message message) => message is JobReady ready
        ? ready with { Spec = ready.Spec with { Groups = [.. ready.Spec.Groups.Select(Endless)] } }
        : message;

    private static TaskGroup Endless(TaskGroup group) => group.Template is { IsGang: false, Elastic: { } range }
        ? group with { Template = group.Template with { Elastic = range with { Max = int.MaxValue } } }
        : group;
}
