using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Books;

namespace Lepton.Scheduling.StateMachines.Regions.Contact;

/// <summary>Beats between regions, and what silence means.</summary>
internal sealed class PeerContact(RegionBooks books, SummaryWriter summaries, Restarts restarts)
{
    private readonly RegionId _self = books.Self;
    private readonly RegionSettings _settings = books.Settings;
    private readonly Agenda _agenda = books.Agenda;
    private readonly PeerBook _peers = books.Peers;
    private readonly FlightBook _flights = books.Flights;
    private readonly SortedDictionary<TaskId, Guest> _guests = books.Guests;
    private readonly SummaryWriter _summaries = summaries;
    private readonly Restarts _restarts = restarts;

    /// <summary>Null: there is nobody to tell.</summary>
    public DateTimeOffset? NextBeat { get; set; }

    public void Beat(Moment now, Effects effects)
    {
        NextBeat = now.At + _settings.RegionBeatEvery;
        var beat = new RegionBeat(_summaries.Summarise(now));
        foreach (var peer in _peers.Fleet)
        {
            var to = peer.Region;
            var told = beat with
            {
                Remembered = _restarts.RememberedOf(to),
                RememberedBefore = _restarts.RememberedBefore(to),
            };
            effects.Send(Address.Of(to), told, SendMode.Once);
        }

        _restarts.CompareDelegations(now, effects);
        foreach (var peer in _peers.Known)
        {
            if (_peers.IsOwnerLost(peer, now.At)) LoseOwner(peer.Region, effects);
            if (_peers.IsSilent(peer, now.At)) GiveUpCopiesIn(peer.Region, effects);
            if (_peers.IsDelegationLost(peer, now.At)) TakeBackFrom(peer.Region, effects);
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

        if (_peers.Hear(beat.Summary, now.At)) _agenda.PlanSoon(now, effects);
        _restarts.Meet(beat.Summary, beat.Remembered, beat.RememberedBefore, now, effects);
        if (_summaries.Last is null || now.At - _summaries.Last.At > _settings.RegionBeatEvery / 2)
        {
            _summaries.Summarise(now);
        }

        var from = beat.Summary.Region;
        return new RegionBeatReply(_summaries.Last!)
        {
            Remembered = _restarts.RememberedOf(from),
            RememberedBefore = _restarts.RememberedBefore(from),
        };
    }

    public void TakeBeatAnswer(RegionId region, RegionBeat sent, Reply reply, Moment now, Effects effects)
    {
        if (reply is not RegionBeatReply answer || answer.Summary.Region != region
            || _peers.Find(region) is not { } peer)
        {
            return;
        }

        var mightStart = _peers.MayStartFor(region, now.At);
        peer.Acked(sent.Summary.At, now.At);
        var opens = _peers.Hear(answer.Summary, now.At);
        _restarts.Meet(answer.Summary, answer.Remembered, answer.RememberedBefore, now, effects);
        if (opens || (!mightStart && _peers.MayStartFor(region, now.At))) _agenda.PlanSoon(now, effects);
    }

    /// <summary>
    /// The owner has acknowledged nothing for a whole lease: before it takes its work back, that work stops.
    /// </summary>
    private void LoseOwner(RegionId owner, Effects effects)
    {
        foreach (var (task, guest) in _guests)
        {
            if (task.Owner != owner || guest.ToldOwnerLost) continue;
            guest.ToldOwnerLost = true;
            effects.Send(Address.Of(task, _self), new OwnerLost(task), SendMode.UntilAnswered);
        }
    }

    /// <summary>
    /// Copies of which another one counts: their jobs need not wait until they have stopped. What becomes of them is settled
    /// with the region when it is back.
    /// </summary>
    private void GiveUpCopiesIn(RegionId silent, Effects effects)
    {
        var flights = _flights.Values
            .Where(f => f.Superseded && f.Region == silent && !f.GivenUp && f.Attempt > 0)
            .OrderBy(f => f.Task);
        foreach (var flight in flights)
        {
            flight.GivenUp = true;
            var lost = new DelegationLost(flight.Task, silent) { Superseded = true };
            effects.Send(Address.Of(flight.Task), lost, SendMode.UntilAnswered);
        }
    }

    private void TakeBackFrom(RegionId silent, Effects effects)
    {
        var flights = _flights.Values
            .Where(f => f.Region == silent && !f.TakenBack && f.Attempt > 0)
            .OrderBy(f => f.Task);
        foreach (var flight in flights)
        {
            flight.TakenBack = true;
            effects.Send(Address.Of(flight.Task), new DelegationLost(flight.Task, silent), SendMode.UntilAnswered);
        }
    }
}
