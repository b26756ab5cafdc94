using System.Runtime.InteropServices;
using Lepton.Simulation.Histories;

namespace Lepton.Cli.Replaying;

/// <summary>Reads each distinct value of all exports once, so that a million jobs share few objects.</summary>
/// <param name="zone">The zone of times that name none.</param>
/// <param name="nodes">The names of the nodes that are known from other files.</param>
internal sealed class JobValues(TimeZoneInfo zone, IEnumerable<string> nodes)
{
    private readonly Dictionary<string, string> _lower = [];
    private readonly Dictionary<string, Tres?> _resources = [];
    private readonly Dictionary<string, string[]?> _hosts = [];
    private readonly Dictionary<(string User, string Name), int> _kinds = [];
    private readonly Dictionary<PastRequest, PastRequest> _requests = [];
    private readonly HashSet<(string Cluster, string Id, double Start)> _runs = [];
    private readonly HashSet<string> _nodes = [.. nodes];

    /// <summary>Whether a time has named no zone.</summary>
    public bool UsedZone { get; private set; }

    public string Lower(string text) =>
        CollectionsMarshal.GetValueRefOrAddDefault(_lower, text, out _) ??= text.ToLowerInvariant();

    public Tres? Resources(string text) =>
        CollectionsMarshal.GetValueRefOrAddDefault(_resources, text, out _) ??= SlurmFields.Resources(text);

    public PastRequest Shared(PastRequest request) =>
        CollectionsMarshal.GetValueRefOrAddDefault(_requests, request, out _) ??= request;

    public double? Moment(string text) => SlurmFields.Moment(text, Zone);

    public string[]? HostsOf(string text)
    {
        if (SlurmFields.IsMissing(text)) return [];
        if (_hosts.TryGetValue(text, out var known)) return known;
        var hosts = _hosts[text] = SlurmFields.Hosts(text)?.Select(Lower).ToArray();
        _nodes.UnionWith(hosts ?? []);
        return hosts;
    }

    public bool KnowsHosts(string text) => SlurmFields.Hosts(text) is [var first, ..] && _nodes.Contains(first);

    public int KindOf(string user, string name)
    {
        _kinds.TryAdd((user, name), _kinds.Count);
        return _kinds[(user, name)];
    }

    /// <summary>An id alone does not tell: requeued jobs keep theirs, and ids repeat after a reset.</summary>
    public bool IsNew(string cluster, string id, double start) => _runs.Add((cluster, id, start));

    private TimeZoneInfo Zone()
    {
        UsedZone = true;
        return zone;
    }
}
