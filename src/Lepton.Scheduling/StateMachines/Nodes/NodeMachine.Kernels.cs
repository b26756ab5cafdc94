using Lepton.Model;
using Lepton.Scheduling.Devices;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Nodes;

/// <content>Devices that are held and do nothing: the region hears of them and decides by the rules of its queues.</content>
public sealed partial class NodeMachine
{
    private readonly KernelWatch _kernels = new();

    /// <summary>What its devices do now, for people who look; null: its agent has not told of itself yet.</summary>
    public NodeActivity? Activity() => Row is NodeRow row ? _kernels.Of(row) with { Usage = [.. Usage()] } : null;

    private IEnumerable<RunningUsage> Usage() =>
        from live in _grants where live.Value.Usage is not null select new RunningUsage(live.Key, live.Value.Usage!);

    private void WatchKernels(Moment now)
    {
        _kernels.Take(_loads, now.At);
        if (_kernels.Review(IsHeld, now.At)) _news.KernelsChanged();
    }

    private bool IsHeld(string uuid) => _devices.Find(uuid) is { Holders: > 0, Device: { Emulated: false } };
}
