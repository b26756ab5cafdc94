using Lepton.Model;

namespace Lepton.Scheduling.Devices;

/// <summary>Signal in, repair out: what NVIDIA's documents say must be done with a device that is drained or lost.</summary>
/// <remarks>A driver that says what the device needs overrules the table of XIDs. Memory that could not be remapped stays broken whatever it says.</remarks>
internal static class RepairTable
{
    /// <summary>What is to be done now, by what was known and the newest signal.</summary>
    public static DeviceRepair Next(DeviceHealth health, DevicePhase phase, HealthSignal signal, HealthSettings settings)
    {
        if (phase is DevicePhase.Healthy or DevicePhase.Suspect) return DeviceRepair.None;
        if (phase == DevicePhase.Recovering) return health.Repair;
        var (repair, isOfDriver) = Of(signal, settings);
        if (repair == DeviceRepair.None) return health.Repair;
        return repair > health.Repair || (isOfDriver && health.Repair != DeviceRepair.Replace) ? repair : health.Repair;
    }

    private static (DeviceRepair Repair, bool IsOfDriver) Of(HealthSignal signal, HealthSettings settings) => signal switch
    {
        HealthSignal.Happened { Event: var e } => OfEvent(e, settings),
        HealthSignal.Read r => OfReading(r),
        HealthSignal.FoundAgain { Reading: var r } => OfReading(r),
        HealthSignal.ContextChecked { Ok: false } => (DeviceRepair.Reset, false),
        HealthSignal.ContextChecked or HealthSignal.NoAnswer or HealthSignal.Computed => default,
    };

    private static (DeviceRepair, bool) OfEvent(DeviceEvent e, HealthSettings settings)
    {
        if (e.Uuid is null) return default;
        if (e.Recovery is { } action and not RecoveryAction.None) return (Of(action), true);
        return e.Kind switch
        {
            DeviceEventKind.Lost => (DeviceRepair.Reboot, false),
            DeviceEventKind.DoubleBitEcc => (DeviceRepair.Reset, false),
            DeviceEventKind.Xid when settings.RebootXids.Contains(e.Code) || settings.LostXids.Contains(e.Code) => (DeviceRepair.Reboot, false),
            DeviceEventKind.Xid when settings.DrainXids.Contains(e.Code) => (DeviceRepair.Reset, false),
            _ => default,
        };
    }

    private static (DeviceRepair, bool) OfReading(HealthSignal.Read r) => r switch
    {
        { DeviceLost: true } => (DeviceRepair.Reboot, false),
        { RemapFailed: true } => (DeviceRepair.Replace, false),
        _ when Of(r.Recovery) is var asked and not DeviceRepair.None => (asked, true),
        { RemapPending: true } => (DeviceRepair.Reset, false),
        _ => default,
    };

    /// <remarks>Of a fabric that spans machines no device is to blame: its repair is named nowhere.</remarks>
    private static DeviceRepair Of(RecoveryAction? action) => action switch
    {
        RecoveryAction.Reset or RecoveryAction.DrainPeers or RecoveryAction.DrainAndReset or RecoveryAction.BusReset => DeviceRepair.Reset,
        RecoveryAction.Reboot or RecoveryAction.SystemReboot => DeviceRepair.Reboot,
        _ => DeviceRepair.None,
    };
}
