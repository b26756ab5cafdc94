using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling;
using Lepton.Simulation.Faults;

namespace Lepton.Simulation.World;

/// <summary>Which regions of a seed name buddies, and which one is lost for good.</summary>
/// <param name="Buddies">By home, the buddies of its file.</param>
/// <param name="Doomed">Null: no region is lost for good.</param>
internal sealed record BuddyPlan(
    ImmutableSortedDictionary<RegionId, ImmutableArray<RegionId>> Buddies, RegionId? Doomed)
{
    /// <summary>The faults begin when the first buddies are named. Under all of them that takes long.</summary>
    public bool BeginsCalm { get; init; }

    /// <summary>Silos that die as often as in other seeds would seldom leave a majority for a takeover.</summary>
    public FaultRates Thinned(FaultRates rates) => rates with
    {
        CrashPoint = rates.CrashPoint / 10,
        SiloCrashEvery = rates.SiloCrashEvery * 3,
        OutageEvery = rates.OutageEvery * 3,

        // The operator waits for every region to follow a change, which a lost one never does.
        FleetChangeEvery = Doomed is null ? rates.FleetChangeEvery * 4 : null,
    };

    /// <summary>Whether a seed has buddies when nobody says so.</summary>
    public static bool IsDrawn(ulong seed) => SeedStream.For(seed, "has buddies").Chance(0.5);

    public static BuddyPlan Draw(ulong seed, ImmutableArray<RegionId> regions)
    {
        var chance = SeedStream.For(seed, "buddies");
        var first = chance.Next(regions.Length);
        var buddies = ImmutableSortedDictionary.CreateBuilder<RegionId, ImmutableArray<RegionId>>();
        for (var i = chance.Chance(0.3) ? 1 : 0; i >= 0; i--)
        {
            var home = regions[(first + i) % regions.Length];
            var others = regions.Remove(home);
            var start = chance.Next(others.Length);
            buddies[home] = [.. others.Skip(start).Concat(others).Take(1 + chance.Next(others.Length))];
        }

        var doomed = regions[chance.Chance(0.8) ? first : chance.Next(regions.Length)];
        return new(buddies.ToImmutable(), chance.Chance(0.4) ? doomed : null) { BeginsCalm = chance.Chance(0.85) };
    }
}
