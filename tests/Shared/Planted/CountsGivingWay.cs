using Lepton.Model;
using Lepton.Simulation.Faults;

namespace Lepton.Tests.Shared.Planted;

/// <summary>A task that gave way for others has a retry less. Breaks the rule of elastic sizes.</summary>
public sealed class CountsGivingWay : Sabotage
{
    internal override StoredMachine Writing(string key, StoredMachine value) =>
        value.Row is TaskRow { Current.End.Cause: AttemptEndCause.Resized } row
            ? value with { Row = row with { Retries = row.Retries + 1 } }
            : value;
}
