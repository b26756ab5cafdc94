using Lepton.Model;
using Lepton.Simulation.Replaying;

namespace Lepton.Simulation.Tuning;

/// <summary>The largest twentieth of the tasks, as far as they are larger than the median task.</summary>
/// <remarks>A task's size is its dominant share of the region. A member of a gang has the size of its gang.</remarks>
internal sealed class LargeTasks
{
    private readonly double _cpu;
    private readonly double _memory;
    private readonly double _devices;
    private readonly double? _least;

    public LargeTasks(RecordedWork work)
    {
        _cpu = Math.Max(1, work.Nodes.Sum(node => node.Spec.Capacity.MilliCpu));
        _memory = Math.Max(1, work.Nodes.Sum(node => (double)node.Spec.Capacity.MemoryBytes));
        _devices = Math.Max(1, work.Nodes.Sum(node => node.Spec.Devices.Length));
        _least = LeastOf(work.Jobs.SelectMany(job => job.Spec.Groups)
            .SelectMany(group => Enumerable.Repeat(SizeOf(group.Template), group.Count)));
    }

    /// <summary>The smallest of the large sizes; null if none is large.</summary>
    public static double? LeastOf(IEnumerable<double> all)
    {
        var sizes = all.Order().ToList();
        var index = sizes.FindIndex(sizes.Count * 19 / 20, size => size > sizes[(sizes.Count - 1) / 2]);
        return index < 0 ? null : sizes[index];
    }

    public bool Has(TaskTemplate task) => SizeOf(task) >= _least;

    private double SizeOf(TaskTemplate task)
    {
        var (asked, asks) = (task.Demand.Capacity, task.Demand.DeviceAsks());
        var devices = asks is [var ask, ..] ? ask.Count * (ask.ShareMilli / (double)DeviceAsk.Whole) : 0;
        var share = Math.Max(devices / _devices, Math.Max(asked.MilliCpu / _cpu, asked.MemoryBytes / _memory));
        return share * Math.Max(1, task.GangSize);
    }
}
