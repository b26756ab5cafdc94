using Lepton.Cli.Output;
using Lepton.Client.Wire;

namespace Lepton.Cli.Doctor;

/// <summary>Whether the node pools can rent machines and give them back.</summary>
internal static class PoolChecks
{
    private const string Check = "pool";

    public static IEnumerable<Finding> All(IEnumerable<PoolDetail> pools) => pools.SelectMany(pool => pool.Problems
        .Select(problem => Finding.Warn(Check, problem.Message, problem.Advice))
        .DefaultIfEmpty(Finding.Ok(
            Check, $"{pool.Name} in {pool.Region} has {pool.Size} of {Words.Count(pool.Max, "machine")}")));
}
