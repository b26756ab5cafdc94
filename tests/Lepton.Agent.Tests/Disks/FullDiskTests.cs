using System.Globalization;
using Lepton.Agent.Tests.Kit;
using Lepton.Model;
using Lepton.Tests.Shared;

namespace Lepton.Agent.Tests.Disks;

/// <summary>The disk of the agent's machine is full, read-only or holds rubbish. Needs the file systems that <c>infra/test.sh</c> mounts.</summary>
[IntegrationTier]
public sealed class FullDiskTests
{
    [Fact]
    public async Task A_full_disk_fails_attempts_with_its_reason_ends_none_that_runs_and_is_over_when_there_is_room()
    {
        var root = Environment.GetEnvironmentVariable("LEPTON_SMALL_DISK");
        var readOnly = Environment.GetEnvironmentVariable("LEPTON_READONLY_DISK");
        Assert.SkipWhen(
            root is null || readOnly is null,
            "LEPTON_SMALL_DISK and LEPTON_READONLY_DISK name no file systems. "
            + "Run infra/test.sh --all as a user who may mount.");
        await using var bench = new Bench(below: root);
        var go = Path.Combine(Path.GetTempPath(), $"lepton-go-{Environment.ProcessId}");
        var running = bench.Assignment(["sh", "-c", $"echo begun; while [ ! -e {go} ]; do sleep 0.05; done; exit 5"]);
        bench.Deadline.Renew(bench.Clock.GetUtcNow() + TimeSpan.FromMinutes(5));
        bench.Host.Start(running);
        await bench.Reports.HasStarted(running.Attempt);
        await Within.Line(bench.InTask(running.Attempt, "pid"));
        var filler = Path.Combine(root, "filler");
        try
        {
            Assert.ThrowsAny<IOException>(() => Fill(filler));
            var refused = await bench.Run(bench.Assignment(["true"]));

            Assert.True(refused is { Cause: AttemptEndCause.NotStarted, IsNodeFault: true, ProgramCause: null });
            Assert.StartsWith("The disk of this machine is full", refused.Message, StringComparison.Ordinal);
            // The lease goes on being renewed, and the shim sees it.
            var before = File.ReadAllText(bench.Deadline.Path);
            bench.Deadline.Renew(bench.Clock.GetUtcNow() + TimeSpan.FromMinutes(7));
            Assert.NotEqual(before, File.ReadAllText(bench.Deadline.Path));
            // An agent that starts now finds what runs.
            Assert.True(Incarnation.Next(bench.Folder) > 0);
            File.WriteAllText(go, "");
            var end = await bench.Reports.HasEnded(running.Attempt);
            Assert.Equal((AttemptEndCause.NodeLost, 5, true), (end.Cause, end.ExitCode, end.MayHaveFilledDisk));
            Assert.Contains("is full. Free space", end.Message, StringComparison.Ordinal);

            File.Delete(filler);
            Assert.NotNull(bench.Parts.Conditions.Of(NodeConditionKind.Disk));
            bench.Parts.Probes.Disk(isThorough: false);
            Assert.Null(bench.Parts.Conditions.Of(NodeConditionKind.Disk));
            Assert.True(Lepton.Agent.Health.DiskProbe.Run(readOnly, isThorough: false)?.IsBroken);
            Assert.Equal(AttemptEndCause.Completed, (await bench.Run(bench.Assignment(["true"]))).Cause);
            DocSection.IsTrue("infra/docs/reference/bad-days.md", "agent", Rows(refused.Message.Replace(bench.Folder, "/var/lib/lepton-agent", StringComparison.Ordinal), ReadOnly(readOnly)));
        }
        finally
        {
            File.Delete(filler);
            File.Delete(go);
        }
    }

    [Fact]
    public async Task An_input_for_which_the_disk_has_no_room_is_named_and_leaves_nothing_behind()
    {
        var root = Environment.GetEnvironmentVariable("LEPTON_SMALL_DISK");
        Assert.SkipWhen(root is null, "LEPTON_SMALL_DISK names no file system. Run infra/test.sh --all as root.");
        await using var web = await Data.WebObject.Start(new byte[3 << 20]);
        await using var bench = new Bench(below: root);
        var (filler, input) = (Path.Combine(bench.Folder, "filler"), PinnedInput.Of("model", web.Stored, null));
        Task<AttemptEnd> Run() => bench.Run(bench.Assignment(["true"], task => task with { Inputs = [input] }));
        Task Fill() => File.WriteAllBytesAsync(filler, new byte[6 << 20], TestContext.Current.CancellationToken);
        bench.Data.Sign = async stored =>
        {
            await Fill();
            return await web.Sign(stored);
        };

        var (meanwhile, before) = (await Run(), await Run());

        Assert.Contains("fetched: The disk of this machine is full", meanwhile.Message, StringComparison.Ordinal);
        Assert.Contains("the disk of this node is too full", before.Message, StringComparison.Ordinal);
        Assert.True(meanwhile.IsNodeFault && before is { IsNodeFault: true, ProgramCause: AttemptEndCause.Internal });
        Assert.Equal(0, bench.Parts.Cache.Bytes);
        File.Delete(filler);
        bench.Data.Sign = web.Sign;
        Assert.Equal(AttemptEndCause.Completed, (await Run()).Cause);
    }

    [Theory]
    [InlineData("cat /dev/zero >big", AttemptEndCause.ExitNonZero)]
    [InlineData("cat /dev/zero >$LEPTON_CACHE_DIR/big", AttemptEndCause.NodeLost)]
    [InlineData("cat /dev/zero >$LEPTON_CACHE_DIR/big; true", AttemptEndCause.NodeLost)]
    public async Task A_full_disk_is_the_failure_of_the_task_whose_folder_fills_it(string script, AttemptEndCause cause)
    {
        var root = Environment.GetEnvironmentVariable("LEPTON_SMALL_DISK");
        Assert.SkipWhen(root is null, "LEPTON_SMALL_DISK names no file system. Run infra/test.sh --all as root.");
        await using var bench = new Bench(below: root);
        var task = bench.Assignment(["sh", "-c", script], template => template with { Outputs = ["result"] });

        Assert.Equal(cause, (await bench.Run(task)).Cause);

        bench.Host.Forget(task.Attempt);
        await bench.Host.Drained();
        bench.Parts.Environments.Reclaim();
        Assert.Null(bench.Parts.Probes.Disk(isThorough: true));
    }

    [Fact]
    public async Task Rubbish_in_the_state_folder_stops_no_agent()
    {
        await using var bench = new Bench();
        File.WriteAllText(Path.Combine(bench.Folder, "incarnation"), "\0\0\0\0");
        Assert.True(Incarnation.Next(bench.Folder) > 0);
        foreach (var (name, text) in new[] { ("a", "{\"Attempt\":"), ("b", "\0\0\0"), ("c", "") })
        {
            var folder = Directory.CreateDirectory(Path.Combine(bench.Folder, "attempts", name)).FullName;
            File.WriteAllText(Path.Combine(folder, "assignment.json"), text);
            File.WriteAllText(Path.Combine(folder, "end.json"), text);
            File.WriteAllText(Path.Combine(folder, "pid"), text);
        }

        await bench.Host.Recover((_, _, _) => Assert.Fail("Rubbish was adopted."));

        Assert.Empty(Directory.GetDirectories(Path.Combine(bench.Folder, "attempts")));
        Assert.Equal(AttemptEndCause.Completed, (await bench.Run(bench.Assignment(["true"]))).Cause);
    }

    [Fact]
    public async Task What_a_program_printed_last_steers_no_terminal()
    {
        await using var bench = new Bench();
        var end = await bench.Run(bench.Assignment(["printf", "\\033]0;pwned\\007\\033[2Jbye\\n"]));
        Assert.Equal(AttemptEndCause.Completed, end.Cause);
        var failed = await bench.Run(bench.Assignment(["sh", "-c", "printf '\\033]0;pwned\\007\\033[2Jbye\\n'; exit 1"]));
        Assert.DoesNotContain(failed.Message, char.IsControl);
        Assert.EndsWith("bye", failed.Message, StringComparison.Ordinal);
    }

    private static string ReadOnly(string disk)
    {
        var failure = Assert.ThrowsAny<IOException>(() => WholeFile.Write(Path.Combine(disk, "lock"), "x"));
        var message = DiskTrouble.Explained(failure, disk);
        Assert.StartsWith("The disk of this machine is read-only", message, StringComparison.Ordinal);
        return message.Replace(disk, "/var/lib/lepton-agent", StringComparison.Ordinal);
    }

    private static IEnumerable<string> Rows(string full, string readOnly) =>
    [
        "| the day | what it says | what happens |",
        "|---|---|---|",
        DocSection.Row("full disk, a task begins",
        DocSection.Code(System.Text.RegularExpressions.Regex.Replace(full, "attempts/[^/']*", "attempts/...")),
            "the task starts elsewhere without using a retry, and the node takes no work until it can write"),
        DocSection.Row(
            "full disk, a task runs",
            "nothing",
            "it runs to its end: its lease is renewed and its exit code recorded in space that was set aside; "
            + "its log says how much is missing once there is space"),
        DocSection.Row("read-only state folder", DocSection.Code("The agent of us-east/n01 cannot run: " + readOnly), "the agent leaves with exit code 1; whoever keeps it starts it again"),
        DocSection.Row("rubbish in the state folder", "nothing", "what cannot be read is removed; attempts that can be read are adopted"),
    ];

    private static void Fill(string path)
    {
        using var file = new FileStream(path, FileMode.Create, FileAccess.Write, FileShare.None, 0);
        var block = new byte[512];
        while (true) file.Write(block);
    }
}
