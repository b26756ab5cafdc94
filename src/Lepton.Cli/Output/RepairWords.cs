using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Cli.Output;

/// <summary>Devices that need a repair, and what becomes of their node, in words.</summary>
internal static class RepairWords
{
    private const int MostLines = 10;

    /// <summary>A line for each device that a person must do something about; the last line says how many more there are.</summary>
    public static IEnumerable<string> Of(IEnumerable<NodeDetail> nodes)
    {
        var lines = nodes.SelectMany(n => n.Devices.Where(d => d.Repair is not null).Select(d => $"{n.Id}: {What(d)} {Node(n)}".TrimEnd())).ToList();
        foreach (var line in lines.Take(MostLines)) yield return line;
        if (lines.Count > MostLines) yield return $"{Words.Count(lines.Count - MostLines, "device")} more must be repaired: lepton nodes -o json";
    }

    /// <summary>What is wrong with a device, and what is to be done.</summary>
    public static string What(DeviceDetail device) =>
        $"{device.Uuid} is {device.State}: {device.Why}{(Enum.TryParse<DeviceRepair>(device.Repair, out var repair) ? RepairText.Sentence(repair) : "")}";

    /// <summary>What becomes of the node meanwhile; empty: its other work goes on.</summary>
    public static string Node(NodeDetail node) => node.Repair switch
    {
        { Step: nameof(RepairStep.HeldUp) } repair => $"The node must be empty for it. {repair.HeldUp} When it suits: lepton node drain {node.Id}",
        { Step: nameof(RepairStep.Draining) } => "Its region drains the node, and gives it work again after the check.",
        { Step: nameof(RepairStep.Declined) } => "The node must be empty for it, and a person has resumed it.",
        _ => "",
    };
}
