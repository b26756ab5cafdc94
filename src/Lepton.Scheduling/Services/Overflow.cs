using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Scheduling.Services;

/// <summary>Passes the demand that a region cannot serve to the nearest regions that can run replicas for it.</summary>
/// <remarks>
/// A region passes on only its own callers' demand, so none goes in a circle. It keeps asking a full region, which
/// would otherwise look free again, and asks the next one for the share that the full one does not admit.
/// </remarks>
internal sealed class Overflow(RegionId self)
{
    /// <summary>A region that has been silent for this long neither asks nor is asked.</summary>
    private static readonly TimeSpan s_silence = TimeSpan.FromSeconds(5);

    /// <summary>The regions that were asked lately come first, so that a changed round trip moves no replica.</summary>
    private readonly List<RegionId> _asked = [];
    private DateTimeOffset _askedAt;
    private double _excess;

    /// <summary>See <see cref="ServiceStatus.Overflow"/>.</summary>
    public ImmutableArray<OverflowDemand> Outgoing { get; private set; } = [];

    /// <summary>The open requests for which other regions ask this one to run replicas.</summary>
    public double Incoming { get; private set; }

    /// <summary>See <see cref="ServiceStatus.Admits"/>.</summary>
    public double Admits { get; private set; } = 1;

    /// <param name="demand">That of the region's own callers.</param>
    /// <param name="capacity">See <see cref="ServiceStatus.Capacity"/>.</param>
    public void Update(
        ServiceRow row, double demand, int? capacity, ImmutableArray<ServicePeer> peers, DateTimeOffset now)
    {
        var (rules, regions) = (row.Definition.Rules, row.Definition.Regions);
        var heard = peers.Where(peer => peer.Age < s_silence && regions.Contains(peer.Status.Region)).ToList();
        Incoming = heard.SelectMany(peer => peer.Status.Overflow.OrEmpty()).Where(one => one.To == self)
            .Sum(one => one.Requests);
        var spare = ((double)Math.Min(capacity ?? rules.Max, rules.Max) * rules.Limit) - demand;
        Admits = spare <= 0 ? 0 : spare >= Incoming ? 1 : spare / Incoming;

        // The replicas elsewhere are needed until those that have found a place here are ready.
        var ready = row.Replicas.Count(replica => replica.IsReady && !replica.IsStopping);
        _excess = Math.Max(0, Math.Max(-spare, Math.Min(_excess, demand - ((double)ready * rules.Limit))));
        if (now - _askedAt > rules.ScaleDownAfter) _asked.Clear();
        if (_excess > 0) _askedAt = now;
        Outgoing = _excess > 0 ? [.. Distribute(heard)] : [];
    }

    private IEnumerable<OverflowDemand> Distribute(List<ServicePeer> peers)
    {
        var left = _excess;
        var ordered = peers.Where(peer => peer.Status is { IsEvacuated: false, Admits: not null })
            .OrderBy(peer => ((uint)_asked.IndexOf(peer.Status.Region), peer.RoundTrip ?? TimeSpan.MaxValue));
        foreach (var (status, _, _) in ordered.TakeWhile(_ => left > 0))
        {
            if (!_asked.Contains(status.Region)) _asked.Add(status.Region);
            yield return new OverflowDemand(status.Region, left);
            left *= 1 - status.Admits!.Value;
        }
    }
}
