using Lepton.Contracts;
using Lepton.Grains.Placement;

namespace Lepton.Grains.Costs;

/// <summary>Carries the machine of the region's ledger.</summary>
[AtHome]
public sealed class UsageGrain(GrainSetup setup) : MachineGrain(setup), IUsageGrain;
