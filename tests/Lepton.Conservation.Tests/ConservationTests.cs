using System.Collections.Concurrent;
using Lepton.Conservation.Tests.Drawing;
using Lepton.Conservation.Tests.Fleets;
using Lepton.Conservation.Tests.Judging;

namespace Lepton.Conservation.Tests;

/// <summary>Each file that a plain disk would hold can be downloaded, whatever has happened to the fleet.</summary>
[IntegrationTier]
public sealed class ConservationTests
{
    /// <summary>A fleet waits for most of its time.</summary>
    private const int FleetsAtATime = 3;

    [Fact]
    public async Task No_seed_loses_a_file()
    {
        SmallDisk.SkipWithoutMounts();
        List<BatchPlan> plans = [.. BatchPlan.Of(Environment.GetEnvironmentVariable("LEPTON_KEEP_SEEDS") ?? "1..40")];
        var failed = new ConcurrentDictionary<int, List<Loss>>();
        var options = new ParallelOptions { MaxDegreeOfParallelism = FleetsAtATime };
        await Parallel.ForEachAsync(plans, options, async (plan, _) =>
        {
            await using var batch = await Batch.Open(plan);
            await batch.Run();
            foreach (var (seed, losses) in batch.Losses) failed[seed] = losses;
            TestContext.Current.TestOutputHelper!.WriteLine(batch.Report());
        });

        var causes = failed.Values.SelectMany(losses => losses.Select(loss => loss.What).Distinct())
            .Where(what => what.Length > 0).CountBy(what => what).OrderByDescending(cause => cause.Value);
        Assert.True(
            failed.IsEmpty,
            $"{failed.Count} of {plans.Sum(plan => plan.Seeds.Count())} seeds have failed: "
            + $"{string.Join(' ', failed.Keys.Order())}\n"
            + string.Join('\n', causes.Select(cause => $"{cause.Value,5} {cause.Key}")));
    }
}
