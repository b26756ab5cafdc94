using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Books;
using Lepton.Scheduling.StateMachines.Regions.Holding;
using Lepton.Scheduling.StateMachines.Regions.Planning.Shortest;

namespace Lepton.Scheduling.StateMachines.Regions.Planning.Claims;

/// <summary>The steps of a pass that deal with claims, as their owner and as their host.</summary>
internal sealed class ClaimPass
{
    private readonly RegionBooks _books;
    private readonly Commit _commit;
    private readonly Bidder _bidder;
    private readonly MoveClaims _moves;

    public ClaimPass(RegionBooks books, Commit commit, ShortestFirst shortest, Bidder bidder, OwnersFirst owners)
    {
        var rules = new AuctionRules(books);
        (_books, _commit, _bidder, _moves) = (books, commit, bidder, new MoveClaims(books, rules, shortest.Ranks));
        Auctions = new Auctioneer(books, commit, rules, bidder, shortest);
        Host = new ClaimHost(books, commit, bidder, owners, shortest);
        Exchange = new ClaimExchange(books, Host);
    }

    public Auctioneer Auctions { get; }

    public ClaimHost Host { get; }

    public ClaimExchange Exchange { get; }

    public void Begin(Moment now)
    {
        _books.Fleet.BeginPass(now);
        Exchange.BeginPass();
        Auctions.BeginPass(now);
        Host.BeginPass(now);
    }

    /// <param name="isWhole">The pass has seen all work that waits.</param>
    public void End(bool isWhole, Moment now, Effects effects)
    {
        if (!_books.Peers.UsesClaims) return;
        _bidder.UseSpare(isWhole, now, effects);
        Host.EndPass(now);
        Auctions.EndPass(isWhole, now);
        _commit.Apply(_moves.Nominate(now), now, effects);
        Exchange.Send(now, effects);
    }
}
