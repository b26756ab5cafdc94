using Lepton.Contracts;
using Lepton.Grains.Events;
using Lepton.Grains.Inspecting;
using Lepton.Grains.Jobs;
using Lepton.Grains.Mirrors;
using Lepton.Grains.Regions;
using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines;
using Microsoft.Extensions.Logging;

namespace Lepton.Grains;

/// <summary>What every machine grain needs from its silo.</summary>
public sealed record GrainSetup(
    IRegionStore Store,
    IRegionGateway Gateway,
    RegionSettings Settings,
    TimeProvider Clock,
    ILogger<MachineGrain> Log,
    EventRecorder? Events = null,
    LiveSettings? Live = null)
{
    /// <summary>The settings that count now; <see cref="Settings"/> are those of the start.</summary>
    internal RegionSettings Now => Live?.Now ?? Settings;

    internal RestingRows Resting { get; init; } = new();

    internal LiveBacklog Backlog { get; init; } = new();

    internal MirrorGates Gates { get; } = new();

    internal SendWindows Windows { get; } = new();

    internal MessageMeter Meter { get; } = new(Clock);

    internal MessageRecorder Recorder { get; } = new(Clock);

    /// <summary>Is built at its first use, because some of these services need this setup themselves.</summary>
    internal Lazy<HostServices> Host { get; init; } = new(new HostServices());
}
