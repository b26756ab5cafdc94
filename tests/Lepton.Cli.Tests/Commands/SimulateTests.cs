using Lepton.Simulation;

namespace Lepton.Cli.Tests.Commands;

[IntegrationTier]
public sealed class SimulateTests
{
    [Fact]
    public async Task Runs_seeds_in_order_without_a_server_and_counts_faults()
    {
        var run = await CliRun.Of("simulate", "faults", "--seeds", "1..3,7", "--steps", "300");
        Assert.Equal(("", 0), (run.Err, run.Exit));
        Assert.Equal(["seed    1", "seed    2", "seed    3", "seed    7"], run.Lines.Take(4).Select(l => l[..9]));
        Assert.Contains("4 seeds, ", run.Out, StringComparison.Ordinal);
        Assert.Contains("MessageLost", run.Out, StringComparison.Ordinal);
        Assert.EndsWith("No rule was broken.\n", run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Says_the_same_of_the_same_seeds()
    {
        var first = await CliRun.Of("simulate", "faults", "--seeds", "5..8", "--steps", "200");
        Assert.Equal(first, await CliRun.Of("simulate", "faults", "--seeds", "5..8", "--steps", "200"));
    }

    [Fact]
    public async Task Prints_only_a_hash_for_each_seed_to_compare_two_versions()
    {
        var run = await CliRun.Of("simulate", "faults", "--seeds", "1..3,7", "--steps", "200", "--hashes");
        Assert.Equal(("", 0), (run.Err, run.Exit));
        var options = new SimulationOptions { StepsAtLeast = 200 };
        var expected = new[] { 1, 2, 3, 7 }.Select(seed => $"{seed} {FaultSimulation.RunSeed(seed, options).TraceHash:x16}\n");
        Assert.Equal(string.Concat(expected), run.Out);
    }
}
