using Lepton.Agent.Attempts;
using Lepton.Agent.Lifecycle;
using Lepton.Agent.Tests.Kit;

namespace Lepton.Agent.Tests.Attempts;

public sealed class InventoryVariablesTests
{
    [Fact]
    public async Task The_spec_wins_with_a_note_unless_the_variable_shows_devices()
    {
        await using var bench = new Bench();
        var assignment = bench.Assignment(
            ["true"], t => t with { Env = t.Env.Add("XLA_FLAGS", "own").Add("TPU_VISIBLE_CHIPS", "7") });
        var folder = AttemptFolder.Of(bench.Folder, assignment.Attempt);
        Directory.CreateDirectory(folder.Path);
        var inventory = new Dictionary<string, string> { ["XLA_FLAGS"] = "usual", ["TPU_VISIBLE_CHIPS"] = "0" };

        var made = TaskVariables.Make(assignment, bench.Parts.Node, folder, null, inventory, text => text, null);

        Assert.Equal(("own", "0"), (made["XLA_FLAGS"], made["TPU_VISIBLE_CHIPS"]));
        Assert.Equal(
            "[lepton: run.env sets XLA_FLAGS, in the place of 'usual' from the node's inventory]\n",
            await File.ReadAllTextAsync(folder.Log));
    }
}
