using Lepton.Model;

namespace Lepton.Server;

/// <summary>Judges from what mirrors and seats say whether a takeover comes, and what forcing one loses.</summary>
/// <param name="Holding">The newest one that anybody knows.</param>
/// <param name="Mirrors">The regions that answer, among those that may have rows.</param>
internal sealed record TakeoverCase(Holding Holding, IReadOnlyDictionary<RegionId, MirrorView> Mirrors, Quorum Seats)
{
    public bool IsServed => Mirrors.GetValueOrDefault(Holding.Holder)?.IsServing == true;

    public bool ComesByItself => !IsServed && Seats.HasMajority && Named.Any(IsWhole);

    /// <summary>The region with the best copy, which is the holder if that has all; null: none has one.</summary>
    public RegionId? Best => Named.Where(IsWhole)
        .Concat(from m in Mirrors where m.Value.HeardAt is not null orderby m.Value.HeardAt descending select m.Key)
        .Select(region => (RegionId?)region)
        .FirstOrDefault();

    /// <summary>The holder and the buddy, where they are silent. Either could serve the jobs beyond a cut.</summary>
    public IEnumerable<RegionId> Lost =>
        Named.Where(region => !Mirrors.ContainsKey(region) && !Seats.Words.ContainsKey(region));

    private IEnumerable<RegionId> Named => Holding.Buddy is { } buddy ? [Holding.Holder, buddy] : [Holding.Holder];

    public string Outlook()
    {
        var jobs = $"the buddy jobs of {Holding.Home}";
        if (IsServed) return $"{Holding.Holder} holds and serves {jobs}. No takeover is needed.";
        var state = $"{Holding.Holder} holds {jobs}, and "
            + (Mirrors.ContainsKey(Holding.Holder) ? "does not serve them." : "does not answer.");
        if (ComesByItself) return $"{state} {Best} will serve them by itself, as a majority can decide.";
        return Seats.HasMajority
            ? $"{state} No takeover will come by itself: no region that answers has a whole copy."
            : $"{state} No takeover will come by itself: it takes {Seats.Voters.Majority} of "
                + $"{Seats.Voters.Regions.Length} voters, and {Seats.Able.Count()} can vote.";
    }

    /// <summary>Says what is left to do when no region that answers has any rows.</summary>
    public string WithoutCopy() =>
        $"The jobs are only in {string.Join(" and ", Named)}. Forcing, with --to, would give them all up.";

    /// <summary>Says what becomes of the buddy jobs if this region goes on with its rows.</summary>
    public string LossAt(RegionId target)
    {
        var heard = Mirrors[target].HeardAt?.ToUniversalTime();
        if (!IsWhole(target))
        {
            return heard is null
                ? $"{target} has no copy. Every buddy job whose rows it lacks is lost."
                : $"The copy in {target} is behind. Jobs, outcomes and cancels since {heard:u} are lost, and earlier "
                    + "ones too if it was still being filled then. Tasks may run again.";
        }

        // The silent voters are a majority, which may have changed the holding unheard.
        var unheard = Seats.Voters.Regions.Count(voter => !Seats.Words.ContainsKey(voter)) >= Seats.Voters.Majority;
        var since = target == Holding.Holder || heard is null ? "" : $" after {heard:u}";
        return $"No buddy job is lost: the copy in {target} is whole"
            + (unheard ? $", unless the silent regions continued without it{since}." : ".")
            + (target == Holding.Holder ? "" : " The newest checkpoints and log lines may be missing.");
    }

    private bool IsWhole(RegionId region) => Named.Contains(region)
        && Mirrors.GetValueOrDefault(region) is { HasCopy: true, Holding: { } known } && known.Copy == Holding.Copy;
}
