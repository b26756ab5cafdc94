using System.Diagnostics;
using System.Net;
using Orleans.Messaging;
using Orleans.Runtime;

namespace Lepton.Client.Connecting;

/// <summary>The gateways of a region: those that the program has named, and those that the region has listed.</summary>
/// <param name="named">They are never forgotten, because a region may come back with these alone.</param>
internal sealed class KnownGateways(IReadOnlyList<IPEndPoint> named) : IGatewayListProvider
{
    public static readonly TimeSpan LearnEvery = TimeSpan.FromSeconds(5);

    /// <summary>The other silos need up to this long for the work of one that they have declared dead.</summary>
    private static readonly TimeSpan s_takeover = TimeSpan.FromSeconds(30);

    private volatile IPEndPoint _current = named[0];
    private volatile IPEndPoint[] _listed = [];
    private long _shrunkAt;

    /// <summary>The one that has answered last.</summary>
    public IPEndPoint Current => _current;

    public IReadOnlyList<IPEndPoint> Listed => _listed.Length > 0 ? _listed : named;

    /// <summary>All that are worth a question, the likeliest first.</summary>
    public IEnumerable<IPEndPoint> All => _listed.Prepend(_current).Concat(named).Distinct();

    public bool HasJustShrunk =>
        Volatile.Read(ref _shrunkAt) is not 0 and var at && Stopwatch.GetElapsedTime(at) < s_takeover;

    public TimeSpan MaxStaleness => LearnEvery;

    public bool IsUpdatable => true;

    /// <summary>Takes the answer of a gateway.</summary>
    public void Heard(IPEndPoint from, GatewayAnswer answer)
    {
        _current = from;
        if (answer is { Refusal: not null, Api: null }) return;
        IPEndPoint[] told =
        [
            .. (answer.Gateways ?? "").Split(',').Select(text => IPEndPoint.TryParse(text, out var one) ? one : null)
                .OfType<IPEndPoint>()
                // Without TLS, a key is shown on this machine only.
                .Where(one => IPAddress.IsLoopback(one.Address) || !IPAddress.IsLoopback(from.Address)),
        ];

        // A gateway that does not list itself is behind a tunnel, where its addresses mean something else.
        if (!told.Contains(from)) told = [from];
        if (_listed.Except(told).Any()) Volatile.Write(ref _shrunkAt, Stopwatch.GetTimestamp());
        _listed = told;
    }

    public Task InitializeGatewayListProvider() => Task.CompletedTask;

    public Task<IList<Uri>> GetGateways() => Task.FromResult<IList<Uri>>([.. Listed.Select(g => g.ToGatewayUri())]);
}
