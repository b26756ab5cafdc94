using Lepton.Conservation.Tests.Drawing;
using Lepton.Conservation.Tests.Fleets;
using Lepton.Hosting;
using Lepton.Model;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Conservation.Tests;

/// <summary>The test of conservation notices when an owner of deletion is given a reason that is not true.</summary>
[IntegrationTier]
public sealed class PlantedDeletionTests
{
    [Fact]
    public async Task A_deletion_by_the_agent_is_caught_and_so_is_one_by_the_silo()
    {
        SmallDisk.SkipWithoutMounts();
        var seeds = Enumerable.Range(1, 40).Select(SeedPlan.Of)
            .Where(seed => seed is { Kind: Kind.Task, Ending: Ending.Succeeds, Deletes: Deletes.None });
        var plan = new BatchPlan(HasWest: false, HasPool: false, IsCrowded: true, Rule.None, TimeSpan.Zero)
        {
            Rounds = [new([.. seeds], Fault: null)],
        };
        await using var batch = await Batch.Open(plan);
        await batch.RunRounds();
        await batch.JudgeAll();
        Assert.True(batch.Losses.Count == 0, batch.Report());

        foreach (var machine in batch.Fleet.Machines) await PlantIn(machine);
        await batch.JudgeAll();
        var ofAgent = TakeLosses(batch);
        Assert.NotEmpty(ofAgent);
        Assert.All(ofAgent, what => Assert.Contains("working file", what, StringComparison.Ordinal));

        await PlantIn(batch.Fleet.Silos[0]);
        await batch.JudgeAll();
        Assert.Contains("output is missing", TakeLosses(batch));
    }

    private static List<string> TakeLosses(Batch batch) =>
        [.. batch.Forgive().Select(loss => loss.What).Where(what => what.Length > 0)];

    private static async Task PlantIn(Machine machine)
    {
        var trigger = Path.Combine(machine.StateFolder, Fakes.SmallAgent.Planted);
        await File.WriteAllTextAsync(trigger, "");
        await Patiently.Until("the agent's deletion", () => Task.FromResult(!File.Exists(trigger)));
    }

    /// <summary>Tells the silo's owner of deletion that no job names its files.</summary>
    private static async Task PlantIn(SmallSilo silo)
    {
        var artifacts = silo.Services.GetRequiredService<RegionArtifacts>();
        var deleter = new Deleter(silo.Services.GetRequiredService<RetentionOptions>(), artifacts);
        foreach (var blob in await artifacts.All(default).ToListAsync())
        {
            await deleter.Artifact(blob, ArtifactStanding.Unnamed, DeletionReason.Unnamed, default);
        }
    }
}
