using System.Text.Json;
using k8s;
using Lepton.Agent.Options;
using Lepton.Identity;
using Lepton.Kubernetes;
using Lepton.Kubernetes.Nodes;
using Lepton.Model;
using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Cluster;

/// <summary>
/// An agent as a node of a Kubernetes cluster: the bridge admits it and tells it the facts of its node. Certificate
/// and facts are kept in the state folder, so only the first start needs the bridge and the API server.
/// </summary>
internal sealed class ClusterMember : IAsyncDisposable
{
    private static readonly TimeSpan s_firstPause = TimeSpan.FromSeconds(0.25);
    private static readonly TimeSpan s_longestPause = TimeSpan.FromSeconds(5);

    /// <summary>While a region is away all its agents ask, and each question reaches the API server.</summary>
    private static readonly TimeSpan s_longestWhenCutOff = TimeSpan.FromSeconds(30);

    private readonly AgentOptions _options;
    private readonly IKubernetes _api = ClusterClient.Open();
    private readonly BridgeClient _bridge;
    private readonly Complaint _notAdmitted, _notFollowed, _notKept;
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _known = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _gate = new();
    private readonly List<Task> _running = [];
    private NodeFacts? _facts;
    private Action<NodeFacts, ClusterOffer>? _changed;

    /// <exception cref="InvalidOperationException">Nothing says where the API server is.</exception>
    public ClusterMember(AgentOptions options, ILogger log)
    {
        (_options, _bridge) = (options, new BridgeClient(_api, options.Pods!, options.Cluster!));
        _notAdmitted = new(log, "The node is not admitted yet.", "The node is admitted.");
        _notFollowed = new(log, "Changes of the node are not seen.", "Changes of the node are seen again.");
        _notKept = new(log, "The facts of the node cannot be kept.", "The facts of the node are kept again.");
    }

    private string FactsFile => Path.Combine(_options.StateFolder, "cluster-node.json");

    private string PapersFile => Membership.FileIn(_options.StateFolder);

    /// <summary>Waits until the agent has a certificate and knows its node. Returns the options with both.</summary>
    public async Task<AgentOptions> Open()
    {
        if ((_facts = KeptFacts()) is not null) _known.SetResult();
        var papers = KeptPapers() ?? await Admitted(static () => true, s_longestPause);
        _running.Add(Task.Run(Follow));
        await await Task.WhenAny(_known.Task, _running[0]);
        var offer = ClusterOffer.Of(_facts!, _options);
        return _options with
        {
            Node = new NodeId(new RegionId(papers.Name.Region), papers.Name.Node!),
            Membership = new Membership(null, papers),
            Capacity = offer.Capacity,
            IsSpot = _options.IsSpot || _facts!.IsSpot(),
            Devices = _options.Devices with { OfCluster = offer.Devices },
        };
    }

    /// <param name="changed">Told the facts now, and at each change.</param>
    /// <param name="isCutOff">Whether the region leaves heartbeats unanswered: it may have removed the node.</param>
    /// <param name="restart">Called when the node was admitted anew, which takes a new agent.</param>
    public void Begin(Action<NodeFacts, ClusterOffer> changed, Func<bool> isCutOff, Action restart)
    {
        lock (_gate)
        {
            _changed = changed;
            changed(_facts!, ClusterOffer.Of(_facts!, _options));
        }

        _running.Add(Task.Run(async () =>
        {
            await Admitted(isCutOff, s_longestWhenCutOff);
            restart();
        }));
        foreach (var task in _running) BackgroundTask.Observe(task);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _api.Dispose();
        _stop.Dispose();
    }

    /// <summary>Asks the bridge, whenever there is a reason to, until it has led to a new certificate.</summary>
    private async Task<Papers> Admitted(Func<bool> hasReason, TimeSpan longest)
    {
        for (var pauses = 0; ; await Rest(pauses++, longest))
        {
            if (!hasReason())
            {
                pauses = 2;
                continue;
            }

            try
            {
                var own = KeptPapers() is { } kept ? Fingerprints.OfKey(kept.Certificate) : null;
                if (await _bridge.Admission(own, _stop.Token) is not { Name: { } name } invitation) continue;
                using var key = new OwnKey();
                var papers = await JoinClient.Join(invitation, name, key, _stop.Token);
                papers.Save(PapersFile);
                _notAdmitted.Is(null);
                return papers;
            }
            catch (Exception failure) when (failure is IOException or IdentityRefusedException)
            {
                // An agent with a certificate logs already that its region is away.
                if (!File.Exists(PapersFile)) _notAdmitted.Is(failure.Message);
            }
        }
    }

    private async Task Follow()
    {
        for (var pauses = 0; ; await Rest(pauses++, s_longestPause))
        {
            try
            {
                await _bridge.Follow(
                    facts =>
                    {
                        pauses = 0;
                        Take(facts);
                    },
                    _stop.Token);
            }
            catch (IOException failure)
            {
                _notFollowed.Is(failure.Message);
            }
        }
    }

    private void Take(NodeFacts facts)
    {
        _notFollowed.Is(null);
        lock (_gate)
        {
            _facts = facts = ClusterOffer.Keeping(facts, _facts);
            _changed?.Invoke(facts, ClusterOffer.Of(facts, _options));
        }

        try
        {
            AtomicFile.Write(FactsFile, facts.ToJson() + "\n");
            _notKept.Is(null);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            _notKept.Is(failure.Message);
        }

        _known.TrySetResult();
    }

    /// <summary>Pauses differ by chance, so that the agents of a large cluster do not all come at once.</summary>
    private Task Rest(int earlier, TimeSpan longest) =>
        Task.Delay(new Backoff(s_firstPause, longest, jitter: 0.5).Pause(earlier), _stop.Token);

    /// <summary>A damaged file is as good as none, since the bridge admits the node again.</summary>
    private Papers? KeptPapers()
    {
        try
        {
            return Papers.Load(PapersFile);
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    private NodeFacts? KeptFacts()
    {
        try
        {
            return WholeFile.Line(FactsFile) is { } json ? NodeFacts.Parse(json) : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
