using Lepton.Model;
using Lepton.Simulation.Faults;

namespace Lepton.Tests.Shared.Planted;

/// <summary>A region that does not keep copies of a task apart. Breaks rule 6.</summary>
public sealed class RunsCopiesTogether : Sabotage
{
    internal override Message? Arriving(Address to, Message message) => message is JobReady ready
        ? ready with { Spec = ready.Spec with { Groups = [.. ready.Spec.Groups.Select(Mixed)] } }
        : message;

    private static TaskGroup Mixed(TaskGroup group) =>
        group.Copies is null ? group : group with { Template = group.Template with { Spread = null } };
}
