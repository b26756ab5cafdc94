using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Simulation.Replaying;

/// <summary>Stands in for buckets, links and caches. The caches outlast a replay.</summary>
/// <remarks>The transfers on one link share its rate. A node fetches from its region at the same time.</remarks>
/// <param name="linkBytes">The bytes a second in each direction between two regions.</param>
/// <param name="nodeBytes">The bytes a second at which a node fetches.</param>
/// <param name="cacheBytes">The size of a node's cache.</param>
internal sealed class ReplayedData(double linkBytes, double nodeBytes, long cacheBytes)
{
    private readonly OrderedDictionary<(string Key, string Place), Transfer> _transfers = [];
    private readonly Dictionary<NodeId, List<CachedInput>> _caches = [];
    private readonly OrderedDictionary<(string Key, RegionId Region), RunSpec> _stored = [];
    private readonly List<Fetch> _fetches = [];
    private DateTimeOffset _at;

    /// <summary>Without cache stores, each node reads from the other region.</summary>
    public bool HasStores { get; init; } = true;

    public double EgressBytes { get; private set; }

    /// <summary>The time for which attempts held GPUs while they waited for inputs.</summary>
    public double HeldGpuSeconds { get; private set; }

    /// <summary>The part of that in which an input crossed regions.</summary>
    public double CrossingGpuSeconds { get; private set; }

    /// <summary>Hears that the inputs of a node have changed.</summary>
    public Action<NodeId> Changed { get; set; } = static _ => { };

    /// <summary>Each region with a task whose inputs its cache store has.</summary>
    public IEnumerable<(RegionId Region, RunSpec Reader)> Stored => _stored.Select(one => (one.Key.Region, one.Value));

    public void Begin(DateTimeOffset now)
    {
        _at = now;
        _fetches.Clear();
    }

    public NodeSpec Describe(NodeId node, NodeSpec spec) => spec with
    {
        CacheBytes = cacheBytes,
        CachedInputs = [.. CacheOf(node).Select(input => input.Key).Order(StringComparer.Ordinal)],
    };

    /// <summary>Brings the inputs to the nodes of the members, and then calls back.</summary>
    public void Bring(ReplayedAttempt[] members, RunSpec run, Action then)
    {
        var (inputs, transfers) = (CachedInput.AllOf(run.Template.Inputs, run.Tenant), new List<Transfer>());
        foreach (var (node, input) in members.Select(one => one.Node).Distinct().SelectMany(_ => inputs, Pair))
        {
            var isCached = CacheOf(node).Contains(input);
            if (!isCached) transfers.Add(TransferOf(input, $"{node}", $"{node}", isFar: false));
            if (isCached || !input.IsFarFrom(node.Region)) continue;
            var place = HasStores ? node.Region.Value : $"far {node}";
            transfers.Add(TransferOf(input, place, $"{input.Region}>{node.Region}", isFar: true));
        }

        var fetch = new Fetch(members, run, inputs, transfers, then);
        if (transfers.Exists(transfer => transfer.Left > 0)) _fetches.Add(fetch);
        else Arrive(fetch);
    }

    /// <summary>When the next transfer ends; null if there is none.</summary>
    public DateTimeOffset? Next()
    {
        _fetches.RemoveAll(fetch => !fetch.IsLive);
        return Moving().Min(one => (double?)one.Transfer.Left / one.Rate) is { } seconds
            ? _at.AddSeconds(seconds + 0.001)
            : null;
    }

    public void Advance(DateTimeOffset now)
    {
        (var seconds, _at) = ((now - _at).TotalSeconds, now);
        foreach (var fetch in _fetches)
        {
            var held = seconds * fetch.Members.Sum(member => member.Grant!.Devices.Length);
            HeldGpuSeconds += held;
            if (fetch.Transfers.Exists(transfer => transfer is { IsFar: true, Left: > 0 })) CrossingGpuSeconds += held;
        }

        foreach (var (transfer, rate) in Moving())
        {
            if (transfer.IsFar) EgressBytes += Math.Min(transfer.Left, rate * seconds);
            transfer.Left -= rate * seconds;
        }

        foreach (var fetch in _fetches.FindAll(fetch => fetch.Transfers.TrueForAll(transfer => transfer.Left <= 0)))
        {
            _fetches.Remove(fetch);
            if (fetch.IsLive) Arrive(fetch);
        }
    }

    private static (NodeId, CachedInput) Pair(NodeId node, CachedInput input) => (node, input);

    private void Arrive(Fetch fetch)
    {
        var nodes = fetch.Members.Select(one => one.Node).Distinct();
        foreach (var (node, input) in nodes.SelectMany(_ => fetch.Inputs, Pair))
        {
            var cache = CacheOf(node);
            var isNew = !cache.Remove(input);
            if (HasStores && input.IsFarFrom(node.Region)) _stored[(input.Key, node.Region)] = fetch.Run;
            for (cache.Add(input); cache.Sum(one => one.SizeBytes) > cacheBytes; cache.RemoveAt(0))
            {
                _transfers.Remove((cache[0].Key, $"{node}"));
                _transfers.Remove((cache[0].Key, $"far {node}"));
            }

            if (isNew) Changed(node);
        }

        fetch.Then();
    }

    private List<CachedInput> CacheOf(NodeId node) => _caches[node] = _caches.GetValueOrDefault(node) ?? [];

    private Transfer TransferOf(CachedInput input, string place, string link, bool isFar) =>
        _transfers[(input.Key, place)] =
            _transfers.GetValueOrDefault((input.Key, place)) ?? new(link, isFar) { Left = input.SizeBytes };

    private List<(Transfer Transfer, double Rate)> Moving() =>
    [
        .. from transfer in _fetches.SelectMany(fetch => fetch.Transfers).Distinct()
           where transfer.Left > 0
           group transfer by transfer.Link into link
           from transfer in link
           select (transfer, (transfer.IsFar ? linkBytes : nodeBytes) / link.Count()),
    ];

    private sealed record Fetch(
        ReplayedAttempt[] Members, RunSpec Run, ImmutableArray<CachedInput> Inputs, List<Transfer> Transfers,
        Action Then)
    {
        public bool IsLive => Members.All(member => member is { IsLive: true, Stop: null });
    }

    private sealed class Transfer(string link, bool isFar)
    {
        public string Link => link;

        public bool IsFar => isFar;

        public double Left { get; set; }
    }
}
