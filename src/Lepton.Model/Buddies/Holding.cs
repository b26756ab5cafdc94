using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>Who holds the buddy jobs of a region. Only a majority of seats, or a person, changes it.</summary>
/// <param name="Home">The region whose name the jobs carry.</param>
/// <param name="Epoch">It grows by one with each change.</param>
/// <param name="Holder">The region that serves the jobs.</param>
/// <param name="Buddy">The region that has every row before anybody is answered; null: the holder is alone.</param>
/// <param name="Copy">Names the rows. A store that knows another number has other rows, or none.</param>
[GenerateSerializer, Immutable, Alias("Holding")]
internal sealed record Holding(
    [property: Id(0)] RegionId Home,
    [property: Id(1)] Epoch Epoch,
    [property: Id(2)] RegionId Holder,
    [property: Id(3)] RegionId? Buddy,
    [property: Id(4)] long Copy)
{
    /// <summary>The epoch at which the holder got the jobs.</summary>
    [Id(5)] public Epoch Since { get; init; }

    /// <summary>The buddies of the home's region file, best first.</summary>
    [Id(6)] public ImmutableArray<RegionId> Buddies { get; init; } = [];

    /// <summary>The home does not take its jobs back.</summary>
    [Id(7)] public bool IsEvacuated { get; init; }

    public Holding Next() => this with { Epoch = Epoch.Next() };

    public Holding HeldBy(RegionId holder, RegionId? buddy) =>
        Next() with { Holder = holder, Buddy = buddy, Since = Epoch.Next() };

    public override string ToString() => $"{Home}@{Epoch}: {Holder}+{Buddy?.Value ?? "nobody"}";
}

/// <summary>The holdings that a leader proposes. Seats keep the table of the latest term and number.</summary>
[GenerateSerializer, Immutable, Alias("HolderTable")]
internal sealed record HolderTable(
    [property: Id(0)] Epoch Term,
    [property: Id(1)] int Number,
    [property: Id(2)] ImmutableArray<Holding> Entries)
{
    public bool IsNewerThan(HolderTable? other) =>
        other is null || (Term, Number).CompareTo((other.Term, other.Number)) > 0;
}

/// <summary>Works on lists with one holding for each home.</summary>
internal static class Holdings
{
    public static Holding? Of(this ImmutableArray<Holding> all, RegionId home)
    {
        foreach (var holding in all.OrEmpty())
        {
            if (holding.Home == home) return holding;
        }

        return null;
    }

    public static RegionId HolderOf(this ImmutableArray<Holding> all, RegionId home) => all.Of(home)?.Holder ?? home;

    /// <summary>The region that serves a job: its owner, or the stand-in of a buddy job.</summary>
    public static RegionId HolderOf(this ImmutableArray<Holding> all, JobId job) =>
        job.IsBuddy() ? all.HolderOf(job.Owner) : job.Owner;

    /// <summary>The later holding of each home. The result is the very same array if nothing is later.</summary>
    public static ImmutableArray<Holding> With(this ImmutableArray<Holding> known, ImmutableArray<Holding> news)
    {
        foreach (var holding in news.OrEmpty())
        {
            var before = known.Of(holding.Home);
            if (before?.Epoch >= holding.Epoch) continue;
            known = before is null ? known.OrEmpty().Add(holding) : known.Replace(before, holding);
        }

        return known;
    }
}
