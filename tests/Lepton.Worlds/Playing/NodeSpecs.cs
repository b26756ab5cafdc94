using System.Collections.Immutable;
using System.Globalization;
using Lepton.Model;

namespace Lepton.Worlds.Playing;

/// <summary>Describes the machines of a world as their agents would.</summary>
internal static class NodeSpecs
{
    private const int UsualCores = 8;

    public static (NodeId Node, NodeSpec Spec) Of(WorldNode node)
    {
        var cores = node.Cpus ?? UsualCores;
        var labels = ImmutableSortedDictionary<string, string>.Empty;
        if (node.Zone is { } zone) labels = labels.Add("zone", zone);
        if (node.Rack is { } rack) labels = labels.Add("rack", rack);
        var ofGpus = IsolationAbilities.Visibility | IsolationAbilities.MemoryWatch
            | (node.Mig ? IsolationAbilities.Mig : IsolationAbilities.Mps);
        var volumes = node.Volume is null ? [] : VolumeAbilities.Offered(node.Volume, isWritable: true, []);
        var spec = new NodeSpec(new(cores * 1000L, cores * (4L << 30)), [.. DevicesOf(node)], labels, "sim")
        {
            Taints = node.Taint is null ? [] : [Taint.Parse(node.Taint, out _)!],
            Teams = node.Team is null ? [] : [new(node.Team)],
            IsSpot = node.Spot,
            Abilities = [.. volumes],
            Isolation = (node.Bare ? default : IsolationAbilities.Cgroup | IsolationAbilities.Container)
                | (node.Gpus is null ? default : ofGpus),
            Address = "127.0.0.1",
            FirstPort = 20_000,
            Ports = 500,
        };
        return (new(new(node.Region), node.Name), spec);
    }

    /// <summary>A desktop is small and stays. A notebook comes and goes in the first minute. A server stays.</summary>
    public static ForeignUse? Others(WorldNode node, Device device, double seconds) => node.Foreign switch
    {
        _ when device is not { Index: 0, MigMode: false } => null,
        "desktop" => new(600L << 20, "Xorg (pid 900)"),
        "notebook" when seconds is < 15 or (> 25 and < 60) => new(device.MemoryBytes * 2 / 5, "python (pid 901)"),
        "server" => new(device.MemoryBytes * 4 / 5, "ollama (pid 902)"),
        _ => null,
    };

    private static IEnumerable<Device> DevicesOf(WorldNode node)
    {
        if (node.Gpus?.Split(':') is not [var name, var number]) yield break;
        var (model, count) = (DeviceModel.Find(name)!, int.Parse(number, CultureInfo.InvariantCulture));
        for (var index = 0; index < count; index++)
        {
            var uuid = $"EMU-{node.Region}-{node.Name}-{index}";
            var memory = model.OfferedBytes - (node.Uneven ? (index % 3 * 4L) << 20 : 0);
            var card = new Device(uuid, DeviceKind.Gpu, model.Name, memory, true)
            {
                PciePath = node.Uneven ? index % 2 * 0x01010101 : 0,
                Index = index,
                Island = model.IsLinked ? index / 4 : null,
                ComputeCapability = model.Capability,
                MigMode = node.Mig && index == count - 1,
            };
            yield return card;
            for (uint part = 1; card.MigMode && part <= 2; part++)
            {
                yield return card with
                {
                    Uuid = $"{uuid}-mig{part}", ParentUuid = uuid, MigMode = false, MigProfile = "3g.40gb",
                    MemoryBytes = card.MemoryBytes / 2, GpuInstance = part, ComputeInstance = 0, Island = null,
                };
            }
        }
    }
}
