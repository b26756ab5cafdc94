using System.Globalization;
using Lepton.Model;

namespace Lepton.Agent.Devices.Isolation;

/// <summary>Allows or denies a range of character devices. The first rule that matches decides.</summary>
internal readonly record struct DeviceRule(bool Allows, int Major, int FirstMinor, int LastMinor);

/// <summary>Says which device files a process task may open: all but the accelerators of others.</summary>
/// <remarks>
/// NVIDIA's control devices stay open, as CUDA and MPS clients need them: nvidiactl, nvidia-modeset, nvidia-uvm and the
/// IMEX channels. A MIG device needs its GPU's file, and the capabilities of its GPU instance and compute instance.
/// </remarks>
/// <param name="proc">Where the proc file system is mounted.</param>
/// <param name="numberOf">Finds the number of a declared device's file.</param>
internal sealed class DeviceRules(string proc, Func<string, DeviceNumber?> numberOf)
{
    private const int NvidiaMajor = 195, LastGpuMinor = 253;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, int> _minors = [];
    private DevicePicture? _read;
    private Dictionary<string, DeviceNumber> _capabilities = [];

    public static DeviceRule DenyGpus => new(false, NvidiaMajor, 0, LastGpuMinor);

    public List<DeviceRule> For(DevicePicture picture, IReadOnlySet<string> granted)
    {
        lock (_gate)
        {
            if (!ReferenceEquals(_read, picture)) ReadDriver(picture);
            var own = picture.Devices.Where(device => granted.Contains(device.Uuid) && !device.Emulated).ToList();
            var files = own.ConvertAll(device => FilesOf(picture, device));
            List<DeviceRule> rules = [.. files.SelectMany(all => all).Select(file => Rule(true, file))];

            // A GPU whose file is not known may be any of the driver's, so only the declared files of others close.
            var areKnown = own.Zip(files).All(pair =>
                pair.First.Kind != DeviceKind.Gpu || pair.Second.Any(file => file.Major == NvidiaMajor));
            if (areKnown) rules.Add(DenyGpus);
            if (areKnown && _capabilities.Values is { Count: > 0 } mig)
            {
                rules.Add(new(false, mig.First().Major, mig.Min(file => file.Minor), mig.Max(file => file.Minor)));
            }

            var others = picture.Devices.Where(d => picture.Declared.ContainsKey(d.Uuid) && !granted.Contains(d.Uuid));
            rules.AddRange(others.SelectMany(device => FilesOf(picture, device)).Select(file => Rule(false, file)));
            return rules;
        }
    }

    private static DeviceRule Rule(bool allows, DeviceNumber file) => new(allows, file.Major, file.Minor, file.Minor);

    private DeviceNumber[] FilesOf(DevicePicture picture, Device device)
    {
        if (picture.Declared.TryGetValue(device.Uuid, out var declared))
        {
            // An inventory may name /dev/null as a placeholder. The devices of major 1 belong to everybody.
            return declared.Path is { } path && numberOf(path) is { Major: > 1 } file ? [file] : [];
        }

        if (!_minors.TryGetValue(device.ParentUuid ?? device.Uuid, out var minor)) return [];
        var gpu = new DeviceNumber(NvidiaMajor, minor);
        if (!device.IsInstance) return [gpu];
        var instance = $"gpu{minor}/gi{device.GpuInstance}";
        return _capabilities.TryGetValue($"{instance}/access", out var outer)
            && _capabilities.TryGetValue($"{instance}/ci{device.ComputeInstance}/access", out var inner)
                ? [gpu, outer, inner]
                : [];
    }

    /// <summary>A GPU's minor number is not its index, and only the driver's files tell it.</summary>
    private void ReadDriver(DevicePicture picture)
    {
        (_read, _capabilities) = (picture, []);
        _minors.Clear();
        foreach (var gpu in picture.Devices)
        {
            if (gpu is not { IsInstance: false, Emulated: false, BusId: { Length: >= 12 } bus }) continue;
            foreach (var line in Table($"driver/nvidia/gpus/{bus[^12..].ToLowerInvariant()}/information"))
            {
                if (line is ["Device", "Minor:", var text] && Number(text) is { } minor) _minors[gpu.Uuid] = minor;
            }
        }

        if (!picture.Devices.Any(device => device.IsInstance)) return;
        if (Number(Table("devices").FirstOrDefault(line => line is [_, "nvidia-caps"])?[0]) is not { } major) return;
        foreach (var line in Table("driver/nvidia-caps/mig-minors"))
        {
            if (line is not [var name, var text] || !name.StartsWith("gpu", StringComparison.Ordinal)) continue;
            if (Number(text) is { } minor) _capabilities[name] = new DeviceNumber(major, minor);
        }
    }

    private IEnumerable<string[]> Table(string file) => (CgroupTree.ReadOrNull(Path.Combine(proc, file)) ?? "")
        .Split('\n').Select(line => line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries));

    private static int? Number(string? text) => int.TryParse(text, CultureInfo.InvariantCulture, out var n) ? n : null;
}
