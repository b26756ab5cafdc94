using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Coordinators;

/// <summary>The leader's part in changing holdings. A change counts when a majority of seats has stored it.</summary>
/// <remarks>
/// A new leader goes on from the newest table of those who voted for it, which includes all that counted. A seat is
/// counted only in terms in which it may vote, because in earlier ones its store may have lost a promise.
/// </remarks>
internal sealed class HolderDesk(RegionSettings settings)
{
    private readonly Dictionary<RegionId, Epoch> _storedBy = [];
    private readonly Dictionary<RegionId, DateTimeOffset> _heardAt = [];
    private Epoch _term;

    /// <summary>Null: no region has buddies.</summary>
    public HolderTable? Proposed { get; private set; }

    public ImmutableArray<Holding> Held { get; private set; }

    private bool IsOpen => Proposed is not null && Held.With(Proposed.Entries) != Held;

    public void Begin(Epoch term, IEnumerable<SeatWord> votes)
    {
        HolderTable? newest = null;
        foreach (var vote in votes)
        {
            if (vote.Holders?.IsNewerThan(newest) == true) newest = vote.Holders;
            Held = Held.With(vote.Held);
        }

        (_term, Proposed) = (term, null);
        _heardAt.Clear();
        if ((newest?.Entries ?? default).With(Held) is { IsDefault: false } entries) Propose(entries);
    }

    /// <summary>Proposes a wish. The result is null if it is proposed now, and otherwise the reply.</summary>
    public Reply? Take(WishHolding wish, Moment now)
    {
        var entries = (Proposed?.Entries ?? []).With(Held);
        var present = entries.Of(wish.Next.Home);
        var epoch = present?.Epoch ?? Epoch.None;
        if (wish.Next.Epoch != epoch.Next()) return new Stale("holding", wish.Next.Epoch.Value - 1, epoch.Value);

        // A holder that the leader hears goes on alone by itself, unless it cannot.
        if (present is not null && wish.By != present.Holder && wish.Next.Holder != present.Holder
            && wish.Silence < settings.TakeoverAfter * 2
            && _heardAt.TryGetValue(present.Holder, out var heard) && now.At - heard <= settings.LeaderSilence)
        {
            return new Refused(RefusalCode.Conflict, $"The coordinator hears {present.Holder}.");
        }

        Propose(entries.With([wish.Next]));
        return null;
    }

    /// <summary>A follower has answered. The result is true if more holdings count now.</summary>
    public bool Hear(RegionId from, SeatWord word, VoterList voters, Moment now)
    {
        var before = Held;
        _heardAt[from] = now.At;
        Held = Held.With(word.Held);
        if (Proposed is null) return Held != before;
        if (word.MayVote && word.Holders is { } stored && !Proposed.IsNewerThan(stored))
        {
            _storedBy[from] = word.VotesFrom;
        }
        if (StoredBy(voters).Count(first => first <= _term) >= voters.Majority) Held = Held.With(Proposed.Entries);
        return Held != before;
    }

    /// <summary>The term in which an open change would count, if it does not in this one; else null.</summary>
    public Epoch? TermNeeded(VoterList voters) =>
        IsOpen && StoredBy(voters).Count() >= voters.Majority ? StoredBy(voters).Max() : null;

    private IEnumerable<Epoch> StoredBy(VoterList voters) =>
        _storedBy.Where(seat => voters.Regions.Contains(seat.Key)).Select(seat => seat.Value);

    private void Propose(ImmutableArray<Holding> entries)
    {
        Proposed = new HolderTable(_term, (Proposed?.Number ?? 0) + 1, entries);
        _storedBy.Clear();
    }
}
