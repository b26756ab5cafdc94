using System.Diagnostics;
using Lepton.Agent.Attempts;
using Lepton.Agent.Containers;
using Lepton.Agent.Lifecycle;
using Lepton.Agent.Tests.Kit;
using Lepton.Agent.Tests.Runners;
using Lepton.Agent.Volumes;
using Lepton.Linux;
using Lepton.Model;
using Lepton.Tests.Shared;

namespace Lepton.Agent.Tests.Volumes;

public sealed class VolumeTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("lepton-volumes-").FullName;

    public void Dispose() => new ConfinedFolder(_root).Delete();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [IntegrationTier]
    public async Task A_later_attempt_finds_its_checkpoint_on_the_volume_and_none_is_copied(bool inContainer)
    {
        var (program, hasInit) = inContainer ? await PodmanRunnerTests.Podman : ("", false);
        await using var bench = new Bench(containers: state => new(EngineKind.Podman, program, state, hasInit));
        var host = Host(bench, Mounted("data", ",ro"), Mounted("scratch", ",teams=default"), Mounted("other"));
        if (!Environment.IsPrivilegedProcess) await Chmod("a-w", "data");
        var script = $"""
            [ "$1" = "$LEPTON_VOLUME_DATA" -a "$2" = "$CHECKPOINT_DIR" ] || exit 1
            read -r word <"$1/words"; echo "$word" >>"$CHECKPOINT_DIR/seen"
            (: >"$1/new") 2>/dev/null && echo writes; [ -e {_root}/other ] && echo sees; exit 3
            """;

        for (var i = 0; i < 2; i++)
        {
            var assignment = bench.Assignment(
                ["/bin/sh", "-c", script, "sh", "${volumes.data}", "${checkpoint}"],
                task => task with
                {
                    Volumes = ["data", "scratch"],
                    CheckpointPath = "scratch/run/${index}",
                    Image = inContainer ? PodmanImage.Name : null,
                    Demand = new Demand(new Capacity(500, 64 << 20)),
                },
                run => run with { IndexInGroup = 7 });
            host.Start(assignment);
            var end = await bench.Reports.HasEnded(assignment.Attempt);
            Assert.Equal((3, null, true), (end.ExitCode, end.CheckpointRef, end.SavedToVolume));
            Assert.Equal(inContainer ? "" : "sees\n", bench.Data.Log(assignment.Attempt));
        }

        Assert.Equal("word\nword\n", File.ReadAllText($"{_root}/scratch/run/7/seen"));
        await host.Drained();
    }

    [Theory]
    [InlineData("data")]
    [InlineData(null)]
    [IntegrationTier]
    public async Task A_process_cannot_write_to_a_read_only_volume_whether_it_names_it_or_not(string? named)
    {
        Assert.SkipUnless(await MountNamespace.IsAllowed(), "The agent's user cannot mount.");
        await using var bench = new Bench();
        Mounted("it's real");
        File.CreateSymbolicLink($"{_root}/data", "it's real");
        var inner = Mounted("data/inner")["data/".Length..];
        var host = Host(bench, $"data={_root}/data,ro", inner, $"gone={_root}/gone,ro");
        var assignment = bench.Assignment(
            ["sh", "-c", $"cd {_root}/data; rm words; echo x >>words; mkdir new; cat words >inner/copy"],
            task => task with { Volumes = named is null ? ["inner"] : [named, "inner"] });

        host.Start(assignment);

        Assert.Equal(0, (await bench.Reports.HasEnded(assignment.Attempt)).ExitCode);
        Assert.Equal(2, Directory.GetFileSystemEntries($"{_root}/data").Length);
        Assert.Equal("word\n", File.ReadAllText($"{_root}/data/inner/copy"));
        await host.Drained();
    }

    [Fact]
    [IntegrationTier]
    public async Task A_process_does_not_see_the_volumes_of_other_teams()
    {
        Assert.SkipUnless(await MountNamespace.IsAllowed(), "The agent's user cannot mount.");
        await using var bench = new Bench();
        var own = Mounted("outer/own", ",teams=default")["outer/".Length..];
        string[] others = [Mounted("theirs", ",teams=nlp"), Mounted("frozen", ",ro,teams=nlp")];
        var host = Host(bench, [.. others, Mounted("outer", ",teams=nlp"), own]);
        var assignment = bench.Assignment(
            ["sh", "-c", $"cd {_root}; touch theirs/new 2>&-; grep -ls word theirs/* frozen/* outer/own/*; true"]);

        host.Start(assignment);

        await bench.Reports.HasEnded(assignment.Attempt);
        Assert.Equal("outer/own/words\n", bench.Data.Log(assignment.Attempt));
        Assert.Equal([$"{_root}/theirs/words"], Directory.GetFiles($"{_root}/theirs"));
        await host.Drained();
    }

    [Fact]
    public async Task An_agent_that_cannot_mount_refuses_a_read_only_volume_that_tasks_could_write_to()
    {
        await using var bench = new Bench(change: parts => parts with { MayMount = () => Task.FromResult(false) });
        var host = Host(bench, Mounted("data", ",ro"));
        var assignment = bench.Assignment(["rm", $"{_root}/data/words"], task => task with { Volumes = ["data"] });

        host.Start(assignment);

        var end = await bench.Reports.HasEnded(assignment.Attempt);
        Assert.Matches("data is read-only, but this node cannot enforce that.*mount it read-only", end.Message);
        Assert.True(File.Exists($"{_root}/data/words"));
    }

    [Fact]
    [IntegrationTier]
    public async Task The_modes_of_all_files_decide_whether_a_volume_is_read_only_without_a_mount()
    {
        var user = Environment.IsPrivilegedProcess ? new TeamUser("nobody", 65534, 65534, [], "/") : null;
        Mounted("data/deep");
        var volume = new Volume("data", $"{_root}/data", false, []);
        Task Check() => new ReadOnlyVolumes().RequireUnwritable(volume, user, TestContext.Current.CancellationToken);
        await Chmod("a+rX", "");
        await Chmod("a-w", "data");
        await Check();

        await Chmod("a+w", "data/deep/words");

        Assert.Matches("deep/words", (await Assert.ThrowsAsync<PreparationException>(Check)).Message);
    }

    [Theory]
    [InlineData("gone", "does not seem to be mounted")]
    [InlineData("closed", "no volume closed for team default")]
    public async Task A_task_waits_for_another_node_if_this_one_cannot_give_its_volume(string volume, string words)
    {
        await using var bench = new Bench();
        var host = Host(bench, $"gone={_root}/gone", Mounted("closed", ",teams=vision+nlp"));
        var assignment = bench.Assignment(["true"], task => task with { Volumes = [volume] });

        host.Start(assignment);

        var end = await bench.Reports.HasEnded(assignment.Attempt);
        Assert.Equal(AttemptEndCause.NotStarted, end.Cause);
        Assert.Contains(words, end.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("data", "is wrong")]
    [InlineData("data=mnt", "is wrong")]
    [InlineData("Data=/mnt", "is wrong")]
    [InlineData("data=/mnt,rw", "is wrong")]
    [InlineData("data=/mnt,teams=", "is wrong")]
    [InlineData("data=/var/", "holds the agent's --state")]
    [InlineData("data=/", "holds the agent's --state")]
    public void A_wrong_option_is_refused(string text, string words)
    {
        var errors = new List<string>();

        Assert.Empty(Volume.Parse([text], "/var/lib/lepton", errors));

        Assert.Contains(words, Assert.Single(errors), StringComparison.Ordinal);
    }

    private static AttemptHost Host(Bench bench, params string[] volumes) =>
        (bench.Parts with { Volumes = Volume.Parse(volumes, bench.Folder, []) }).NewHost(bench.Reports);

    private async Task Chmod(string mode, string name)
    {
        using var chmod = Process.Start("chmod", ["-R", mode, $"{_root}/{name}"]);
        await chmod.WaitForExitAsync(TestContext.Current.CancellationToken);
    }

    private string Mounted(string name, string more = "")
    {
        File.WriteAllText($"{Directory.CreateDirectory($"{_root}/{name}").FullName}/words", "word\n");
        return $"{name}={_root}/{name}{more}";
    }
}
