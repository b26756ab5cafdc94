using Lepton.Agent.Attempts;
using Lepton.Agent.Tests.Kit;
using Lepton.Model;

namespace Lepton.Agent.Tests.Environments;

/// <summary>Real tasks that write to their environment.</summary>
[IntegrationTier]
public sealed class ChangedEnvironmentTests
{
    private const string Build = """echo 1 >"$LEPTON_ENV_DIR/version"; echo built >>"$LEPTON_CACHE_DIR/builds" """;
    private const string Change = """echo 2 >"$LEPTON_ENV_DIR/version" """;
    private const string Show =
        """echo "is $(cat "$LEPTON_ENV_DIR/version") of $(wc -l <"$LEPTON_CACHE_DIR/builds")" """;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_change_right_after_the_build_is_found_and_a_later_one_is_prevented_or_found(bool mounts)
    {
        Assert.SkipWhen(mounts && !await MountNamespace.IsAllowed(), "The agent's user cannot mount.");
        await using var bench = new Bench(change: parts => parts with { MayMount = () => Task.FromResult(mounts) });

        Assert.Contains("a task has changed the environment", await Run(bench, Change), StringComparison.Ordinal);
        Assert.Empty(bench.Parts.Environments.Keys());
        Assert.EndsWith("is 1 of 2\n", await Run(bench, Show), StringComparison.Ordinal);
        await Run(bench, """mkdir "$LEPTON_ENV_DIR/__pycache__" && : >"$LEPTON_ENV_DIR/__pycache__/a.pyc" """);
        Assert.Equal("is 1 of 2\n", await Run(bench, Show));

        Assert.Equal(mounts, (await Run(bench, Change)).Contains("Read-only file system", StringComparison.Ordinal));

        Assert.EndsWith($"is 1 of {(mounts ? 2 : 3)}\n", await Run(bench, Show), StringComparison.Ordinal);
    }

    private static async Task<string> Run(Bench bench, string script)
    {
        var setup = new TaskSetup(SetupKind.Script, null) { Key = "key", Script = Build };
        var assignment = bench.Assignment(["sh", "-c", script], task => task with { Setup = setup });
        await bench.Run(assignment);
        return bench.Data.Log(assignment.Attempt);
    }
}
