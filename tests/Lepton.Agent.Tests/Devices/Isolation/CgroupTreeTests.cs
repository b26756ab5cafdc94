using Lepton.Agent.Devices.Isolation;
using Lepton.Agent.Processes;
using Lepton.Agent.Tests.Kit;
using Lepton.Model;

namespace Lepton.Agent.Tests.Devices.Isolation;

/// <summary>Over a folder of plain files that stands for the kernel's tree: what is written where. That a kernel obeys is not shown here.</summary>
public sealed class CgroupTreeTests
{
    private const string Own = "12:cpu:/x\n0::/system.slice/lepton.service\n";

    [Theory]
    [InlineData(null, Own, "is not a cgroup version 2 tree")]
    [InlineData("cpu io pids", Own, "the controller 'memory' is not in")]
    [InlineData("cpu memory", "4:memory:/a\n", "in no version 2 group")]
    [InlineData("cpu memory", "0::/elsewhere\n", "is not delegated to")]
    public void Says_why_there_is_none(string? controllers, string own, string why)
    {
        var root = Directory.CreateTempSubdirectory("lepton-cgroup-").FullName;
        if (controllers is not null) File.WriteAllText(Path.Combine(root, "cgroup.controllers"), controllers + "\n");
        var (tree, reason) = CgroupTree.Open(root, own);
        Assert.Null(tree);
        Assert.Contains(why, reason, StringComparison.Ordinal);
        Directory.Delete(root, recursive: true);
    }

    [Fact]
    public async Task Holds_each_command_to_its_cpu_and_memory_and_leaves_the_shim_outside()
    {
        await using var bench = new Bench(cgroups: Tree);
        var assignment = bench.Assignment(["sh", "-c", "echo $$ >mine; echo \"$0\"", "an argument with $signs"], t => t with { Demand = new Demand(new Capacity(1500, 64L << 20)) });
        var group = bench.Parts.Cgroups!.Of(assignment.Attempt);

        var end = await bench.Run(assignment);

        Assert.Equal(AttemptEndCause.Completed, end.Cause);
        Assert.Equal("an argument with $signs\n", bench.Data.Log(assignment.Attempt));
        Assert.Equal($"{64L << 20}", Read(group, "memory.max"));
        Assert.Equal("150000 100000", Read(group, "cpu.max"));
        Assert.Equal("1", Read(group, "memory.oom.group"));
        Assert.Equal($"{ThreadLimit.Of(64L << 20)}", Read(group, "pids.max"));
        Assert.Equal((await File.ReadAllTextAsync(bench.InTask(assignment.Attempt, "work/mine"), TestContext.Current.CancellationToken)).Trim(), Read(group, "cgroup.procs"));
        Assert.Equal("1", Read(group, "cgroup.kill"));
    }

    [Fact]
    public async Task The_command_of_a_session_enters_the_group_of_its_task()
    {
        await using var bench = new Bench(cgroups: Tree);
        await using var desk = await Sessions.SessionDesk.Of(bench.Host);
        var task = bench.Assignment(["sh", "-c", "echo up >up; exec sleep 600"]);
        bench.Host.Start(task);
        await bench.Reports.HasStarted(task.Attempt);
        await Within.Line(bench.InTask(task.Attempt, "work/up"));

        var parent = await desk.Output(task.Attempt, "echo $PPID");

        Assert.Equal(parent.Trim(), Read(bench.Parts.Cgroups!.Of(task.Attempt), "cgroup.procs"));
    }

    [Fact]
    public async Task A_kill_of_the_kernel_in_the_group_is_told_as_out_of_memory()
    {
        await using var bench = new Bench(cgroups: Tree);
        var assignment = bench.Assignment(["sh", "-c", "kill -KILL $$"], t => t with { Demand = new Demand(new Capacity(100, 64L << 20)) });
        var group = bench.Parts.Cgroups!.Of(assignment.Attempt);
        Directory.CreateDirectory(group.Path);
        await File.WriteAllTextAsync(Path.Combine(group.Path, "memory.events"), "low 0\nhigh 0\noom 1\noom_kill 1\noom_group_kill 1\n", TestContext.Current.CancellationToken);

        var end = await bench.Run(assignment);

        Assert.Equal((AttemptEndCause.OutOfMemory, 9), (end.Cause, end.Signal));
        Assert.Contains("more than 64 MiB of memory", end.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("memory.events", "oom 0\noom_kill 1\n", "the node ran out of memory")]
    [InlineData("pids.events", "max 3\n", "processes and threads")]
    public async Task The_end_names_the_limit_that_was_reached(string file, string events, string said)
    {
        await using var bench = new Bench(cgroups: Tree);
        var assignment = bench.Assignment(["false"]);
        var group = Directory.CreateDirectory(bench.Parts.Cgroups!.Of(assignment.Attempt).Path);
        await File.WriteAllTextAsync(Path.Combine(group.FullName, file), events);

        Assert.Contains(said, (await bench.Run(assignment)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Takes_a_group_that_was_given_no_more_than_it_needs()
    {
        // The kernel takes all controllers of one write or none: one that was not delegated would cost the others.
        var root = Directory.CreateTempSubdirectory("lepton-cgroup-").FullName;
        Tree(root, "cpu memory\n");
        foreach (var control in Directory.GetFiles(root, "cgroup.subtree_control", SearchOption.AllDirectories))
            Assert.Equal(["+cpu", "+memory"], File.ReadAllText(control).Split(' ').Order(StringComparer.Ordinal));
        Directory.Delete(root, recursive: true);
    }

    [Fact]
    public void Gives_no_swap_beside_the_memory_where_the_kernel_counts_it()
    {
        var root = Directory.CreateTempSubdirectory("lepton-cgroup-").FullName;
        var (tree, attempt) = (Tree(root), new AttemptId(new TaskId(new JobId(new RegionId("r"), "j"), 0), 1));
        var limits = new Capacity(1000, 64L << 20);
        Assert.False(File.Exists(Path.Combine(tree.Make(attempt, limits).Path, "memory.swap.max")));       // no swap on such a machine
        File.WriteAllText(Path.Combine(tree.Of(attempt).Path, "memory.swap.max"), "max\n");
        Assert.Equal("0", Read(tree.Make(attempt, limits), "memory.swap.max"));
        Directory.Delete(root, recursive: true);
    }

    [Fact]
    [System.Runtime.Versioning.SupportedOSPlatform("linux")]
    public void Other_users_can_read_their_limits_although_the_agent_creates_files_privately()
    {
        var root = Directory.CreateTempSubdirectory("lepton-cgroup-").FullName;
        var attempts = Path.Combine(root, "cgroup/system.slice/lepton.service/lepton-attempts");
        Directory.CreateDirectory(attempts, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        var attempt = new AttemptId(new TaskId(new JobId(new RegionId("r"), "j"), 0), 1);

        var group = Tree(root).Make(attempt, new Capacity(1000, 64L << 20));

        Assert.All([attempts, group.Path], path =>
            Assert.True(File.GetUnixFileMode(path).HasFlag(UnixFileMode.OtherRead | UnixFileMode.OtherExecute)));
        Directory.Delete(root, recursive: true);
    }

    private static CgroupTree Tree(string folder) => Tree(folder, "cpuset cpu io memory pids\n");

    private static CgroupTree Tree(string folder, string controllers)
    {
        var root = Path.Combine(folder, "cgroup");
        var group = Directory.CreateDirectory(Path.Combine(root, "system.slice/lepton.service")).FullName;
        foreach (var place in new[] { root, group }) File.WriteAllText(Path.Combine(place, "cgroup.controllers"), controllers);
        File.WriteAllText(Path.Combine(group, "cgroup.procs"), "1\n");
        var (tree, why) = CgroupTree.Open(root, Own);
        Assert.True(tree is not null, why);
        return tree;
    }

    private static string Read(AttemptCgroup group, string file) => File.ReadAllText(Path.Combine(group.Path, file)).Trim();
}
