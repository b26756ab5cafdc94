using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Where the jobs of one owner, or a part of them, are listed.</summary>
/// <param name="At">The region that is asked.</param>
/// <param name="Filter">The owner as that region is told it.</param>
/// <param name="Apart">See <see cref="JobQuery.Apart"/>.</param>
internal sealed record ListSource(RegionId Owner, RegionId At, string Filter, RegionId? Apart)
{
    /// <summary>Its name in cursors, and among the missing regions.</summary>
    public RegionId Name => At == Owner ? Owner : new RegionId(Filter);

    /// <summary>Whether a job that is remembered of the owner belongs to this list.</summary>
    public bool Lists(string id) => Apart is null || (BuddyJobs.HomeIn(id) is null) == (At == Owner);
}

/// <summary>Splits the list of a region in two while a stand-in holds its buddy jobs.</summary>
internal sealed class ListSources(RegionDirectory directory, MachineAsker asker)
{
    private const string Plain = "+region";
    private const string Buddy = "+buddy";

    /// <summary>The owner that lists only the plain jobs of a region.</summary>
    public static string PlainOf(RegionId home) => home + Plain;

    /// <param name="owner">Null: all. A region that asks another one may name a part.</param>
    /// <exception cref="LeptonException">There is no such region.</exception>
    public async Task<IReadOnlyList<ListSource>> Of(string? owner)
    {
        var holdings = await asker.Holdings();
        if (owner is null)
        {
            return [.. directory.RegionIds().Union(holdings.Select(h => h.Home))
                .SelectMany(home => Of(home, holdings))];
        }

        if (owner.Split('+') is [var name, _] && (owner == name + Plain || owner == name + Buddy))
        {
            var home = new RegionId(name);
            var at = owner == name + Plain ? directory.RegionNamed(name) : holdings.HolderOf(home);
            return at != home || owner == name + Plain
                ? [new ListSource(home, at, owner, home)]
                : throw MachineAsker.Unreachable(directory.Self, $"it knows of no stand-in for {home}");
        }

        var sources = Of(new RegionId(owner), holdings).ToList();
        if (sources.Count == 0) _ = directory.RegionNamed(owner);
        return sources;
    }

    public async Task<ListSource> Of(JobId job) => new(job.Owner, await asker.HolderOf(job), job.Owner.Value, null);

    /// <summary>Reads one list, or merges several.</summary>
    public static Task<Page<T>> Read<T>(
        IReadOnlyList<ListSource> sources, bool isOfOneOwner, Comparison<T> order, int limit, string? cursor,
        Func<ListSource, int, string?, CancellationToken, Task<Page<T>>> read, CancellationToken cancel)
    {
        if (isOfOneOwner && sources is [var only]) return read(only, limit, cursor, cancel);
        var byName = sources.ToDictionary(source => source.Name);
        return new MergedList<T>((name, most, after, c) => read(byName[name], most, after, c), order)
            .Read([.. sources.Select(source => source.Name)], limit, cursor, cancel);
    }

    /// <summary>A home that has left the fleet still has its stand-in.</summary>
    private IEnumerable<ListSource> Of(RegionId home, ImmutableArray<Holding> holdings)
    {
        var holder = holdings.HolderOf(home);
        var isApart = holder != home;
        if (directory.Regions.Any(region => region.Region == home))
        {
            yield return new(home, home, isApart ? home + Plain : home.Value, isApart ? home : null);
        }

        if (isApart) yield return new(home, holder, home + Buddy, home);
    }
}
