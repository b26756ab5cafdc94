using System.Collections.Immutable;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Scheduling.Queueing.Reserving;

namespace Lepton.Scheduling.Queueing.Preempting;

/// <summary>The victims that a search has chosen so far, taken off their nodes and out of the quotas.</summary>
/// <param name="match">
/// How many members a site's devices really hold without its victims, as amounts are only sums. Null: no fewer.
/// </param>
internal sealed class VictimSet(
    QuotaBook quotas, Preemptor preemptor, Reclaim reclaim, Dictionary<int, Site> sites, Func<Site, int>? match)
{
    private readonly List<VictimCandidate> _chosen = [];
    private readonly List<(int Node, int Room)> _fitting = [];
    private IReadOnlyList<Site> _scope = [];
    private int _scopeNumber;
    private int? _role;
    private (bool IsKnown, ImmutableArray<Piece>? Pieces) _packed;

    public IReadOnlyList<VictimCandidate> Chosen => _chosen;

    /// <summary>How many members fit on the sites of the scope.</summary>
    public int Pieces { get; private set; }

    /// <summary>The work done so far, in visits of a task or a node.</summary>
    public long Steps { get; set; }

    /// <summary>How many equal members are being placed.</summary>
    public int Wanted => _role is { } role ? preemptor.Roles!.Needs[role].Count : preemptor.Pieces;

    public bool HasNodes => PacksRoles ? Packed() is not null : Pieces >= Wanted;

    public bool HasQuota => quotas.Shortage(preemptor.Queue, preemptor.Amounts) < 0;

    public bool IsAllowed => reclaim.IsAllowed;

    /// <summary>Whether the preemptor can start without the chosen victims, and may stop them.</summary>
    public bool IsEnough => HasNodes && HasQuota && IsAllowed && KeepsLimits(null);

    public VictimCost Cost => _chosen.Aggregate(default(VictimCost), (sum, one) => sum.Plus(one.Cost));

    private bool PacksRoles => preemptor.Roles is not null && _role is null;

    /// <summary>Counts the members of only one role from now on, or with null packs all roles again.</summary>
    public void Focus(int? role)
    {
        (_role, _packed) = (role, default);
        Steps += sites.Count;
        foreach (var site in sites.Values) Measure(site);
    }

    /// <summary>Sets the sites among which the preemptor is placed.</summary>
    public void PlaceAmong(IReadOnlyList<Site> scope)
    {
        (_scope, Pieces, _packed) = (scope, 0, default);
        _scopeNumber++;
        Steps += scope.Count;
        foreach (var site in scope)
        {
            site.Scope = _scopeNumber;
            Pieces += site.Pieces;
        }
    }

    public bool IsInScope(VictimCandidate candidate) =>
        candidate.Parts.Any(part => sites.GetValueOrDefault(part.Node)?.Scope == _scopeNumber);

    /// <summary>Chooses a victim, unless it is taken or its queue would lose its own quota by that.</summary>
    public bool TryAdd(VictimCandidate candidate)
    {
        Steps++;
        if (!candidate.IsAvailable) return false;
        Add(candidate);
        if (reclaim.TakesOnlyBorrowed) return true;
        Remove(candidate);
        return false;
    }

    public void Add(VictimCandidate candidate)
    {
        candidate.Chosen = _chosen.Count;
        _chosen.Add(candidate);
        Free(candidate, 1);
    }

    public void Remove(VictimCandidate candidate)
    {
        (_chosen[candidate.Chosen], _chosen[^1].Chosen) = (_chosen[^1], candidate.Chosen);
        _chosen.RemoveAt(_chosen.Count - 1);
        candidate.Chosen = -1;
        Free(candidate, -1);
    }

    /// <summary>Removes the victims that were added since the set had so many.</summary>
    public void Truncate(int count)
    {
        while (_chosen.Count > count) Remove(_chosen[^1]);
    }

    /// <summary>Whether the rules about failure domains let all members start where the capacity is.</summary>
    public bool KeepsLimits(List<Piece>? into)
    {
        if (preemptor is not { Limits: { } limits, Roles: null }) return true;
        _fitting.Clear();
        _fitting.AddRange(_scope.Where(site => site.Pieces > 0).Select(site => (site.Node, site.Pieces)));
        Steps += _scope.Count / 16;
        return limits.Place(preemptor.Pieces, _fitting, into);
    }

    /// <summary>The nodes of the members, on as few nodes as possible. The set must be enough.</summary>
    public ImmutableArray<Piece> Places()
    {
        if (PacksRoles) return Packed()!.Value;
        var (places, left) = (new List<Piece>(), Wanted);
        if (preemptor is { Limits: not null, Roles: null } && KeepsLimits(places)) return [.. places];
        foreach (var site in _scope.OrderByDescending(site => site.Pieces).TakeWhile(_ => left > 0))
        {
            places.Add(new Piece(site.Node, Math.Min(left, site.Pieces)));
            left -= site.Pieces;
        }

        return [.. places];
    }

    /// <summary>Counts how many members fit on a site.</summary>
    public void Measure(Site site)
    {
        var pieces = _role is { } role
            ? Amounts.Fitting(preemptor.Roles!.Needs[role].Each, site.Free, preemptor.Roles.Match(role, site))
            : Amounts.Fitting(preemptor.Each, site.Free, preemptor.Pieces);
        if (pieces > 0 && match is not null) pieces = Math.Min(pieces, match(site));
        if (site.Scope == _scopeNumber) Pieces += pieces - site.Pieces;
        site.Pieces = pieces;
    }

    private ImmutableArray<Piece>? Packed()
    {
        if (!_packed.IsKnown) (_packed, Steps) = ((true, preemptor.Roles!.Pack(_scope)), Steps + (_scope.Count * 8));
        return _packed.Pieces;
    }

    private void Free(VictimCandidate candidate, int sign)
    {
        var victim = candidate.Task;
        Steps += candidate.Parts.Count;
        if (sign > 0) quotas.Release(victim.Queue, victim.Amounts);
        else quotas.Charge(victim.Queue, victim.Amounts);
        reclaim.Count(victim, candidate.IsSurplus, sign);
        if (candidate.IsSurplus && sign > 0) victim.Surplus!.TryTake();
        else if (candidate.IsSurplus) victim.Surplus!.PutBack();
        if (victim is { Members.Count: > 0, Surplus: { } members }) members.IsGone = sign > 0;
        for (var i = 0; i < candidate.Parts.Count; i++)
        {
            var part = candidate.Parts[i];
            if (_packed.IsKnown && !KeepsPacking(part.Node, sign)) _packed = default;
            if (preemptor.Limits is { } limits) limits.Move(part.Node, limits.RulesOf(part.Task), -sign);
            if (!sites.TryGetValue(part.Node, out var site)) continue;
            Amounts.Add(site.Free, part.Amounts, sign);
            if (sign > 0) site.Gone.Add(part);
            else site.Gone.RemoveAt(site.Gone.FindLastIndex(gone => ReferenceEquals(gone, part)));
            Measure(site);
        }
    }

    /// <summary>Whether the last packing, or the lack of one, still holds if a victim leaves or stays.</summary>
    private bool KeepsPacking(int node, int sign) => preemptor.Limits is null
        && (sign > 0 ? _packed.Pieces is not null : _packed.Pieces?.Any(piece => piece.Node == node) != true);
}
