using System.Collections.Immutable;

namespace Lepton.Client.Wire;

/// <summary>One device of a machine: what it is, how far it is trusted, and how much of it is granted.</summary>
public sealed record DeviceDetail
{
    /// <summary>Its identity. Emulated ones begin with <c>EMU-</c>.</summary>
    public required string Uuid { get; init; }

    /// <summary>Gpu, Tpu or Fpga.</summary>
    public required string Kind { get; init; }

    /// <summary>Short name that jobs ask for: <c>H100</c>.</summary>
    public required string Model { get; init; }

    /// <summary>Memory that tasks can be given.</summary>
    public required long MemoryBytes { get; init; }

    /// <summary>True: it does not exist; somebody configured it.</summary>
    public required bool Emulated { get; init; }

    /// <summary>Healthy, Suspect, Draining, Lost, Recovering. Only a healthy one gets new work.</summary>
    public required string State { get; init; }

    /// <summary>Why it is not healthy.</summary>
    public string? Why { get; init; }

    /// <summary>The repair that it needs: Reset, Reboot (its machine) or Replace. Absent if none is known.</summary>
    public string? Repair { get; init; }

    /// <summary>How its last compute check ended; absent if it has had none.</summary>
    public DeviceCheck? Check { get; init; }

    /// <summary>Faults of applications seen on it: they count against it only in bursts.</summary>
    public long ApplicationFaults { get; init; }

    /// <summary>Part of it that is granted, 0 to 1.</summary>
    public required double Granted { get; init; }

    public required long GrantedMemoryBytes { get; init; }

    /// <summary>Memory that programs outside of Lepton hold; absent if they hold none.</summary>
    public long? ForeignMemoryBytes { get; init; }

    /// <summary>The largest of those programs, such as <c>ollama (pid 2114)</c>; absent if none is visible.</summary>
    public string? ForeignPrograms { get; init; }

    /// <summary>Devices of one machine with the same number are linked all to all.</summary>
    public int? Island { get; init; }

    /// <summary>The GPU of a MIG instance.</summary>
    public string? Parent { get; init; }

    /// <summary>Profile of a MIG instance: <c>3g.40gb</c>.</summary>
    public string? MigProfile { get; init; }

    /// <summary>Generation of a CUDA device: <c>9.0</c>.</summary>
    public string? ComputeCapability { get; init; }

    /// <summary>One of <see cref="DeviceUses"/>.</summary>
    public string? Use { get; init; }

    /// <summary>Its latest metrics; absent if there are none.</summary>
    public DeviceFigures? Figures { get; init; }
}

/// <summary>The verdict of a test kernel that the agent has run on a GPU.</summary>
public sealed record DeviceCheck
{
    /// <summary>Passed, ContextOnly, InUse or NotChecked. WrongResult, Failed and DriverFailed close it.</summary>
    public required string Outcome { get; init; }

    /// <summary>What was found, and the remedy.</summary>
    public required string Message { get; init; }

    /// <summary>The error that CUDA has returned; absent if there was none.</summary>
    public int? CudaError { get; init; }

    /// <summary>When the check ended, by the node's clock.</summary>
    public required DateTimeOffset At { get; init; }
}

/// <summary>A device's metrics at one moment. An unknown metric is absent, never 0.</summary>
public sealed record DeviceFigures
{
    public required DateTimeOffset At { get; init; }

    /// <summary>Part of the time in which any kernel ran, in percent. It says nothing of how full the device was.</summary>
    public double? BusyPercent { get; init; }

    public long? MemoryUsedBytes { get; init; }

    public double? TemperatureCelsius { get; init; }

    public double? PowerWatts { get; init; }

    /// <summary>Since when it is held and no kernel ran.</summary>
    public DateTimeOffset? IdleSince { get; init; }
}

/// <summary>How a device is used: the first that is true.</summary>
public static class DeviceUses
{
    /// <summary>Not healthy, or on a lost node.</summary>
    public const string Broken = nameof(Broken);

    /// <summary>Nobody holds it.</summary>
    public const string Free = nameof(Free);

    /// <summary>Held, and no kernel ran for ten minutes.</summary>
    public const string Idle = nameof(Idle);

    /// <summary>Held, and a kernel ran lately.</summary>
    public const string Computing = nameof(Computing);

    /// <summary>Held by another program, or by a task of which nobody can say whether it computes.</summary>
    public const string Held = nameof(Held);
}

/// <summary>How many devices of a region are used how. A GPU that is split counts as its parts.</summary>
public sealed record DeviceUseCounts
{
    public required int Computing { get; init; }

    public required int Held { get; init; }

    public required int Idle { get; init; }

    public required int Free { get; init; }

    public required int Broken { get; init; }
}

/// <summary>A device in a list.</summary>
public sealed record DeviceItem
{
    /// <summary>Its node and its own identity: <c>us-east/n01/GPU-...</c></summary>
    public required string Id { get; init; }

    public required string Region { get; init; }

    /// <summary><c>region/name</c></summary>
    public required string Node { get; init; }

    public required DeviceDetail Device { get; init; }

    /// <summary>Who holds some of it.</summary>
    public required ImmutableArray<string> Tasks { get; init; }

    /// <summary>The team of these tasks; absent if there is none or it is unknown.</summary>
    public ImmutableArray<string>? Teams { get; init; }

    /// <summary>The hourly price of the allocated part. Absent if it is free or has no price.</summary>
    public decimal? UsdPerHour { get; init; }
}

/// <summary>
/// Equal devices of a region. A free device is healthy, on a ready node, and neither allocated nor reserved.
/// </summary>
public sealed record DevicePoolDetail
{
    /// <summary>Gpu, Tpu or Fpga.</summary>
    public required string Kind { get; init; }

    /// <summary>Short name that jobs ask for: <c>H100</c>.</summary>
    public required string Model { get; init; }

    /// <summary>Profile of the MIG instances that this pool is of; absent: whole devices.</summary>
    public string? MigProfile { get; init; }

    /// <summary>Memory of each that tasks can be given.</summary>
    public required long MemoryBytes { get; init; }

    /// <summary>Generation of CUDA devices: <c>9.0</c>.</summary>
    public string? ComputeCapability { get; init; }

    /// <summary>True: they do not exist; somebody configured them.</summary>
    public required bool Emulated { get; init; }

    /// <summary>How many there are, on nodes that are not lost.</summary>
    public required int Total { get; init; }

    /// <summary>Of these, wholly free.</summary>
    public required int Free { get; init; }

    /// <summary>Of these, unallocated but kept for waiting work. Absent if the region does not say.</summary>
    public int? Reserved { get; init; }

    /// <summary>How they are used, where reserved ones count as free. Absent if the region does not say.</summary>
    public DeviceUseCounts? Use { get; init; }

    /// <summary>Of these, suspect, draining, lost, recovering, or not yet known to be well.</summary>
    public required int Unhealthy { get; init; }

    /// <summary>What is free of all of them together, shares included, in devices.</summary>
    public required double FreeDevices { get; init; }

    /// <summary>The most that one task could get whole on one node now.</summary>
    public required int MostFreeOnNode { get; init; }

    /// <summary>The most of those that are linked all to all.</summary>
    public required int LargestFreeIsland { get; init; }

    /// <summary>Newest driver under which any of them runs.</summary>
    public string? Driver { get; init; }

    /// <summary>Everything that any of their nodes enforces between tasks.</summary>
    public ImmutableArray<string> Isolation { get; init; } = [];
}

/// <summary>What an attempt used of the devices it held: the base of its bill.</summary>
public sealed record DeviceUsage
{
    /// <summary>Seconds times granted part of a device.</summary>
    public required double DeviceSeconds { get; init; }

    /// <summary>Energy of its part; absent when no device could say.</summary>
    public double? Joules { get; init; }

    /// <summary>Device seconds in which a kernel ran, and in which none ran.</summary>
    public double? BusySeconds { get; init; }

    public double? IdleSeconds { get; init; }

    /// <summary>The most device memory it held at one time.</summary>
    public long? PeakMemoryBytes { get; init; }

    /// <summary>True if the devices and these metrics were emulated.</summary>
    public required bool Emulated { get; init; }
}
