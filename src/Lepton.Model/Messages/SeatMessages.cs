using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>Region to its seat: I own this region's jobs under this epoch. Replies <see cref="SeatState"/>, or <see cref="Stale"/> when a newer one was seen.</summary>
[GenerateSerializer, Immutable, Alias("ClaimOwnership")]
public sealed record ClaimOwnership([property: Id(0)] RegionId Region, [property: Id(1)] Epoch OwnerEpoch) : Message;

/// <summary>An owner and the epoch under which it may dispatch and accept.</summary>
[GenerateSerializer, Immutable, Alias("OwnerEpoch")]
public sealed record OwnerEpoch([property: Id(0)] RegionId Region, [property: Id(1)] Epoch Epoch);

/// <summary>What a seat has promised: the highest term of a coordinator, and the owner epochs it knows.</summary>
[GenerateSerializer, Immutable, Alias("SeatState")]
public sealed record SeatState([property: Id(0)] Epoch Term, [property: Id(1)] ImmutableArray<OwnerEpoch> Owners) : Reply;

/// <summary>To a seat: what have you promised? Replies <see cref="SeatWord"/> and changes nothing.</summary>
[GenerateSerializer, Immutable, Alias("AskSeat")]
public sealed record AskSeat : Message;

/// <summary>
/// Candidate to every seat: I am about to ask for votes in the term behind this one. A seat keeps that such a term
/// exists, unless it hears another leader. Replies <see cref="SeatWord"/>.
/// </summary>
[GenerateSerializer, Immutable, Alias("PrepareTerm")]
public sealed record PrepareTerm([property: Id(0)] Epoch Term, [property: Id(1)] RegionId Candidate) : Message;

/// <summary>
/// Candidate to every seat: vote for me. It has the vote when the <see cref="SeatWord"/> names it as the leader of this
/// term.
/// </summary>
[GenerateSerializer, Immutable, Alias("AskVote")]
public sealed record AskVote(
    [property: Id(0)] Epoch Term,
    [property: Id(1)] RegionId Candidate,
    [property: Id(2)] VoterList Voters) : Message;

/// <summary>
/// Leader to every seat, again and again: I lead. Replies <see cref="SeatWord"/>, with a later term when it does not.
/// </summary>
/// <param name="Target">The newest plan that counts.</param>
[GenerateSerializer, Immutable, Alias("LeadOn")]
public sealed record LeadOn(
    [property: Id(0)] Epoch Term,
    [property: Id(1)] RegionId Leader,
    [property: Id(2)] VoterList Voters,
    [property: Id(3)] PlanNumber Target) : Message
{
    /// <summary>The holdings that it proposes; null: no region has buddies.</summary>
    [Id(4)] internal HolderTable? Holders { get; init; }

    /// <summary>The holdings that count.</summary>
    [Id(5)] internal ImmutableArray<Holding> Held { get; init; }
}

/// <summary>Who elects the coordinator. A later list differs from the one before it by at most one region.</summary>
/// <param name="Term">The term of the leader that made it; none: every region's own configuration did.</param>
/// <param name="Number">Its place among the lists of that leader; the first is the one that it found.</param>
[GenerateSerializer, Immutable, Alias("VoterList")]
public sealed record VoterList(
    [property: Id(0)] Epoch Term, [property: Id(1)] int Number, [property: Id(2)] ImmutableArray<RegionId> Regions)
{
    public static readonly VoterList None = new(Epoch.None, 0, []);

    /// <summary>More than half of them.</summary>
    public int Majority => (Regions.Length / 2) + 1;

    public bool IsNewerThan(VoterList? other) =>
        other is null || (Term, Number).CompareTo((other.Term, other.Number)) > 0;

    public bool Equals(VoterList? other) => other is not null
        && (Term, Number) == (other.Term, other.Number) && Regions.AsSpan().SequenceEqual(other.Regions.AsSpan());

    public override int GetHashCode() => HashCode.Combine(Term, Number, Regions.Length);

    public override string ToString() => $"{Term}.{Number}: {string.Join(", ", Regions)}";
}

/// <summary>What a seat has promised in elections.</summary>
/// <param name="Term">The highest term that it knows of.</param>
/// <param name="Leader">Who has its vote in that term, or leads in it; null: nobody yet.</param>
/// <param name="VotesFrom">It gives no vote in a term before this one.</param>
/// <param name="Voters">The newest list that it knows.</param>
/// <param name="Target">The newest plan that counts, as far as it knows.</param>
/// <param name="HearsLeader">The leader spoke to it a moment ago.</param>
/// <param name="MayVote">It has learned from the others what its own store may have lost.</param>
[GenerateSerializer, Immutable, Alias("SeatWord")]
public sealed record SeatWord(
    [property: Id(0)] Epoch Term,
    [property: Id(1)] RegionId? Leader,
    [property: Id(2)] Epoch VotesFrom,
    [property: Id(3)] VoterList Voters,
    [property: Id(4)] PlanNumber Target,
    [property: Id(5)] bool HearsLeader,
    [property: Id(6)] bool MayVote) : Reply
{
    /// <summary>See <see cref="SeatRow.Holders"/>.</summary>
    [Id(7)] internal HolderTable? Holders { get; init; }

    /// <summary>See <see cref="SeatRow.Held"/>.</summary>
    [Id(8)] internal ImmutableArray<Holding> Held { get; init; }
}
