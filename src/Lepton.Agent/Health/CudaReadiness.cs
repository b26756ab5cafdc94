using Lepton.Agent.Devices;
using Lepton.Cuda.Contexts;
using Lepton.Model;

namespace Lepton.Agent.Health;

/// <summary>Keeps work off a node until CUDA has opened a context on one of its GPUs.</summary>
/// <remarks>With NVSwitches, the driver lists all GPUs before Fabric Manager has made them usable.</remarks>
/// <param name="gpus">The UUIDs of the real GPUs.</param>
internal sealed class CudaReadiness(
    NodeConditions conditions,
    Func<IReadOnlyList<string>> gpus,
    Func<string, Task<ContextVerdict>> open,
    CancellationToken stop)
{
    /// <summary>CUDA works, but another process has the GPU's memory, or holds it in exclusive mode.</summary>
    private static readonly string[] s_inUse = [" answered 2.", " answered 46."];

    private int _hasBegun;

    public Backoff Pauses { get; init; } = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(15));

    /// <summary>Checks the GPUs of the session now, or as soon as the driver lists one.</summary>
    public static void Watch(
        DeviceSession devices, DeviceSettings settings, NodeConditions conditions, CancellationToken stop)
    {
        var check = ContextCheck.Beside(settings.CudaLibrary ?? ContextCheck.Library);
        var readiness = new CudaReadiness(
            conditions,
            () => [.. devices.Picture.CudaUuids],
            uuid => check.RunAsync(uuid, settings.ContextLimit, stop),
            stop);
        devices.Listed = () => BackgroundTask.Observe(readiness.Check());
        devices.Listed();
    }

    /// <summary>Raises the condition at once when it first sees a GPU. The result completes when CUDA works.</summary>
    public async Task Check()
    {
        if (gpus() is [] || Interlocked.Exchange(ref _hasBegun, 1) == 1) return;
        Set("It checks that CUDA works.");
        for (var tries = 0; gpus() is [_, ..] all; await Task.Delay(Pauses.Pause(tries++), stop))
        {
            var verdict = await open(all[tries % all.Count]);
            if (verdict.Outcome is ContextOutcome.Ok or ContextOutcome.NotChecked
                || s_inUse.Any(end => verdict.Text.EndsWith(end, StringComparison.Ordinal))) break;
            Set($"CUDA does not work yet: {verdict.Text} With NVSwitches, check nvidia-fabricmanager.");
        }

        Set(null);
    }

    private void Set(string? message) => conditions.Set(NodeConditionKind.Checking, message, nameof(CudaReadiness));
}
