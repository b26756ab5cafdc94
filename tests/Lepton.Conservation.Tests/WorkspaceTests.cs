using Lepton.Conservation.Tests.Drawing;
using Lepton.Conservation.Tests.Fleets;

namespace Lepton.Conservation.Tests;

/// <summary>Few seeds draw a workspace, so these meet the faults that outlast the lease of its node.</summary>
[IntegrationTier]
public sealed class WorkspaceTests
{
    [Fact]
    public async Task A_workspace_keeps_the_files_that_its_node_returns_with()
    {
        SmallDisk.SkipWithoutMounts();
        var seeds = Enumerable.Range(1, 1000).Select(SeedPlan.Of).Where(seed => seed.Kind == Kind.Workspace);
        Timing[] timings = [Timing.JustBefore, Timing.JustBefore, Timing.During, Timing.After];

        // Each odd victim is the node in the west. A higher one is met later after the cancels that come just before.
        Fault[] faults =
        [
            new(FaultKind.AgentIsKilled, Victim: 61, Degree: 3),
            new(FaultKind.MachineFreezes, Victim: 11, Degree: 3),
            new(FaultKind.MachineReboots, Victim: 21, Degree: 3),
        ];
        var rounds = faults.Zip(seeds.Chunk(timings.Length), (fault, some) => new Round(
            [.. some.Zip(timings, (seed, timing) => seed with { Timing = timing, Place = Place.West })], fault));
        var plan = new BatchPlan(HasWest: true, HasPool: false, IsCrowded: false, Rule.None, TimeSpan.FromDays(8))
        {
            Rounds = [.. rounds],
        };

        await using var batch = await Batch.Open(plan);
        await batch.Run();

        Assert.True(batch.Losses.Count == 0, batch.Report());
    }
}
