using Lepton.Model;

namespace Lepton.Agent.Health;

/// <summary>Watches InfiniBand ports. One that was never active on this node has no cable, and is ignored.</summary>
internal sealed class LinkWatch(string stateFolder, NodeConditions conditions, string sysfs = "/sys/class/infiniband")
{
    /// <summary>A link that returns within so many readings drains no node.</summary>
    private const int ReadingsToFault = 3;

    private readonly Lock _gate = new();
    private readonly NameFile _cabled = new(Path.Combine(stateFolder, "infiniband-ports"));
    private int _readingsDown;

    /// <summary>The only adapters whose Ethernet ports count. Clouds remove others while traffic continues.</summary>
    public IReadOnlyList<string> RoceAdapters { get; init; } = [];

    /// <summary>Reads all ports, and returns the node's condition.</summary>
    /// <param name="isUrgent">A gang starts or has failed, so one reading decides.</param>
    public string? Read(bool isUrgent)
    {
        lock (_gate)
        {
            var ignored = Ports("link_layer", layer => layer == "Ethernet")
                .FindAll(port => !RoceAdapters.Contains(port.Split(':')[0]));
            var (active, cabled) = (Active().Except(ignored).ToList(), _cabled.Read().Except(ignored).ToList());
            _cabled.Write(cabled.Concat(active));
            var down = cabled.Except(active).ToList();
            _readingsDown = down.Count == 0 ? 0 : isUrgent ? ReadingsToFault : _readingsDown + 1;
            var why = _readingsDown < ReadingsToFault ? null
                : $"InfiniBand is down on {string.Join(", ", down)}. Check the cable and the switch, "
                    + $"or delete {_cabled.Path} if the port is no longer used.";
            conditions.Set(NodeConditionKind.Link, why);
            return why;
        }
    }

    /// <summary>The kernel writes "4: ACTIVE", or "5: ACTIVE_DEFER" while a link recovers from an error.</summary>
    private List<string> Active() => Ports("state", state => state is ['4' or '5', ':', ..]);

    private List<string> Ports(string file, Func<string, bool> says) =>
    [
        .. from adapter in Folders(sysfs)
           from port in Folders(Path.Combine(adapter, "ports"))
           where new NameFile(Path.Combine(port, file)).Read() is [var line] && says(line)
           select $"{Path.GetFileName(adapter)}:{Path.GetFileName(port)}",
    ];

    private static string[] Folders(string path)
    {
        try
        {
            return Directory.Exists(path) ? Directory.GetDirectories(path) : [];
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return [];      // The adapter was removed meanwhile.
        }
    }
}
