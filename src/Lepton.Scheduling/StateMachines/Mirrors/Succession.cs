using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Mirrors;

/// <summary>Decides which holding a mirror wishes next. Clocks say when it asks; only a majority decides.</summary>
internal sealed class Succession(MirrorBook book, Shipper shipper, FileCopies files, BuddyLink link, Lessor lessor)
{
    private DateTimeOffset _nextHandover;

    /// <summary>What a person has asked for; null: nothing that the holding does not say.</summary>
    public bool? Evacuates { get; set; }

    /// <summary>The store began empty, and nobody has said that the region goes on all the same.</summary>
    public bool IsStoreNew { get; set; }

    /// <summary>The regions that could be the buddy, best first. A home that is back comes before all.</summary>
    public IEnumerable<RegionId> Choices(Moment now)
    {
        if (book.Holding is not { } holding) return [];
        RegionId[] home = lessor.HearsHome(now) ? [book.Home] : [];
        var all = holding.IsEvacuated ? holding.Buddies.Union(home) : home.Union(holding.Buddies);
        return all.Where(region => region != book.Self && book.Settings.Fleet.Contains(region));
    }

    /// <param name="silence">How long no holder was heard.</param>
    public Holding? Wanted(TimeSpan silence, Moment now, Effects effects)
    {
        if (book.Holding is not { } holding)
        {
            var first = new Holding(book.Home, Epoch.None, book.Self, null, 0) { Buddies = book.OwnBuddies };
            return book.Self == book.Home && !first.Buddies.IsEmpty ? Claim(first, now, effects) : null;
        }

        var hasCopy = book.Row.Copy == holding.Copy;
        if (holding.Buddy == book.Self)
        {
            return !hasCopy ? holding.Next() with { Buddy = null }
                : silence > book.Settings.TakeoverAfter ? holding.HeldBy(book.Self, null)
                : null;
        }

        if (holding.Holder != book.Self) return null;
        if (hasCopy) return OfHolder(holding, now);

        // A holder whose store has gone back leaves the jobs to its buddy. Without one it goes on with what it has.
        return holding.Buddy is null && !IsStoreNew ? Claim(holding, now, effects) : null;
    }

    private Holding Claim(Holding holding, Moment now, Effects effects)
    {
        if (book.Row.Copy == 0) book.Store(book.Row with { Copy = MirrorBook.NewCopy(now) }, effects);
        return holding.HeldBy(book.Self, null) with { Copy = book.Row.Copy };
    }

    private Holding? OfHolder(Holding holding, Moment now)
    {
        var next = holding.Next();
        if (book.Partner is not null && book.Failure is not null) return next with { Buddy = null };
        if (book.Row.Nominee is { } nominee) return next with { Buddy = nominee, Copy = book.Row.NextCopy };
        if (Evacuates is { } wanted && wanted != holding.IsEvacuated) return next with { IsEvacuated = wanted };
        var isHome = book.Self == book.Home;
        if (isHome && !book.OwnBuddies.SequenceEqual(holding.Buddies)) return next with { Buddies = book.OwnBuddies };
        if (holding.Buddy is not { } buddy) return null;
        var isListed = (buddy == book.Home || holding.Buddies.Contains(buddy)) && book.Settings.Fleet.Contains(buddy);
        var isHomeBack = !holding.IsEvacuated && lessor.HearsHome(now) && !link.Rests(book.Home, now)
            && book.Settings.Fleet.Contains(book.Home);
        if (!isListed || (isHomeBack && buddy != book.Home)) return next with { Buddy = null };
        var handsOver = isHome ? holding.IsEvacuated && files.Behind == 0 : isHomeBack && lessor.KnowsHomeStore;
        return handsOver && link.IsOpen && HasPaused(now) ? holding.HeldBy(buddy, book.Self) : null;
    }

    /// <summary>
    /// A handover is safe at any time. The pause only leaves both with the same rows, which spares a copy.
    /// </summary>
    private bool HasPaused(Moment now)
    {
        if (now.At >= _nextHandover)
        {
            shipper.PausedUntil = now.At + (book.Settings.RegionBeatEvery * 2);
            _nextHandover = now.At + book.Settings.TakeoverAfter;
        }

        return now.At < shipper.PausedUntil && shipper.IsIdle;
    }
}
