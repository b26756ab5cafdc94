using Lepton.Model;
using Lepton.Simulation.Faults;

namespace Lepton.Tests.Shared.Planted;

/// <summary>A job that takes each comparison of two results for the answer that they are equal. Breaks the rule of one copy.</summary>
public sealed class HearsNoDifference : Sabotage
{
    internal override Message? Arriving(Address to, Message message) =>
        message is TaskEnded { Differs: true } ended ? ended with { Differs = false } : message;
}
