using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Scheduling.Coordinating;

/// <summary>Finds a plan again from what it was made from.</summary>
public static class PlanReplay
{
    public static ImmutableArray<PlanMove> Run(
        ImmutableArray<WorldReport> reports, ulong seed, double margin, int most) =>
        Run(reports, seed, margin, most, 0, 1);

    /// <summary>Finds a plan whose objective had the term λ × (utilisation − target)².</summary>
    public static ImmutableArray<PlanMove> Run(
        ImmutableArray<WorldReport> reports, ulong seed, double margin, int most, double lambdaSeconds, double target)
    {
        var search = new PlanSearch(new WorldPicture(reports, margin, new(lambdaSeconds, target)), seed);
        while (search.Step())
        {
            // Nobody else waits here.
        }

        return PlanWriter.Write(search, margin, most).Moves;
    }
}
