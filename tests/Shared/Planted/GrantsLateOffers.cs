using Lepton.Model;
using Lepton.Simulation.Faults;
using Lepton.Simulation.World;

namespace Lepton.Tests.Shared.Planted;

/// <summary>Nodes forget device epochs, and each offer names the epoch before its device's last fault.</summary>
/// <remarks>An offer that is late by a whole fault and repair of its device is too rare to wait for.</remarks>
internal sealed class GrantsLateOffers : Sabotage
{
    private readonly ForgetsDeviceEpochs _nodes = new();

    internal override Message? Arriving(Address to, Message message) =>
        message is Dispatch { Devices.IsDefaultOrEmpty: false } dispatch
            ? dispatch with { Devices = [.. dispatch.Devices.Select(Older)] }
            : _nodes.Arriving(to, message);

    internal override void Written(Disk disk, StoredRecord? before, StoredRecord after) =>
        _nodes.Written(disk, before, after);

    private static DeviceGrant Older(DeviceGrant grant) =>
        grant.DeviceEpoch.Value > 1 ? grant with { DeviceEpoch = new(grant.DeviceEpoch.Value - 1) } : grant;
}
