using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Mirrors;

/// <summary>Keeps the holder's stream to its buddy open, and finds a new buddy for a holder that is alone.</summary>
internal sealed class BuddyLink(MirrorBook book, Shipper shipper, FileCopies files)
{
    private readonly Dictionary<RegionId, DateTimeOffset> _restsUntil = [];
    private Phase _phase;
    private RegionId? _target;
    private OpenMirror? _open;
    private ListRows? _listing;
    private DateTimeOffset _heardAt;

    /// <summary>The last batch of this stream that was answered. The first one carries the terms.</summary>
    private long _confirmed;

    /// <summary>A candidate goes through all of these in order. A buddy is only opened.</summary>
    private enum Phase
    {
        None,
        Probing,
        Judging,
        Opening,
        Listing,
        Shipping,
    }

    /// <summary>The region that is sent all rows in order to become the buddy; null: none.</summary>
    public RegionId? Candidate => _phase > Phase.Probing && book.Holding?.Buddy is null ? _target : null;

    /// <summary>Somebody gets the rows, and counts the holder's silence from its last answer.</summary>
    public bool IsFollowed => _phase >= Phase.Listing || book.Partner is not null;

    public bool IsOpen => _phase == Phase.Shipping && !shipper.IsRepairing;

    /// <summary>Why the last buddy or candidate was given up; null: none was.</summary>
    public string? Trouble { get; private set; }

    /// <summary>The buddy has more than this store. The holder has given up its copy.</summary>
    public bool IsOutdated { get; private set; }

    private Address Target => BuddyRoutes.Mirror(_target!.Value, book.Home);

    private string Silence => $"{_target} does not answer.";

    /// <summary>Begins anew, after an activation or under a new holding.</summary>
    public void Restart(Moment now, Effects effects)
    {
        effects.Drop(static (_, message) => message is OpenMirror or DescribeMirror);
        if (book.Partner is null || book.Partner != _target) book.ConfirmedAt = null;
        (_phase, _target, _open, _listing, _heardAt) = (Phase.None, book.Partner, null, null, now.At);
        (book.Failure, IsOutdated) = (null, false);
        if (book.HeldSince == Epoch.None)
        {
            shipper.Close(effects);
            files.Close(effects);
            return;
        }

        shipper.Stop(isAlone: _target is null, effects);
        files.Retarget(_target, effects);
        if (_target is not null) Open(book.Row.Nominee is null ? book.Row.Copy : book.Row.NextCopy, false, effects);
    }

    /// <summary>The holder was too busy to read answers for this long. That is not the buddy's silence.</summary>
    public void Excuse(TimeSpan stall, Moment now) => _heardAt = now.At - _heardAt > stall ? _heardAt + stall : now.At;

    public bool Rests(RegionId region, Moment now) => now.At < _restsUntil.GetValueOrDefault(region);

    /// <param name="choices">The regions that could be the buddy, best first.</param>
    public void Beat(IEnumerable<RegionId> choices, Moment now, Effects effects)
    {
        if (book.HeldSince == Epoch.None) return;
        if (_phase is Phase.Judging or Phase.None) _heardAt = now.At;
        if (now.At - _heardAt > book.Settings.AloneAfter) book.Failure ??= Silence;
        if (now.At - shipper.OldestSince > book.Settings.TakeoverAfter * 2)
        {
            book.Failure ??= $"{_target} takes no rows.";
        }
        if (book.Failure is not null) GiveUp(now, effects);
        if (_phase == Phase.None)
        {
            _target = choices.Where(region => !Rests(region, now)).Select(region => (RegionId?)region).FirstOrDefault();
            if (_target is not null) (_phase, _heardAt) = (Phase.Probing, now.At);
        }

        if (_phase == Phase.Probing) effects.Send(Target, new DescribeMirror(), SendMode.Once);
        if (_phase == Phase.Opening) effects.Send(Target, _open!, SendMode.Once);
        if (IsOpen && book.Row.IsCopyLossy) CompleteCopy(effects);
        shipper.Beat(now, effects);
    }

    /// <summary>A candidate that has all rows and files is waited for from now on, and may be named.</summary>
    public bool Nominates(Effects effects)
    {
        if (!IsOpen || book.Partner is not null || book.Failure is not null) return false;
        if (!shipper.HasResent || book.HasNewTerms || _confirmed == 0) return false;
        book.Store(book.Row with { Nominee = _target, NextCopy = _open!.Copy }, effects);
        Trouble = null;
        return true;
    }

    /// <summary>Refuses a job whose residency excludes the buddy, and gives up a candidate that it excludes.</summary>
    public Refused? Admit(Residency residency, Moment now, Effects effects)
    {
        var keeper = residency.Allows(book.Self) ? book.Partner : book.Self;
        if (keeper is { } outside && !residency.Allows(outside))
        {
            return new Refused(
                RefusalCode.NotAllowed, $"The job may be in {residency}, and would be kept in {outside}.");
        }

        if (_target is not { } target || residency.Allows(target) || _phase == Phase.Probing) return null;
        book.Failure = $"A job may be in {residency}, which excludes {target}.";
        GiveUp(now, effects);
        return null;
    }

    public void TakeProbe(RegionId from, MirrorView view, Moment now, Effects effects)
    {
        // A stream outlives the upgrade of its receiver, and only a new one gets the new abilities.
        if (IsOpen && from == _target && !Lacking(view.Abilities).SequenceEqual(book.BuddyLacks)) Restart(now, effects);
        if (_phase != Phase.Probing || from != _target) return;
        (_phase, _listing) = (Phase.Judging, book.List(effects, "job"));
        foreach (var residency in shipper.Residencies.ToList()) Admit(residency, now, effects);
    }

    public void TakeListed(ListRows sent, RowsListed listed, Moment now, Effects effects)
    {
        if (!ReferenceEquals(sent, _listing)) return;
        if (_phase == Phase.Listing)
        {
            shipper.Resend(listed.Keys.Select(key => key[book.Prefix.Length..]));
            _phase = Phase.Shipping;
            return;
        }

        foreach (var residency in listed.Residencies) Admit(residency, now, effects);
        if (_phase != Phase.Judging) return;
        _heardAt = now.At;
        book.Store(book.Row with { Applied = 0 }, effects);
        Open(MirrorBook.NewCopy(now), isNew: true, effects);
    }

    public void TakeOpened(OpenMirror sent, Reply reply, Moment now, Effects effects)
    {
        if (_phase != Phase.Opening || sent.Stream != _open!.Stream) return;
        switch (reply)
        {
            case Stale or MirrorOpened { Standing: MirrorStanding.Ahead } when !sent.IsNew:
                // The write proves that no later activation has said more. So this store has gone back.
                book.Store(book.Row with { Copy = 0, Nominee = null, NextCopy = 0 }, effects);
                IsOutdated = true;
                break;
            case MirrorOpened { Standing: MirrorStanding.Behind }:
                book.Failure = $"{_target} has lost its copy.";
                break;
            case MirrorOpened { Standing: MirrorStanding.Clearing }:
                _heardAt = now.At;
                break;
            case MirrorOpened { Standing: MirrorStanding.Ready } opened:
                (_heardAt, _confirmed, book.BuddyLacks) = (now.At, 0, Lacking(opened.Abilities));
                if (!book.BuddyLacks.IsEmpty) book.Store(book.Row with { IsCopyLossy = true }, effects);
                files.Retarget(_target, effects);
                shipper.Start(_target!.Value, sent.Stream, opened, now, effects);
                (_phase, _listing) = sent.IsNew
                    ? (Phase.Listing, book.List(effects, [.. BuddyJobs.Kinds]))
                    : (Phase.Shipping, null);
                break;
        }
    }

    public void TakeShipped(ShipRows sent, Reply reply, Moment now, Effects effects)
    {
        if (_phase < Phase.Listing || sent.Stream != _open!.Stream || reply is not (Ack or MirrorView)) return;
        if (reply is not Ack)
        {
            // The receiver follows another stream. Opening a new one tells whether it still has the copy.
            Restart(now, effects);
            return;
        }

        if (book.Failure == Silence) book.Failure = null;
        (_heardAt, _confirmed) = (now.At, Math.Max(_confirmed, sent.Number));
        if (!(book.ConfirmedAt > sent.SentAt)) book.ConfirmedAt = sent.SentAt;
        shipper.TakeConfirmed(sent.Number, effects);
    }

    private static ImmutableArray<string> Lacking(ImmutableArray<string> named) =>
        Abilities.Lacking(named, JobNeeds.All);

    /// <summary>Waits for an older buddy to be upgraded, and then sends it all rows again.</summary>
    private void CompleteCopy(Effects effects)
    {
        if (!book.BuddyLacks.IsEmpty) effects.Send(Target, new DescribeMirror(), SendMode.Once);
        else if (_listing is null) (_phase, _listing) = (Phase.Listing, book.List(effects, [.. BuddyJobs.Kinds]));
        else if (shipper.HasResent) book.Store(book.Row with { IsCopyLossy = false }, effects);
    }

    /// <summary>A candidate is dropped at once. A partner is dropped only by a new holding.</summary>
    private void GiveUp(Moment now, Effects effects)
    {
        var pause = _phase == Phase.Probing ? book.Settings.AloneAfter * 2 : book.Settings.TakeoverAfter;
        (Trouble, _restsUntil[_target!.Value]) = (book.Failure, now.At + pause);
        if (book.Partner is null) Restart(now, effects);
    }

    private void Open(long copy, bool isNew, Effects effects)
    {
        book.Store(book.Row with { Streams = book.Row.Streams + 1 }, effects);
        var stream = new MirrorStream(book.Epoch, book.Row.Streams);
        (_phase, _open) = (Phase.Opening, new OpenMirror(book.Holding!, stream, copy, book.Row.Applied, isNew));
        effects.Send(Target, _open, SendMode.Once);
    }
}
