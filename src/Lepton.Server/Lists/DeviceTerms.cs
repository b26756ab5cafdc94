using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>A device as its region sees it, on its node, and what it does.</summary>
internal readonly record struct SeenDevice(NodeView Node, DeviceView View, DeviceActivity? Activity)
{
    public string Id => $"{Node.Node}/{View.Device.Uuid}";
}

/// <summary>What the words of a filter mean for devices, and by what devices can be sorted.</summary>
internal static class DeviceTerms
{
    public static readonly IReadOnlyList<string> Keys = ["state", "region", "node", "model", "kind", "use", "task", "label"];

    public static readonly IReadOnlyList<string> SortKeys =
        ["id", "model", "state", "held", "busy", "memory", "temperature", "power", "idle"];

    public static bool Holds(ListTerm term, SeenDevice device, DateTimeOffset now) => term.Key switch
    {
        ListTerm.Anywhere => term.Allows(device.Id, device.View.Device.Model),
        "state" => term.Allows(device.View.State.Phase.ToString()),
        "region" => term.Allows(device.Node.Node.Region.Value),
        "node" => term.Allows(device.Node.Node.ToString(), device.Node.Node.Name),
        "model" => term.Allows(device.View.Device.Model),
        "kind" => term.Allows(device.View.Device.Kind.ToString()),
        "use" => term.Allows(DeviceMap.UseOf(device.Node, device.View, device.Activity, now)),
        "task" => term.Allows([.. Tasks(device).SelectMany(t => new[] { t.ToString(), t.Job.ToString() })]),
        "label" => NodeTerms.Labels(term, device.Node),
        _ => false,
    };

    public static SortValue ValueOf(SeenDevice device, ListSort sort) =>
        sort.Key switch
        {
            "id" => new SortValue(device.Id),
            "model" => new SortValue(device.View.Device.Model),
            "state" => new SortValue(device.View.State.Phase.ToString()),
            "held" => new SortValue((double)device.View.TakenMilli),
            "busy" => new SortValue(device.Activity?.Load?.KernelPercent),
            "memory" => new SortValue((double?)device.Activity?.Load?.MemoryUsedBytes),
            "temperature" => new SortValue(device.Activity?.Load?.TemperatureCelsius),
            "power" => new SortValue((double?)device.Activity?.Load?.PowerMilliwatts),
            "idle" => new SortValue(device.Activity?.IdleSince),
            _ => default,
        };

    private static ImmutableArray<TaskId> Tasks(SeenDevice device) => (device.Activity?.Tasks).GetValueOrDefault().OrEmpty();
}
