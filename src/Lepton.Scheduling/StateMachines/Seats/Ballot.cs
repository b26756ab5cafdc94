using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Seats;

/// <summary>
/// A seat's part in elections: one vote a term, never two. Clocks decide when somebody stands for election, never who
/// has won.
/// </summary>
/// <remarks>
/// Nobody can tell a store that was restored from one that is whole. So after every start a seat asks the others before
/// it votes. A candidate asks for votes in a term only after a majority has kept that the term before it exists. Hence
/// a vote that this seat may have lost was at most in the term behind the highest that it now hears of, and it votes in
/// later ones only.
/// If a seat that it needs stays silent, a store that no restore has marked is trusted, so that a takeover can follow.
/// </remarks>
internal sealed class Ballot(RegionId self, RegionSettings settings)
{
    private readonly HashSet<RegionId> _asked = [];
    private readonly HashSet<RegionId> _heard = [];
    private DateTimeOffset? _leaderAt;
    private bool _mayVote;
    private DateTimeOffset _trustedFrom;

    public SeatRow Begin(SeatRow row, Moment now, Effects effects)
    {
        if (IsNew(row)) row = row with { Voters = new VoterList(Epoch.None, 1, settings.Voters) };

        if (row.Leader is not null) _leaderAt = now.At;
        (_mayVote, _trustedFrom) = (Needed(row) == 0, now.At + settings.NodeLease);
        if (!_mayVote && row.IsConfirmed) effects.WakeAt(_trustedFrom);
        AskOthers(row, effects);
        return row;
    }

    /// <summary>Another seat has said what it knows.</summary>
    public SeatRow Hear(SeatRow row, RegionId from, SeatWord word, Moment now, Effects effects)
    {
        if (_mayVote) return row;
        _heard.Add(from);
        row = Known(row, word.Term, null, word.Voters, word.Target);     // others voted so, not this one
        row = WithHolders(row, word.Holders, word.Held);
        effects.Save();
        return Judge(row, now, effects);
    }

    /// <summary>Lets the seat vote once it has heard enough others.</summary>
    public SeatRow Judge(SeatRow row, Moment now, Effects effects)
    {
        if (_mayVote) return row;
        var heard = _heard.Count(row.Voters!.Regions.Contains);
        var isTrusted = row.IsConfirmed && now.At >= _trustedFrom && 2 * (heard + 1) > row.Voters.Regions.Length;
        if (heard < Needed(row) && !isTrusted)
        {
            AskOthers(row, effects);        // the list may be another one now
            if (row.IsConfirmed && now.At < _trustedFrom) effects.WakeAt(_trustedFrom);
            return row;
        }

        _mayVote = true;
        effects.Drop((_, message) => message is AskSeat);
        effects.Save();
        var first = row.Term.Next().Next();
        return row with { IsConfirmed = true, VotesFrom = first > row.VotesFrom ? first : row.VotesFrom };
    }

    public SeatRow Prepare(SeatRow row, PrepareTerm prepare, Moment now, Effects effects)
    {
        if (prepare.Term <= row.Term || (HearsLeader(now) && row.Leader != prepare.Candidate)) return row;
        effects.Save();
        return row with { Term = prepare.Term, Leader = null };
    }

    public SeatRow Vote(SeatRow row, AskVote ask, Effects effects)
    {
        if (!_mayVote || ask.Term < row.Term || ask.Term < row.VotesFrom) return row;
        if (ask.Term == row.Term && row.Leader is { } other && other != ask.Candidate) return row;
        if (row.Voters!.IsNewerThan(ask.Voters)) return row;
        effects.Save();
        return row with { Term = ask.Term, Leader = ask.Candidate, Voters = ask.Voters };
    }

    public SeatRow Follow(SeatRow row, LeadOn lead, Moment now, Effects effects)
    {
        if (lead.Term < row.Term) return row;
        _leaderAt = now.At;
        var next = WithHolders(Known(row, lead.Term, lead.Leader, lead.Voters, lead.Target), lead.Holders, lead.Held);
        // Region files may have differed before the first election: then the leader's counts.
        if (!next.Voters!.IsNewerThan(lead.Voters) && !next.Voters.Equals(lead.Voters)) next = next with { Voters = lead.Voters };
        if (next.Term == lead.Term) next = next with { Leader = lead.Leader };
        if (!_mayVote) AskOthers(next, effects);
        if (next != row) effects.Save();
        return next;
    }

    public SeatWord Word(SeatRow row, Moment now) => new(
        row.Term, row.Leader, row.VotesFrom, row.Voters ?? VoterList.None, row.Target, HearsLeader(now), _mayVote)
    {
        Holders = row.Holders,
        Held = row.Held,
    };

    public static SeatRow WithHolders(SeatRow row, HolderTable? proposed, ImmutableArray<Holding> held) => row with
    {
        Holders = proposed?.IsNewerThan(row.Holders) == true ? proposed : row.Holders,
        Held = row.Held.With(held),
    };

    private static SeatRow Known(SeatRow row, Epoch term, RegionId? leader, VoterList voters, PlanNumber target)
    {
        if (term > row.Term) row = row with { Term = term, Leader = leader };
        if (voters.IsNewerThan(row.Voters)) row = row with { Voters = voters };
        return target > row.Target ? row with { Target = target } : row;
    }

    /// <summary>
    /// It has taken part in no election, or was alone so far: then its file says with whom it votes from now on.
    /// </summary>
    private bool IsNew(SeatRow row) => row.Voters is not { } voters || (voters.Term == Epoch.None && (
        row.Term == Epoch.None || (voters.Regions.Length == 1 && voters.Regions[0] == self)));

    private void AskOthers(SeatRow row, Effects effects)
    {
        foreach (var voter in row.Voters!.Regions)
        {
            if (!IsAskable(voter) || !_asked.Add(voter)) continue;
            effects.Send(Address.Seat(voter), new AskSeat(), SendMode.UntilAnswered);
        }
    }

    /// <summary>
    /// So many others that each majority without this seat has one of them. Whom its file does not name any more cannot be
    /// asked: whoever took that one out has to see that no store goes back at the same time.
    /// </summary>
    private int Needed(SeatRow row) => row.Voters!.Regions.Contains(self)
        ? Math.Min(row.Voters.Regions.Count(IsAskable), (row.Voters.Regions.Length + 1) / 2)
        : 0;

    private bool IsAskable(RegionId voter) => voter != self && settings.Voters.Contains(voter);

    private bool HearsLeader(Moment now)
    {
        if (_leaderAt > now.At) _leaderAt = now.At;      // the clock was set back
        return _leaderAt is { } at && now.At - at < settings.LeaderSilence;
    }
}
