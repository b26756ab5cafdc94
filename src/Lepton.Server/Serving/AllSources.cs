using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Collects the parts of a report from the regions that hold jobs.</summary>
internal static class AllSources
{
    /// <summary>Asks all regions, and fails only if none answers.</summary>
    public static async Task<(List<T> Parts, ImmutableArray<MissingRegion>? Missing)> OfAll<T>(
        this FleetPicture fleet, IReadOnlyList<ListSource> all, Func<ListSource, Task<T>> ask)
        where T : class
    {
        var failures = new List<(RegionId Region, LeptonException Why)>();
        var answers = await Task.WhenAll(all.Select(async source =>
        {
            try
            {
                return await ask(source);
            }
            catch (LeptonException e) when (ProblemCodes.IsTransient(e.Code))
            {
                lock (failures) failures.Add((source.Name, e));
                return null;
            }
        }));
        var parts = answers.OfType<T>().ToList();
        if (parts.Count == 0) throw failures[0].Why;
        return (parts, failures.Count == 0 ? null : [.. failures.Select(f => fleet.Missing(f.Region, f.Why.Message))]);
    }
}
