using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Fakes;

namespace Lepton.Cli.Tests.Commands;

/// <summary><c>lepton region apply</c>: what reaches the region, and what is said of its answer.</summary>
public sealed class ApplyRegionTests
{
    private const string Settings = "region: us-east\nqueues: [{name: nlp, weight: 3}]\n";

    [Theory]
    [InlineData(false, "us-east has applied them.")]
    [InlineData(true, "Nothing was changed.")]
    public async Task Sends_the_file_and_shows_the_difference(bool dryRun, string note)
    {
        await using var server = await ApiServer.Start();
        server.Lepton.Differences.Add(new SettingDetail { Field = "queues[nlp].weight", From = "1", To = "3" });
        using var file = CliRun.Spec(Settings, "us-east.yaml");
        string[] options = dryRun ? ["--dry-run"] : [];

        var run = await CliRun.Of(server, ["region", "apply", file.Path, .. options]);

        Assert.Equal((0, note), (run.Exit, run.Err.Trim()));
        Assert.Equal([(Settings, dryRun)], server.Lepton.SettingsFiles);
        Assert.Matches(@"^SETTING +FROM +TO\nqueues\[nlp\]\.weight +1 +3\n$", run.Out);
    }

    [Fact]
    public async Task Reads_stdin_and_says_when_nothing_differs()
    {
        await using var server = await ApiServer.Start();

        var run = await CliRun.Of(["--server", server.Address.ToString(), "region", "apply", "-"], Settings);

        Assert.Equal((0, "", "us-east has these settings already."), (run.Exit, run.Out, run.Err.Trim()));
        Assert.Equal([(Settings, false)], server.Lepton.SettingsFiles);
    }

    [Fact]
    public async Task What_needs_a_restart_is_marked_by_a_dry_run_and_a_conflict_otherwise()
    {
        await using var server = await ApiServer.Start();
        server.Lepton.Differences.Add(new SettingDetail { Field = "limits.inbox", NeedsRestart = true });
        using var file = CliRun.Spec(Settings, "us-east.yaml");

        var trial = await CliRun.Of(server, "region", "apply", file.Path, "--dry-run");
        server.Lepton.Failure = LeptonException.Of(ProblemCodes.Conflict, "limits.inbox cannot change.");
        var refused = await CliRun.Of(server, "region", "apply", file.Path);

        Assert.Equal((0, 5), (trial.Exit, refused.Exit));
        Assert.Matches(@"limits\.inbox +- +needs a restart", trial.Out);
        Assert.Contains("apply refuses them", trial.Err, StringComparison.Ordinal);
        Assert.Contains("limits.inbox cannot change", refused.Err, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Sends_nothing_where_the_file_is_missing()
    {
        await using var server = await ApiServer.Start();
        using var file = CliRun.Spec(Settings, "us-east.yaml");

        var run = await CliRun.Of(server, "region", "apply", Path.Combine(file.Folder, "other.yaml"));

        Assert.Equal(2, run.Exit);
        Assert.Contains("other.yaml cannot be read", run.Err, StringComparison.Ordinal);
        Assert.Empty(server.Lepton.SettingsFiles);
    }
}
