using Lepton.Model;

namespace Lepton.Simulation.Faults.Planted;

/// <summary>Owners do not store their promises to other regions, and take back tasks that still run there.</summary>
internal sealed class ForgetsPromises : Sabotage
{
    internal override StoredMachine Writing(string key, StoredMachine value) =>
        value.Row is RegionRow region ? value with { Row = region with { Promises = [] } } : value;
}
