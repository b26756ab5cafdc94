using Lepton.Model;
using Lepton.Simulation.Faults;
using Lepton.Simulation.Reports;
using Lepton.Tests.Shared.Planted;

namespace Lepton.Simulation.Tests.Faults;

[IntegrationTier]
public sealed class AllFeaturesTests
{
    private static readonly SimulationOptions All = new() { WithAll = true, CompareEvery = 0 };

    /// <summary>The worlds in which the seeds of older planted bugs were found.</summary>
    internal static SimulationOptions WithoutLaterFeatures =>
        new()
        {
            WithAll = true, WithMaps = false, WithSchedules = false, WithTransfers = false, WithRoles = false,
        };

    [Fact, LongTier]
    public void Every_world_is_clean_and_in_some_all_features_meet()
    {
        var seeds = Enumerable.Range(1, 20).Union(KeptSeed.In("all.txt").Select(kept => kept.Seed));
        var worldsWithAll = 0;
        foreach (var simulator in seeds.Select(seed => new Simulator(seed, All)))
        {
            var result = simulator.Run();
            Assert.True(result.Clean, FaultReport.Violations(result));
            if (HasAllFeatures(simulator, result)) worldsWithAll++;
        }

        Assert.NotEqual(0, worldsWithAll);
    }

    [Fact]
    public void The_replay_command_draws_the_same_world()
    {
        var result = FaultSimulation.RunSeed(1, All with { Plant = () => new GivesNoReason() });

        Assert.Contains("--seeds 1 --all", FaultReport.Violations(result), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(typeof(RestartsPartOfGang), " began without task ")]
    [InlineData(typeof(StartsOneRole), " held no grant of this start")]
    public void A_start_of_a_part_of_a_gang_is_found(Type bug, string words)
    {
        var planted = All with { Plant = () => (Sabotage)Activator.CreateInstance(bug)! };
        SeedResult? found = null;

        PlantedSeeds.Find(bug.Name, 40, seed => !(found = FaultSimulation.RunSeed(seed, planted)).Clean);

        Assert.Contains(words, found!.Violations[0].Message, StringComparison.Ordinal);
    }

    private static bool HasAllFeatures(Simulator simulator, SeedResult result)
    {
        var rows = simulator.World.Silos.SelectMany(silo => silo.Disk.Scan("")).Select(one => one.Value.Row).ToList();
        var tasks = rows.OfType<JobRow>().SelectMany(job => job.Spec.Groups).Select(group => group.Template).ToList();
        return result.Faults[(int)FaultKind.MachineRented] > 0 && result.Faults[(int)FaultKind.RegionEvacuated] > 0
            && rows.Exists(row => row.Key.StartsWith("usage/", StringComparison.Ordinal))
            && tasks.Exists(task => task.Replica is not null)
            && tasks.Exists(task => task.Setup is not null)
            && tasks.Exists(task => task.HasRoles())
            && rows.Exists(row => row is ScheduleRow)
            && rows.Exists(row => row is RangeRow);
    }
}
