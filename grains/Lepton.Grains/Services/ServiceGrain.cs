using Lepton.Contracts;
using Lepton.Grains.Placement;

namespace Lepton.Grains.Services;

/// <summary>Carries the machine of one service.</summary>
[AtHome]
public sealed class ServiceGrain(GrainSetup setup) : MachineGrain(setup), IServiceGrain;
