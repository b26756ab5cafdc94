using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Mirrors;

/// <summary>
/// A region's part in keeping the buddy jobs of one home: as their holder it ships their rows and leases their tasks,
/// and as the buddy it stores the rows and takes over. This class hands each message to the part that it concerns.
/// </summary>
internal sealed class MirrorMachine : IStateMachine
{
    /// <summary>A forced holding leaves out so many epochs, which a majority may have used unheard.</summary>
    private const int EpochsSkipped = 1_000;

    private readonly MirrorBook _book;
    private readonly FileCopies _files;
    private readonly Shipper _shipper;
    private readonly BuddyLink _link;
    private readonly Receiver _receiver;
    private readonly Lessor _lessor;
    private readonly Succession _succession;
    private readonly ReadRows _readRegion;
    private RegionSettings? _standIn;
    private DateTimeOffset _nextBeat;
    private DateTimeOffset _nextLook;
    private bool _knowsStore;
    private bool _isRepaired;

    /// <summary>After a takeover, the home's region machine counts the remaining attempts from the old copy.</summary>
    private bool _regionNeedsCopy;

    /// <summary>None: the region machine has not said yet that it has read the rows of this holding.</summary>
    private Epoch _regionEpoch;

    public MirrorMachine(RegionId home, RegionSettings settings)
    {
        _book = new MirrorBook(home, settings);
        _files = new FileCopies(_book);
        _shipper = new Shipper(_book, _files);
        _link = new BuddyLink(_book, _shipper, _files);
        _receiver = new Receiver(_book);
        _lessor = new Lessor(_book, _shipper, _link);
        _succession = new Succession(_book, _shipper, _files, _link, _lessor);
        _readRegion = new ReadRows([RegionRow.KeyOf(settings.Region)], WithValues: true);
    }

    public Address Self => _book.Host;

    public string RowKey => MirrorRow.KeyOf(_book.Home);

    public Row? Row => _book.Row;

    /// <summary>The host reads it after each commit.</summary>
    public MirrorGate Gate => !_knowsStore || _book.HeldSince == Epoch.None ? MirrorGate.Closed : new(
        _book.HeldSince,
        _standIn,
        !_isRepaired || _regionEpoch == Epoch.None ? default
        : _book.Partner is null ? DateTimeOffset.MaxValue
        : _book.ConfirmedAt + (_book.Settings.AloneAfter * 2) ?? default)
    {
        RegionEpoch = _regionEpoch,
    };

    public ImmutableArray<RowScan> Scans(Row? own) => [new RowScan(RegionRow.KeyOf(_book.Self), false)];

    public void Restore(Row? own, IReadOnlyList<Row> scanned, Moment now, Effects effects)
    {
        if (own is MirrorRow row) _book.Restore(row);
        TakeRegionRow(scanned.OfType<RegionRow>().FirstOrDefault(), now, effects);
        effects.WakeAt(now.At);
    }

    public void Ask(Message message, CallId call, Moment now, Effects effects)
    {
        effects.WakeAt(now.At);
        if (message is TakeSettings take)
        {
            Replies.BeginAnewIf(take.Settings.IsOtherFleet(_book.Settings), take, call, effects);
            if (!take.IsTrial) _book.Settings = take.Settings;

            // Another object makes the machines of the stand-in begin anew.
            if (_standIn?.Queues.OrEmpty().SequenceEqual(WithStates(_standIn.Queues)) == false)
            {
                _standIn = _standIn with { Queues = WithStates(_standIn.Queues) };
            }

            return;
        }

        var isHolder = _knowsStore && _book.HeldSince != Epoch.None;
        switch (message)
        {
            case OpenMirror or ShipRows or DescribeMirror or ForceHolding when !_knowsStore:
                effects.Reply(call, new Busy(_book.Settings.ResendFirst));
                break;
            case KeepRows or KeepFiles or RenewBuddyLease or Evacuate when !isHolder:
            case KeepRows keep when keep.HeldSince != _book.HeldSince:
                effects.Reply(call, Replies.NotHeld(_book.Home, _book.Self));
                break;
            case KeepRows keep:
                var refusals = Shipper.ResidenciesOf(keep.Rows)
                    .Select(residency => _link.Admit(residency, now, effects));
                if (refusals.FirstOrDefault(refusal => refusal is not null) is { } refused)
                {
                    effects.Reply(call, refused);
                }
                else _shipper.Take(keep.Rows, call, null, now, effects);
                break;
            case KeepFiles keep: _files.Take(keep, call, now, effects); break;
            case RenewBuddyLease ask: _lessor.Take(ask, call, now, effects); break;
            case OpenMirror open:
                Learn(open.Holding, now, effects);
                effects.Reply(call, _receiver.Open(open, now, effects) ?? View(now));
                break;
            case ShipRows batch:
                if (!_receiver.Take(batch, call, now, effects)) effects.Reply(call, View(now));
                break;
            case Evacuate wish:
                (_succession.Evacuates, _nextLook) = (wish.IsOn, now.At);
                effects.Reply(call, View(now));
                break;
            case ForceHolding force: effects.Reply(call, Force(force, now, effects)); break;
            case DescribeMirror: effects.Reply(call, View(now)); break;
            default: effects.Reply(call, Replies.DoesNotTake(Self, message)); break;
        }
    }

    public void Answer(Address to, Message sent, Reply reply, Moment now, Effects effects)
    {
        effects.WakeAt(now.At);
        if (reply is MirrorView { Holding: { } newer }) Learn(newer, now, effects);
        switch (sent)
        {
            case ReadRows when ReferenceEquals(sent, _readRegion):
                if (reply is RowsRead { Rows: [var one] }) TakeRegionRow(one.Value?.Row as RegionRow, now, effects);
                break;
            case ReadRows ask when reply is RowsRead read: _shipper.TakeRead(ask, read, now, effects); break;
            case ListRows ask when reply is RowsListed listed:
                _link.TakeListed(ask, listed, now, effects);
                _receiver.TakeListed(ask, listed);
                break;
            case FetchFiles ask: _files.TakeAnswer(ask, reply, effects); break;
            case DescribeMirror when reply is MirrorView view: _link.TakeProbe(to.Region, view, now, effects); break;
            case ShipRows batch: _link.TakeShipped(batch, reply, now, effects); break;
            case OpenMirror open:
                _link.TakeOpened(open, reply, now, effects);
                if (_link.IsOutdated) Begin(now.At, now, effects);
                break;
            case AskSeat when reply is SeatWord word: TakeSeat(word, now, effects); break;
            case WishHolding when reply is Ack: Hurry(now); break;
            case HoldingNews news when news.HeldSince == Epoch.None:
                if (reply is HoldingHeard) _regionNeedsCopy = false;
                break;
            case HoldingNews news when news.HeldSince == _book.HeldSince:
                if (reply is not HoldingHeard heard) Hurry(now);
                else if (heard.RegionEpoch > _regionEpoch) _regionEpoch = heard.RegionEpoch;
                if (reply is HoldingHeard { AttemptsAtHome: 0 }) _lessor.AdoptHomeStore(effects);
                break;
        }
    }

    public void Tick(Moment now, Effects effects)
    {
        var isBeat = now.At >= _nextBeat;
        if (isBeat)
        {
            if (now.At - _nextBeat > _book.Settings.RegionBeatEvery) _link.Excuse(now.At - _nextBeat, now);
            _nextBeat = now.At + _book.Settings.RegionBeatEvery;
            effects.Send(Self, _readRegion, SendMode.Once);
        }

        effects.WakeAt(_nextBeat);
        if (!_knowsStore) return;
        KeepTerms(effects);
        if (isBeat)
        {
            _link.Beat(_succession.Choices(now), now, effects);
            _files.Beat(effects);
            _receiver.DropIfNeedless(effects);
        }

        _shipper.Pump(now, effects);
        _isRepaired |= _book.HeldSince != Epoch.None && (_book.Partner is null || _link.IsOpen);
        if (_link.Nominates(effects) || isBeat || now.At >= _nextLook) Look(now, effects);
        if (!_regionNeedsCopy && _receiver.Clear(effects)) effects.WakeAt(now.At);
        if (_nextLook < _nextBeat) effects.WakeAt(_nextLook);
    }

    /// <summary>Asks the seat who holds and who leads, and tells the region machine.</summary>
    private void Look(Moment now, Effects effects)
    {
        _nextLook = DateTimeOffset.MaxValue;
        effects.Send(Address.Seat(_book.Self), new AskSeat(), SendMode.Once);
        if (_book.Holding is null || (_book.HeldSince == Epoch.None && _book.Self != _book.Home)) return;
        effects.Send(BuddyRoutes.At(_book.Self, Address.Of(_book.Home)), _lessor.News(now), SendMode.Once);
    }

    private void Hurry(Moment now)
    {
        var soon = now.At + (_book.Settings.RegionBeatEvery / 5);
        if (soon < _nextLook) _nextLook = soon;
    }

    private void TakeSeat(SeatWord word, Moment now, Effects effects)
    {
        if (word.Held.Of(_book.Home) is { } holding) Learn(holding, now, effects);
        if (word is not { HearsLeader: true, Leader: { } leader }) return;
        var silence = now.At - _receiver.AnsweredAt;
        if (_succession.Wanted(silence, now, effects) is not { } wanted) return;
        var wish = new WishHolding(_book.Self, wanted) { Silence = silence };
        effects.Send(Address.Coordinator(leader), wish, SendMode.Once);
    }

    /// <summary>A store that has gone back, or began empty, has no copy, whatever its rows say.</summary>
    private void TakeRegionRow(RegionRow? region, Moment now, Effects effects)
    {
        if (region is null || region.RememberedBy is not null) return;
        _succession.IsStoreNew = region.IsNew;
        if (_knowsStore && region.First <= _book.Row.Store) return;
        if (region.First != _book.Row.Store)
        {
            var row = _book.Row with { Store = region.First, Copy = 0, Nominee = null, NextCopy = 0 };
            _book.Store(row, effects);
        }

        _knowsStore = true;
        _receiver.Begin(now, effects);
        Begin(now.At, now, effects);
    }

    private void Learn(Holding holding, Moment now, Effects effects)
    {
        if (holding.Epoch <= _book.Epoch) return;
        var (row, before) = (_book.Row, _book.HeldSince);
        var copy = holding.Holder == _book.Self && holding.Copy == row.NextCopy ? holding.Copy : row.Copy;
        _book.Store(row with { Holding = holding, Copy = copy, Nominee = null, NextCopy = 0 }, effects);
        _receiver.End(effects);
        var news = _book.HeldSince == Epoch.None ? null : HoldingEvent.Of(row.Holding, holding, now.At);
        if (news is not null) effects.Tell(news);
        if (_succession.Evacuates == holding.IsEvacuated) _succession.Evacuates = null;
        if (_book.HeldSince == before)
        {
            _link.Restart(now, effects);
            _nextBeat = _book.Partner is null && before != Epoch.None ? now.At : _nextBeat;
            return;
        }

        _book.Store(_book.Row with { HolderApplied = 0, Tail = [] }, effects);
        _regionNeedsCopy = _book.Self == _book.Home && _book.HeldSince == Epoch.None;

        // The holder that hands over has given leases until now. It is the buddy, and counts from here.
        if (before != Epoch.None) _receiver.Begin(now, effects);
        Begin(row.Holding?.Buddy == _book.Self ? _receiver.AnsweredAt : now.At, now, effects);
    }

    /// <summary>The region begins, or ceases, to hold the jobs.</summary>
    /// <param name="leasesFrom">See <see cref="Lessor.Begin"/>.</param>
    private void Begin(DateTimeOffset leasesFrom, Moment now, Effects effects)
    {
        (_isRepaired, _regionEpoch, _standIn, _nextBeat) = (false, Epoch.None, null, now.At);
        _lessor.Begin(leasesFrom);
        _link.Restart(now, effects);
        effects.Drop(static (_, message) => message is TellHolding);
        if (_book.HeldSince == Epoch.None) return;
        if (_book.Self != _book.Home) _standIn = StandInSettings();
        foreach (var voter in _book.Settings.Voters)
        {
            effects.Send(Address.Seat(voter), new TellHolding(_book.Holding!), SendMode.UntilAnswered);
        }
    }

    /// <summary>A stand-in has the queues and limits of its home, and the fleet and webhooks of its host.</summary>
    private RegionSettings StandInSettings() => (_book.Row.Terms.Settings ?? _book.Settings) with
    {
        Region = _book.Home,
        Fleet = [.. _book.Settings.Fleet.Union([_book.Home])],
        Witnesses = [],
        Queues = WithStates((_book.Row.Terms.Settings ?? _book.Settings).Queues),
        Webhooks = _book.Settings.Webhooks,
        StandsInSince = _book.HeldSince,
        StandsInAt = _book.Self,
    };

    /// <summary>Nobody can tell a lost home to hold or open a queue, so its stand-in follows the host.</summary>
    private ImmutableArray<QueueSettings> WithStates(ImmutableArray<QueueSettings> ofHome)
    {
        var ofHost = _book.Settings.Queues.OrEmpty();

        // A file without queues has the default one.
        if (ofHome.IsDefaultOrEmpty && ofHost.Any(queue => queue.IsHeld || queue.IsClosed))
        {
            ofHome = [new() { Name = QueueSettings.DefaultName }];
        }

        return
        [
            .. from queue in ofHome.OrEmpty()
               let state = ofHost.FirstOrDefault(one => one.Name == queue.Name) ?? queue
               select queue with { IsHeld = state.IsHeld, IsClosed = state.IsClosed },
        ];
    }

    private void KeepTerms(Effects effects)
    {
        if (_book.Self != _book.Home || _book.HeldSince == Epoch.None) return;
        var terms = _book.Row.Terms;
        if (ReferenceEquals(terms.Settings, _book.Settings) && terms.HomeStore == _book.Row.Store) return;
        _book.Store(terms with { Settings = _book.Settings, HomeStore = _book.Row.Store }, effects);
    }

    private Reply Force(ForceHolding force, Moment now, Effects effects)
    {
        if (_book.Holding is not { } holding)
        {
            return new Refused(RefusalCode.NotFound, $"Region {_book.Self} knows of no buddy jobs of {_book.Home}.");
        }

        if (force.From != holding.Epoch) return new Stale("holding", force.From.Value, holding.Epoch.Value);
        if (_book.Row.IsClearing) return new Busy(_book.Settings.ResendLongest);
        var epoch = new Epoch(holding.Epoch.Value + EpochsSkipped);
        _book.Store(_book.Row with { NextCopy = MirrorBook.NewCopy(now), IsDropped = false }, effects);
        var forced = holding with { Epoch = epoch, Since = epoch, Holder = _book.Self, Buddy = null };
        Learn(forced with { Copy = _book.Row.NextCopy }, now, effects);
        return View(now);
    }

    private MirrorView View(Moment now)
    {
        var holding = _book.Holding;
        var isNamed = holding is not null && (holding.Holder == _book.Self || holding.Buddy == _book.Self);
        var oldest = new[] { _shipper.OldestSince, _files.OldestSince }.Min();
        return new MirrorView(holding, isNamed && holding!.Copy == _book.Row.Copy)
        {
            IsServing = now.At < Gate.OpenUntil,
            Abilities = JobNeeds.All,
            Candidate = _link.Candidate,
            RowsBehind = _shipper.Behind,
            FilesBehind = _files.Behind,
            Lag = now.At - oldest ?? default,
            HeardAt = _book.Row.HeardAt,
            Trouble = holding?.Holder != _book.Self ? null
                : _book.HeldSince == Epoch.None ? $"The store of {_book.Self} has gone back, or began empty."
                : _book.Failure ?? (holding.Buddy is null ? _link.Trouble : null),
        };
    }
}
