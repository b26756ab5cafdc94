using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Placement;

namespace Lepton.Scheduling.StateMachines.Regions.State.Failures;

/// <summary>Keeps work away from regions in which starts keep failing, or whose store fails.</summary>
/// <remarks>Owners report strikes in their summaries. Each region judges itself, and reports its quarantine.</remarks>
internal sealed class BadRegions(RegionState state)
{
    private const int Kept = 256, Reported = 32;

    /// <summary>So many failing nodes condemn a region of any size.</summary>
    private const int ManyNodes = 16;

    private static readonly TimeSpan s_reportedFor = TimeSpan.FromMinutes(1);

    private readonly List<RegionStrike> _strikes = [];
    private readonly Dictionary<RegionId, DateTimeOffset> _heardUntil = [];
    private readonly Dictionary<TenantId, DateTimeOffset> _lastGoodStart = [];
    private ImmutableArray<RegionStrike> _reports = [];
    private RegionQuarantine? _quarantine;
    private DateTimeOffset _now;

    public bool IsOn => state.Peers.Fleet.Length > 0;

    /// <summary>Why this region's store cannot be written; null: it can.</summary>
    public string? StoreTrouble { get; set; }

    public RegionQuarantine? QuarantineOf(RegionId region) =>
        region == state.Self ? _quarantine : state.Peers.Find(region)?.Summary?.Quarantine;

    /// <summary>The strikes for the summary; unset if there are none.</summary>
    public ImmutableArray<RegionStrike> Report(DateTimeOffset now) =>
        _reports is [.., var last] && now - last.JudgedAt < s_reportedFor ? _reports : default;

    public void Strike(RegionStrike strike)
    {
        if (strike.Node.Region == state.Self)
        {
            Count(strike);
            return;
        }

        var at = _reports is [.., var last] && last.JudgedAt >= strike.JudgedAt ? last.JudgedAt : strike.JudgedAt;
        _reports = [.. _reports.TakeLast(Reported - 1), strike with { JudgedAt = at.AddTicks(1) }];
    }

    /// <summary>A success here clears its team's strikes from before its start.</summary>
    public void Acquit(PlacedTask placed)
    {
        var last = _lastGoodStart.GetValueOrDefault(placed.Tenant);
        if (placed.Since > last) _lastGoodStart[placed.Tenant] = placed.Since;
    }

    /// <summary>Takes in the strikes of other regions, and judges this one. Returns when to do so again.</summary>
    public DateTimeOffset? Follow(DateTimeOffset now)
    {
        _now = now;
        var proveAt = state.FailedStarts.Prove(now);
        foreach (var peer in state.Peers.Fleet)
        {
            if (peer.Summary?.Strikes is not { IsDefaultOrEmpty: false } strikes) continue;
            var heard = _heardUntil.GetValueOrDefault(peer.Region, state.Tenure.StartedAt);
            foreach (var strike in strikes.Where(one => one.Node.Region == state.Self && one.JudgedAt > heard))
            {
                if (!Count(strike)) continue;
                var isWeak = strike.Points < NodeStrikes.PointsPerStrike;
                state.Failures.Strikes.Add(strike.Node, strike.Team, strike.Points, isWeak, now);
            }

            _heardUntil[peer.Region] = strikes[^1].JudgedAt;
        }

        _quarantine = _strikes.Count == 0 ? null : Judge(now);
        return _quarantine?.Until is { } until && !(proveAt < until) ? until : proveAt;
    }

    /// <summary>Adds the other regions that are in quarantine for a team.</summary>
    public ImmutableArray<RegionId> Quarantined(ImmutableArray<RegionId> closed, TenantId team)
    {
        foreach (var peer in state.Peers.Fleet)
        {
            if (peer.Summary?.Quarantine?.Excludes(team) == true) closed = closed.Add(peer.Region);
        }

        return closed;
    }

    /// <summary>The same for waiting work, unless it could run nowhere else.</summary>
    public ImmutableArray<RegionId> Avoid(ImmutableArray<RegionId> closed, TaskShape shape, JobId job, int members) =>
        Quarantined(closed, shape.Team) is var all && all.Length > closed.Length
        && CouldRunOutside([], shape, job, members)
            ? all
            : closed;

    /// <summary>Whether a region that is open to the work, and none of these, could run it once it is empty.</summary>
    public bool CouldRunOutside(ImmutableArray<RegionId> regions, TaskShape shape, JobId? job, int members = 1)
    {
        var queue = job is { } id ? state.Queue.Find(id)?.Spec.Queue : null;
        var closed = Quarantined(state.Refusals.ClosedTo(queue, shape.Team), shape.Team).AddRange(regions);
        foreach (var peer in state.Peers.Fleet)
        {
            if (state.Peers.MayQueue(peer, shape, members, closed, _now)) return true;
        }

        return !regions.Contains(state.Self) && shape.Allows(state.Self) && !state.Admission.IsClosedTo(shape)
            && _quarantine?.Excludes(shape.Team) != true && state.BadNodes.CouldRunHere(shape, members, members);
    }

    private bool Count(RegionStrike strike)
    {
        if (IsCleared(strike)) return false;
        if (_strikes.Count >= Kept) _strikes.RemoveAt(0);
        _strikes.Add(strike);
        return true;
    }

    /// <summary>A node that a person or a repair has taken out starts anew.</summary>
    private bool IsCleared(RegionStrike strike) => strike.FailedAt <= _lastGoodStart.GetValueOrDefault(strike.Team)
        || state.Ledger.Find(strike.Node) is null or { Phase: NodePhase.Cordoned or NodePhase.Draining };

    private RegionQuarantine? Judge(DateTimeOffset now)
    {
        _strikes.RemoveAll(strike => now - strike.FailedAt >= StrikeTable.KeptFor || IsCleared(strike));
        var teams = _strikes.GroupBy(strike => strike.Team).Where(AreEnough).ToList();
        if (teams.Count == 0) return null;
        var until = teams.Max(team => team.Max(strike => strike.FailedAt)) + state.Settings.AvoidBadNodeFor;
        return new(teams is [var only] ? only.Key : null, until > now ? until : null);
    }

    /// <summary>Three strikes are enough if they are on most of the nodes with devices, or of those without.</summary>
    private bool AreEnough(IEnumerable<RegionStrike> strikes)
    {
        if (strikes.Sum(strike => strike.Points) < StrikeTable.Threshold) return false;
        var struck = strikes.Select(strike => strike.Node).ToHashSet();
        return struck.Count >= ManyNodes || state.Ledger.Nodes.Where(node => node.Phase == NodePhase.Ready)
            .GroupBy(node => node.Spec?.Devices.IsDefaultOrEmpty)
            .Any(alike => 2 * alike.Count(node => struck.Contains(node.Id)) > alike.Count());
    }
}
