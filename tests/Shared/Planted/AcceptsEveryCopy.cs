using Lepton.Model;
using Lepton.Simulation.Faults;

namespace Lepton.Tests.Shared.Planted;

/// <summary>A job to which each good result of a task counts, however many copies have one. Breaks the rule of one copy.</summary>
public sealed class AcceptsEveryCopy : Sabotage
{
    internal override StoredMachine Writing(string key, StoredMachine value)
    {
        if (value.Row is not JobRow { Accepted: { IsDefaultOrEmpty: false } accepted } row) return value;
        var all = accepted.Select(row.Spec.GroupOf(accepted[0]).CopiesOf).Take(1).SelectMany(c => Enumerable.Range(c.First, c.Count));
        return value with { Row = row with { Accepted = [.. accepted.Union(all).Order()] } };
    }
}
