using Lepton.Agent.Disks;
using Lepton.Agent.Lifecycle;
using Lepton.Agent.Tests.Kit;
using Lepton.Model;
using Microsoft.Extensions.Logging.Abstractions;

namespace Lepton.Agent.Tests.Disks;

/// <summary>Who is ended when the disk of the region runs full.</summary>
[IntegrationTier]
public sealed class DiskWatchTests
{
    private const long MiB = 1L << 20;

    private static readonly AttemptId s_large = Attempt(0);
    private static readonly AttemptId s_small = Attempt(1);

    private readonly FakeDisk _disk = new();
    private readonly DiskWatch _watch;

    public DiskWatchTests() => _watch = new DiskWatch(_disk, 50 * MiB, NullLogger.Instance);

    [Fact]
    public async Task The_one_that_grows_is_ended_not_the_largest_and_the_reason_has_the_figures()
    {
        _disk.Files[s_large] = 700 * MiB;
        _disk.Files[s_small] = 100 * MiB;
        await _watch.Look(() => _disk.Write(s_small, 40 * MiB));
        Assert.Empty(_disk.Ended);

        _disk.Files[s_small] = 260 * MiB;
        await _watch.Look(() => _disk.Write(s_small, 10 * MiB));

        var (attempt, why) = Assert.Single(_disk.Ended);
        Assert.Equal(s_small, attempt);
        Assert.Contains($"{s_small.Task} took 270 MiB, and 30 MiB of 1000 MiB were left", why, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Nobody_else_is_ended_before_the_first_is_gone()
    {
        _disk.Files[s_large] = 960 * MiB;
        _disk.Files[s_small] = 0;
        await _watch.Look(() => _disk.Write(s_large, 30 * MiB));
        for (var i = 0; i < 20; i++) await _watch.Look(() => _disk.Write(s_small, MiB / 10));
        Assert.Equal([s_large], _disk.Ended.Select(e => e.Attempt));
    }

    [Fact]
    public async Task Who_writes_a_line_now_and_then_is_not_meant()
    {
        _disk.Others = 960 * MiB;
        _disk.Files[s_small] = 0;
        for (var i = 0; i < 50; i++) await _watch.Look(() => _disk.Write(s_small, 1000));
        Assert.Empty(_disk.Ended);
    }

    [Fact]
    public async Task A_large_task_that_grows_no_more_is_left_alone()
    {
        _disk.Files[s_large] = 900 * MiB;
        _disk.Files[s_small] = 100 * MiB;
        for (var i = 0; i < 50; i++) await _watch.Look(() => Task.CompletedTask);
        Assert.Empty(_disk.Ended);
    }

    [Fact]
    public async Task A_real_task_is_seen_growing_in_its_folder_and_outside_of_it_and_ends_with_the_reason()
    {
        await using var bench = new Bench();
        var elsewhere = Path.Combine(bench.Folder, "elsewhere");
        var assignment = bench.Assignment(["sh", "-c", $"exec 3>{elsewhere}; head -c 3000000 /dev/zero >&3; rm {elsewhere}; head -c 2000000 /dev/zero >big; echo r >ready; while :; do sleep 1; done"]);
        bench.Host.Start(assignment);
        await Within.Line(bench.InTask(assignment.Attempt, "work/ready"));
        var disk = new AttemptDisk(bench.Host, bench.Folder);

        Assert.InRange(disk.Taken()[assignment.Attempt], 5_000_000, 20_000_000);
        disk.End(assignment.Attempt, "it took too much");
        var end = await bench.Reports.HasEnded(assignment.Attempt);

        Assert.Equal((AttemptEndCause.Internal, "it took too much"), (end.Cause, end.Message));
        Assert.False(disk.IsRunning(assignment.Attempt));
    }

    [Fact]
    public async Task A_task_that_is_ended_keeps_all_its_files_on_the_node()
    {
        await using var bench = new Bench();
        bench.Data.NoSpace = "the disk is full";
        var assignment = bench.Assignment(
            ["sh", "-c", "echo m >$LEPTON_OUTPUT_DIR/model; echo s >$CHECKPOINT_DIR/save; echo r >ready; sleep 600"],
            task => task with { WorkingFiles = new(1, 1) });
        bench.Host.Start(assignment);
        await Within.Line(bench.InTask(assignment.Attempt, "work/ready"));

        bench.Host.EndForDisk(assignment.Attempt, "it took too much");
        var files = (await bench.Reports.HasEnded(assignment.Attempt)).WorkingFiles!.Value;

        Assert.Equal(["model", "ready", "unsent-checkpoint/save"], files.Select(file => file.Name));
        Assert.All(files, file => Assert.NotNull(file.Held));
    }

    private static AttemptId Attempt(int index) => new(new TaskId(new JobId(FakeRegionData.Region, "J"), index), 1);
}
