using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Contact;

/// <summary>Beats between regions, and what silence means.</summary>
internal sealed class PeerContact(IContactView state, SummaryWriter summaries, Restarts restarts, PeerLeases leases)
{
    private readonly RegionId _self = state.Self;
    private readonly RegionSettings _settings = state.Settings;
    private readonly Agenda _agenda = state.Agenda;
    private readonly PeerBook _peers = state.Peers;
    private readonly IPlacedTasks _placed = state.Placed;
    private readonly IReadOnlyDictionary<TaskId, Guest> _guests = state.Guests;
    private readonly SummaryWriter _summaries = summaries;
    private readonly Restarts _restarts = restarts;
    private readonly HashSet<RegionId> _lostOwners = [];
    private readonly SpeedExchange _speeds = new(state);

    /// <summary>Null: there is nobody to tell.</summary>
    public DateTimeOffset? NextBeat { get; set; }

    public void BeatSoon(Moment now) => NextBeat = NextBeat is null ? null : now.At;

    /// <summary>Other regions learn at once that the store fails, or works again.</summary>
    public Ack Announce(StoreChanged store, Moment now, Effects effects)
    {
        state.BadRegions.StoreTrouble = store.Trouble;
        _peers.Freed();
        BeatSoon(now);
        _agenda.PlanSoon(now, effects);
        return Ack.Done;
    }

    public void Beat(Moment now, Effects effects)
    {
        NextBeat = now.At + _settings.RegionBeatEvery;
        var beat = new RegionBeat(_summaries.Summarise(now));
        foreach (var peer in _peers.Fleet)
        {
            var to = peer.Region;
            if (state.Buddies.IsStandIn)
            {
                // A heartbeat would pass for one of the home.
                effects.Send(Address.Of(to), new AskSummary(), SendMode.Once);
                continue;
            }

            var told = _speeds.AddTo(beat, to) with
            {
                Remembered = _restarts.RememberedOf(to),
                RememberedBefore = _restarts.RememberedBefore(to),
            };
            effects.Send(Address.Of(to), leases.AddTo(told, peer, now), SendMode.Once);
        }

        if (state.Buddies.SilentSince(_self, now) is not null) GiveUpCopiesIn(_self, effects);
        _restarts.CompareDelegations(now, effects);
        foreach (var peer in _peers.Known)
        {
            if (_peers.IsOwnerLost(peer, now.At)) LoseOwner(peer, now, effects);
            else if (_lostOwners.Remove(peer.Region)) FindOwner(peer.Region, effects);
            if (_peers.IsSilent(peer, now.At)) GiveUpCopiesIn(peer.Region, effects);
            if (_peers.IsDelegationLost(peer, now.At)) TakeBackFrom(peer.Region, now, effects);
        }
    }

    public Reply TakeBeat(RegionBeat beat, Moment now, Effects effects)
    {
        if (!_settings.Fleet.Contains(beat.Summary.Region) || beat.Summary.Region == _self)
        {
            return new Refused(
                RefusalCode.Invalid,
                $"Region {beat.Summary.Region} is not one of the {_settings.Fleet.Length} regions that {_self} knows.",
                "Add it to the fleet in this region's configuration.");
        }

        var from = beat.Summary.Region;
        if (VersionFloor.Refusal(from, beat.Summary) is { } why) return new Refused(RefusalCode.NotAllowed, why);
        if (_peers.Hear(beat.Summary, now.At)) _agenda.PlanSoon(now, effects);
        _restarts.Meet(beat.Summary, beat.Remembered, beat.RememberedBefore, now, effects);
        return Summary(now) with
        {
            Remembered = _restarts.RememberedOf(from),
            RememberedBefore = _restarts.RememberedBefore(from),
            LongLease = leases.Give(beat, now, effects),
            Speeds = _speeds.Answer(beat),
        };
    }

    public RegionBeatReply Summary(Moment now) => new(
        _summaries.Last is { } last && now.At - last.At <= _settings.RegionBeatEvery / 2
            ? last
            : _summaries.Summarise(now));

    /// <summary>Another region has answered a stand-in.</summary>
    public void TakeSummary(RegionId region, Reply reply, Moment now, Effects effects)
    {
        if (reply is not RegionBeatReply answer || answer.Summary.Region != region) return;
        if (_peers.Hear(answer.Summary, now.At)) _agenda.PlanSoon(now, effects);
        _restarts.Meet(answer.Summary, Epoch.None, Epoch.None, now, effects);
    }

    public void TakeBeatAnswer(RegionId region, RegionBeat sent, Reply reply, Moment now, Effects effects)
    {
        if (reply is not RegionBeatReply answer || answer.Summary.Region != region
            || _peers.Find(region) is not { } peer)
        {
            return;
        }

        var mightStart = _peers.MayStartFor(region, now.At);
        leases.Take(peer, sent, answer.LongLease);
        _speeds.Take(answer);
        peer.Acked(sent.Summary.At, now.At);
        var opens = _peers.Hear(answer.Summary, now.At);
        _restarts.Meet(answer.Summary, answer.Remembered, answer.RememberedBefore, now, effects);
        if (opens || (!mightStart && _peers.MayStartFor(region, now.At))) _agenda.PlanSoon(now, effects);
    }

    /// <summary>Tells each task once that the region of its attempt is lost.</summary>
    public static void TakeBack(
        IEnumerable<PlacedTask> tasks, BuddyTable buddies, DateTimeOffset decidedAt, Moment now, Effects effects)
    {
        var untold = tasks.Where(one => !one.Delegation.TakenBack && one.Attempt > 0);
        foreach (var placed in untold.OrderBy(one => one.Task))
        {
            placed.Delegation.TakenBack = true;
            var lost = new DelegationLost(placed.Task, placed.Region)
            {
                DecidedAt = decidedAt, HeardAt = buddies.SilentSince(placed.Region, now),
            };
            effects.Send(Address.Of(placed.Task), lost, SendMode.UntilAnswered);
        }
    }

    /// <summary>A task that has refused to be taken back is judged again at the next beat.</summary>
    public void TakeRefusal(DelegationLost lost)
    {
        if (_placed.Find(lost.Task) is { } placed) placed.Delegation.TakenBack = false;
    }

    /// <summary>
    /// The owner has acknowledged nothing for a whole lease, and will take its work back. Guests hear this again and
    /// again, because the owner may let one be resumed while heartbeats still fail.
    /// </summary>
    private void LoseOwner(Peer owner, Moment now, Effects effects)
    {
        _lostOwners.Add(owner.Region);
        foreach (var (task, guest) in _guests)
        {
            if (task.Lessor() != owner.Region || now.At - guest.ToldOwnerLostAt < _settings.NodeLease / 2) continue;
            if (guest is { ToldOwnerLostAt: not null, Run.Disconnect.Then: DisconnectAction.Stop }) continue;
            guest.ToldOwnerLostAt = now.At;
            var lost = new OwnerLost(task) { Overdue = now.At - _peers.LeaseEnd(owner) };
            state.NoteOverdue(guest, lost.Overdue, now, effects);
            effects.Send(Address.Of(task, _self), lost, SendMode.UntilAnswered);
        }
    }

    /// <summary>The owner answers again. A guest that ran on may have been replaced meanwhile.</summary>
    private void FindOwner(RegionId owner, Effects effects)
    {
        foreach (var (task, guest) in _guests.Where(guest => guest.Key.Lessor() == owner))
        {
            guest.ToldOwnerLostAt = null;
            guest.Renew();
            if (guest.Run.Disconnect.Then != DisconnectAction.Run) continue;
            effects.Send(Address.Of(task, _self), new CheckGuest(task), SendMode.UntilAnswered);
        }
    }

    /// <summary>
    /// Copies of which another one counts: their jobs need not wait until they have stopped. What becomes of them is settled
    /// with the region when it is back.
    /// </summary>
    private void GiveUpCopiesIn(RegionId silent, Effects effects)
    {
        var placedTasks = _placed.Values
            .Where(f => f.Delegation.Superseded && f.Region == silent && !f.Delegation.GivenUp && f.Attempt > 0)
            .OrderBy(f => f.Task);
        foreach (var placed in placedTasks)
        {
            placed.Delegation.GivenUp = true;
            var lost = new DelegationLost(placed.Task, silent) { Superseded = true };
            effects.Send(Address.Of(placed.Task), lost, SendMode.UntilAnswered);
        }
    }

    private void TakeBackFrom(RegionId silent, Moment now, Effects effects) => TakeBack(
        _placed.Values.Where(one => one.Region == silent && !one.Task.IsBuddy()), state.Buddies, now.At, now, effects);
}
