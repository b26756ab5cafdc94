using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Regions.State;

/// <summary>
/// What regions tell each other by sending a task back: their summaries cannot say which nodes a task avoids, or that
/// room is split up.
/// </summary>
internal sealed class RefusalTable(RegionId self, RegionSettings settings, PeerBook peers, Agenda agenda)
{
    private readonly RegionId _self = self;
    private readonly RegionSettings _settings = settings;
    private readonly PeerBook _peers = peers;
    private readonly Agenda _agenda = agenda;

    /// <summary>Longest time for which a region that refused a task again and again is not asked.</summary>
    private static readonly TimeSpan LongestRefusal = TimeSpan.FromMinutes(10);

    /// <summary>
    /// What a region's summary cannot tell (nodes a task avoids, room split up) it tells by sending the task back.
    /// pause = first * 2^(times - 1): a task that fits nowhere there must not travel for ever.
    /// </summary>
    public ImmutableArray<Refusal> After(PlacedTask placed, string why, SendBackReason reason, Moment now)
    {
        var known = placed.Before?.Refusals ?? [];
        if (placed.Region == _self) return known;
        var before = known.FirstOrDefault(r => r.Region == placed.Region);
        var times = (before?.Times ?? 0) + 1;
        var reservation = _settings.ResendLongest * Math.Pow(2, Math.Min(times, 16));
        var until = now.At + (reservation < LongestRefusal ? reservation : LongestRefusal);
        var refusal = new Refusal(placed.Region, times, until, _peers.Find(placed.Region)?.Changes ?? 0, why)
        {
            Reason = reason,
            WasBusy = reason == SendBackReason.Unavailable && !IsEmpty(placed.Region),
        };
        return before is null ? known.Add(refusal) : known.Replace(before, refusal);
    }

    public ImmutableArray<RegionId> Of(WaitingTask task, Moment now)
    {
        var standing = Standing(task, now);
        foreach (var refusal in standing) _agenda.WakeFor(refusal.Until);
        return [.. standing.Select(refusal => refusal.Region)];
    }

    /// <summary>The regions that lack a queue, keep it for other teams, hold the team or take no work.</summary>
    public ImmutableArray<RegionId> ClosedTo(string? queue, TenantId team)
    {
        var closed = ImmutableArray<RegionId>.Empty;
        foreach (var peer in _peers.Fleet)
        {
            if ((queue is not null && OpenQueueList.Refuses(peer.Summary, queue, team)) || peer.HoldOf(team) is not null
                || peer.Summary is { IsEvacuated: true } or { StoreTrouble: not null }
                || peer.Summary?.DiskHold?.Holds(team) == true)
            {
                closed = closed.Add(peer.Region);
            }
        }

        return closed;
    }

    /// <summary>What other regions have said to a task, as long as they are not asked again.</summary>
    public ImmutableArray<Refusal> Standing(WaitingTask? task, Moment now) =>
        task is null || task.Refusals.IsEmpty ? [] : task.Refusals.RemoveAll(refusal => IsOver(refusal, now));

    private bool IsOver(Refusal refusal, Moment now) =>
        now.At >= refusal.Until || (refusal.Times == 1 && _peers.Find(refusal.Region)?.Changes > refusal.Changes)
        || (refusal.WasBusy && IsEmpty(refusal.Region));

    private bool IsEmpty(RegionId region) => _peers.Find(region)?.Summary?.Allocated == Capacity.Zero;
}
