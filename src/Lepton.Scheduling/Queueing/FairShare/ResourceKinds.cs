using Lepton.Model;

namespace Lepton.Scheduling.Queueing.FairShare;

/// <summary>
/// The kinds of resource that queues share, numbered in the order in which they became known: <c>cpu</c> (thousandths of a core), <c>memory</c>
/// (bytes), and a number for each device kind or model (thousandths of a device).
/// </summary>
internal sealed class ResourceKinds
{
    public const int Cpu = 0;
    public const int Memory = 1;

    private static readonly HashSet<string> s_deviceKinds =
        new(Enum.GetNames<DeviceKind>(), StringComparer.OrdinalIgnoreCase);

    private readonly List<string> _names = ["cpu", "memory"];
    private readonly Dictionary<string, DeviceKind> _models = new(StringComparer.OrdinalIgnoreCase);
    private readonly Dictionary<string, int> _numbers = new(StringComparer.OrdinalIgnoreCase) { ["cpu"] = Cpu, ["memory"] = Memory };

    public int Count => _names.Count;

    public string NameOf(int kind) => _names[kind];

    /// <summary>Such as <c>H100</c>; not a kind of device, such as <c>gpu</c>.</summary>
    public bool IsModel(int kind) => kind > Memory && !s_deviceKinds.Contains(_names[kind]);

    /// <summary>The number of a kind, given to it when it is first asked for.</summary>
    public int NumberOf(string name)
    {
        if (_numbers.TryGetValue(name, out var known)) return known;
        _numbers.Add(name, _names.Count);
        _names.Add(name);
        return _names.Count - 1;
    }

    /// <summary>A node says what devices of a model are: who names only the model does not know.</summary>
    public void Learn(string model, DeviceKind kind) => _models[model] = kind;

    /// <summary>What is asked for; of a model that no node has had so far, what its name sounds like.</summary>
    public DeviceKind KindOf(DeviceAsk ask) => ask.Models.IsDefaultOrEmpty ? ask.Kind : _models.GetValueOrDefault(ask.Models[0], ask.Kind);

    /// <summary>False while nobody has said what the devices are that this demand names.</summary>
    public bool Knows(Demand demand) =>
        demand.DeviceAsks() is not [var ask, ..] || ask.Models.IsDefaultOrEmpty || _models.ContainsKey(ask.Models[0]);

    public int? Find(string name) => _numbers.TryGetValue(name, out var known) ? known : null;
}
