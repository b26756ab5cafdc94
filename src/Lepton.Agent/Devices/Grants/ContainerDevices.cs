namespace Lepton.Agent.Devices.Grants;

/// <summary>Granted devices as a container is given them.</summary>
/// <param name="Uuids">GPUs and MIG instances of the NVIDIA driver.</param>
/// <param name="Files">Device files of declared devices.</param>
/// <param name="MpsPipes">Pipe folder of the MPS daemon it goes through; null: none.</param>
internal sealed record ContainerDevices(IReadOnlyList<string> Uuids, IReadOnlyList<string> Files, string? MpsPipes)
{
    public static ContainerDevices None { get; } = new([], [], null);

    /// <summary>The driver's device files that <see cref="Uuids"/> need.</summary>
    public IReadOnlyList<string> DriverFiles { get; init; } = [];
}
