using Lepton.Model;
using Lepton.Simulation.Faults;

namespace Lepton.Tests.Shared.Planted;

/// <summary>A job that takes the first result where a majority has to agree. Breaks the rule of one copy.</summary>
public sealed class CountsNoVotes : Sabotage
{
    internal override Message? Arriving(Address to, Message message) => message is SubmitJob submit
        ? submit with { Spec = submit.Spec with { Groups = [.. submit.Spec.Groups.Select(Hasty)] } }
        : message;

    private static TaskGroup Hasty(TaskGroup group) =>
        group.Copies is { } rule ? group with { Copies = rule with { Choice = CopyChoice.First } } : group;
}
